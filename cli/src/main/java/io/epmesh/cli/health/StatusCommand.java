package io.epmesh.cli.health;

import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Table;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.PeerEntry;
import io.epmesh.node.disk.UnwrittenFile;
import io.epmesh.node.http.StatusJson;
import io.epmesh.node.mesh.DivergenceTimes;
import io.epmesh.node.mesh.Mistake;
import io.epmesh.node.mesh.Readiness;
import io.epmesh.node.mesh.Status;
import io.epmesh.node.mesh.Status.Lag;
import io.epmesh.node.mesh.Status.PeerRef;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The command `status`.
public final class StatusCommand implements Command {
    private final PeerOptions peer;

    public StatusCommand(Terminal terminal) {
        peer = new PeerOptions(terminal);
    }

    @Override
    public Usage usage() {
        return peer.usage("Shows whether all peers agree, what each one lacks, and their health.")
                .example("epmesh status");
    }

    @Override
    public int run() throws IOException {
        return peer.query(client -> {
            Status surveyed = client.status();
            Optional<Readiness> own = client.readiness(Optional.empty());
            boolean joined = own.map(Readiness::joined).orElse(true);
            List<UnwrittenFile> unwritten = own.map(Readiness::unwritten).orElse(List.of());
            List<Mistake> mistakes = own.map(Readiness::mistakes).orElse(List.of());
            List<PeerEntry> peers = client.peers();
            Status status = surveyed.withUnasked(peers);
            List<PeerRef> orphaned = Status.orphaned(peers.iterator());
            switch (peer.format) {
                case TABLE -> print(status, joined, orphaned, unwritten, mistakes);
                case JSON ->
                        peer.json(out ->
                                StatusJson.write(
                                        out, status, joined, orphaned, unwritten, mistakes));
            }
            return status.converged() ? ExitCode.OK : ExitCode.NO;
        });
    }

    private void print(
            Status status,
            boolean joined,
            List<PeerRef> orphaned,
            List<UnwrittenFile> unwritten,
            List<Mistake> mistakes) {
        PeerNames names = new PeerNames(status, orphaned);
        Table groups = new Table("DIGEST", "PEERS");
        status.groups().forEach(group -> groups.row(group.digest(), names.of(group.peers())));
        if (!status.silent().isEmpty()) {
            groups.row("(silent)", names.of(status.silent()));
        }
        if (!orphaned.isEmpty()) {
            groups.row("(orphaned)", names.of(orphaned));
        }
        groups.print(peer.terminal().out());
        List<PeerRef> peers =
                NaturalOrder.sorted(
                        status.groups().stream().flatMap(group -> group.peers().stream()).toList(),
                        PeerRef::name);
        if (peers.stream().anyMatch(it -> it.measurement().isPresent())) {
            peer.terminal().out().println();
            healthTable(status.self(), peers, names).print(peer.terminal().out());
            peer.terminal().out().println();
        }
        for (PeerRef each : peers) {
            each.lags().forEach(lag -> printLine(names.of(each) + " " + text(lag, names)));
        }
        status.joinProblems().forEach(problem -> printLine(problem.sentence()));
        unwritten.forEach(file -> printLine(file.sentence()));
        mistakes.forEach(mistake -> printLine(mistake.sentence()));
        printLine(
                joined
                        ? summary(status, orphaned, names)
                        : "not joined: no other peer has answered yet");
    }

    private static String summary(Status status, List<PeerRef> orphaned, PeerNames names) {
        return (status.converged() ? "converged" : "not converged")
                + text(status.divergence())
                + (orphaned.isEmpty() ? "" : "; orphaned: " + names.of(orphaned));
    }

    private static Table healthTable(String self, List<PeerRef> peers, PeerNames names) {
        Table table = new Table("PEER", "UPTIME", "ROUND-TRIP", "MEMORY", "CLOCK");
        for (PeerRef each : peers) {
            boolean isSelf = each.id().equals(self);
            table.row(
                    names.of(each),
                    each.measurement().map(it -> seconds(it.uptime())).orElse("?"),
                    isSelf ? "" : each.measurement().map(it -> millis(it.roundTrip())).orElse("?"),
                    each.measurement()
                            .filter(it -> it.residentBytes() > 0)
                            .map(it -> (it.residentBytes() >> 20) + " MiB")
                            .orElse("?"),
                    isSelf
                            ? ""
                            : each.measurement().map(it -> signed(it.clockAhead())).orElse("?"));
        }
        return table;
    }

    private static String text(Lag lag, PeerNames names) {
        String what =
                lag.owner().isEmpty() ? "mappings and cuts" : "names of " + names.ofOwner(lag);
        if (lag.missing() == 0 && lag.ahead() == 0) {
            return "disagrees on the state of the " + what;
        }
        return (lag.missing() > 0 ? "lacks " + changes(lag.missing()) : "")
                + (lag.missing() > 0 && lag.ahead() > 0 ? " and " : "")
                + (lag.ahead() > 0 ? "is " + changes(lag.ahead()) + " ahead" : "")
                + " in the "
                + what;
    }

    private static String changes(long count) {
        return count == 1 ? "1 change" : count + " changes";
    }

    private static String text(DivergenceTimes.Summary divergence) {
        String now = divergence.differing().map(it -> " for " + seconds(it)).orElse("");
        return divergence.last().isEmpty()
                ? now
                : "%s; earlier disagreements: %d, of which the last took %s, and 99 %% at most %s"
                        .formatted(
                                now,
                                divergence.count(),
                                seconds(divergence.last().get()),
                                seconds(divergence.p99().orElseThrow()));
    }

    private static String seconds(Duration time) {
        return time.toSeconds() < 60
                ? String.format(Locale.ROOT, "%.1f s", time.toMillis() / 1e3)
                : time.toHours() < 2
                        ? time.toMinutes() + " min"
                        : time.toDays() < 2 ? time.toHours() + " h" : time.toDays() + " d";
    }

    private static String millis(Duration time) {
        return String.format(Locale.ROOT, "%.1f ms", time.toNanos() / 1e6);
    }

    private static String signed(Duration time) {
        return "%+d ms".formatted(time.toMillis());
    }

    private void printLine(String line) {
        peer.terminal().out().println(Table.printable(line));
    }
}
