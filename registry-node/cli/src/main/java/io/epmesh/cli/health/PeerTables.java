package io.epmesh.cli.health;

import io.epmesh.api.report.Status;
import io.epmesh.api.report.Status.Lag;
import io.epmesh.api.report.Status.PeerRef;
import io.epmesh.api.report.Words;
import io.epmesh.cli.terminal.Table;
import io.epmesh.names.NaturalOrder;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The part of `status` that is about single peers: their health, and how their data differs.
record PeerTables(Status status, PeerNames names) {
    void print(PrintStream out) {
        List<PeerRef> peers =
                NaturalOrder.sorted(
                        status.groups().stream().flatMap(group -> group.peers().stream()).toList(),
                        PeerRef::name);
        if (peers.stream().anyMatch(it -> it.measurement().isPresent())) {
            health(peers).print(out);
            out.println();
        }
        if (status.groups().size() > 1) {
            out.println("Peers with the same digest have the same data:");
            Table groups = new Table("DIGEST", "PEERS");
            status.groups().forEach(group -> groups.row(group.digest(), names.of(group.peers())));
            groups.print(out);
            out.println();
        }
        for (PeerRef each : peers) {
            for (Lag lag : each.lags()) {
                out.println(Table.printable(names.of(each) + " " + text(lag)));
            }
        }
    }

    private Table health(List<PeerRef> peers) {
        Table table = new Table("PEER", "UPTIME", "ROUND-TRIP", "MEMORY", "CLOCK");
        for (PeerRef each : peers) {
            boolean isSelf = each.id().equals(status.self());
            Optional<Status.Measurement> known = each.measurement();
            table.row(
                    names.of(each),
                    known.map(it -> Words.time(it.uptime())).orElse("?"),
                    isSelf ? "" : known.map(it -> millis(it.roundTrip())).orElse("?"),
                    known.filter(it -> it.residentBytes() > 0)
                            .map(it -> (it.residentBytes() >> 20) + " MiB")
                            .orElse("?"),
                    isSelf
                            ? ""
                            : known.map(it -> "%+d ms".formatted(it.clockAhead().toMillis()))
                                    .orElse("?"));
        }
        return table;
    }

    private String text(Lag lag) {
        String what =
                lag.owner().isEmpty() ? "mappings and cuts" : "names of " + names.ofOwner(lag);
        if (lag.missing() == 0 && lag.ahead() == 0) {
            return "disagrees on the state of the " + what;
        }
        return (lag.missing() > 0 ? "lacks " + Words.count(lag.missing(), "change") : "")
                + (lag.missing() > 0 && lag.ahead() > 0 ? " and " : "")
                + (lag.ahead() > 0 ? "is " + Words.count(lag.ahead(), "change") + " ahead" : "")
                + " in the "
                + what;
    }

    private static String millis(Duration time) {
        return String.format(Locale.ROOT, "%.1f ms", time.toNanos() / 1e6);
    }
}
