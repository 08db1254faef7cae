package io.epmesh.cli.peer;

import io.epmesh.api.config.Syntax;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Words;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.PeerCalls;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.command.UsageException;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Polling;
import io.epmesh.cli.terminal.Table;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.PeerEntry;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JsonGenerator;

/// The command `forget`.
public final class ForgetCommand implements Command {
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(30);

    private final PeerOptions peer;
    private final Set<String> names = new LinkedHashSet<>();
    private boolean orphaned;
    private Optional<Duration> olderThan = Optional.empty();
    private boolean dryRun;

    /// What became of one peer.
    ///
    /// @param name as the user gave it, or the id of an orphaned peer
    /// @param label the name for the text output
    private record Result(String name, String label, WriteOutcome outcome) {}

    public ForgetCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        return peer.usage("Removes peers that are gone for good, and their names.")
                .optionalOperands(
                        "PEER", "id, prefix of an id, or host name; may be repeated", names::add)
                .flag(List.of("--orphaned"), "all peers that do not answer", () -> orphaned = true)
                .option(
                        "--older-than",
                        "TIME",
                        "with --orphaned: only those that went down longer ago, such as 30m or 2h",
                        text -> olderThan = Optional.of(time(text)))
                .flag(List.of("--dry-run"), "only list the peers", () -> dryRun = true)
                .note(
                        "A peer behind a partition is orphaned too. If it is forgotten, its names"
                                + " are missing until it returns under a new id.")
                .note("After a start of the peer, --orphaned waits up to 30 s for it to join.")
                .example("epmesh forget h3")
                .example("epmesh forget --orphaned --older-than 2h --dry-run");
    }

    private static Duration time(String text) {
        return Syntax.anyTime(text)
                .orElseThrow(() ->
                        new UsageException(
                                "--older-than: '%s' (expected: a number with the unit s, m, h or d)"
                                        .formatted(text)));
    }

    @Override
    public int run() {
        if (names.isEmpty() != orphaned) {
            throw new UsageException(
                    orphaned
                            ? "PEER and --orphaned are both given (expected: one of them)"
                            : "missing PEER: id, prefix of an id, or host name; or --orphaned");
        }
        if (olderThan.isPresent() && !orphaned) {
            throw new UsageException("--older-than needs --orphaned");
        }
        if (names.size() == 1 && !dryRun) {
            String name = names.iterator().next();
            return peer.sessions()
                    .write("forgot " + name, client -> client.write(PeerCalls.FORGET, name));
        }
        return dryRun
                ? peer.sessions().preview(this::forgetAll)
                : peer.sessions().change(this::forgetAll);
    }

    private int forgetAll(MeshClient client) throws MeshClientException {
        if (orphaned && !awaitJoin(client)) {
            return ExitCode.NO;
        }
        List<Result> results = new ArrayList<>();
        for (Map.Entry<String, String> each : selected(client.peers()).entrySet()) {
            client.extendDeadline();
            WriteOutcome outcome =
                    client.write(dryRun ? PeerCalls.CHECK_FORGET : PeerCalls.FORGET, each.getKey());
            results.add(new Result(each.getKey(), each.getValue(), outcome));
            if (outcome instanceof WriteOutcome.Unknown) {
                break; // the session may be broken
            }
        }
        peer.output().print(() -> print(results), out -> write(out, results));
        return results.stream().mapToInt(it -> exitCode(it.outcome())).max().orElse(ExitCode.OK);
    }

    /// Waits until the peer has joined, because until then it lists all peers that it remembers as
    /// orphaned. Reports a timeout, and then returns false.
    private boolean awaitJoin(MeshClient client) throws MeshClientException {
        Polling polling = new Polling(JOIN_TIMEOUT, peer.timing());
        while (true) {
            client.extendDeadline();
            Readiness readiness = client.readiness(Optional.empty());
            if (readiness.joined()
                    || client.peers().stream().noneMatch(ForgetCommand::isOrphaned)) {
                return true;
            }
            if (!polling.pause()) {
                String text =
                        ("nothing was forgotten: this peer has not joined after %d s, so it cannot"
                                        + " tell which peers are gone. Name them, or use another"
                                        + " host. Reason: %s")
                                .formatted(JOIN_TIMEOUT.toSeconds(), readiness.reason());
                peer.terminal().error(Table.printable(text));
                return false;
            }
        }
    }

    private static boolean isOrphaned(PeerEntry entry) {
        return entry.state() == PeerEntry.State.ORPHANED;
    }

    private void warnIfInMinority(List<PeerEntry> peers) {
        long known = peers.stream().filter(it -> it.state() != PeerEntry.State.LEFT).count();
        long reached = known - peers.stream().filter(ForgetCommand::isOrphaned).count();
        if (2 * reached < known) {
            peer.terminal()
                    .error(
                            ("warning: this peer reaches only %d of the %d hosts that it knows,"
                                            + " including its own. It may be the one that is cut"
                                            + " off: compare with 'epmesh peers' on another host")
                                    .formatted(reached, known));
        }
    }

    /// The labels of the peers to forget, by the names to send.
    private Map<String, String> selected(List<PeerEntry> peers) {
        Map<String, String> labels = new LinkedHashMap<>();
        names.forEach(name -> labels.put(name, name));
        if (!orphaned) {
            return labels;
        }
        warnIfInMinority(peers);
        int unheard = 0;
        for (PeerEntry each : peers.stream().filter(ForgetCommand::isOrphaned).toList()) {
            Optional<Duration> age = each.lastHeard();
            if (olderThan.isPresent() && age.isEmpty()) {
                unheard++;
            } else if (olderThan.filter(it -> age.get().compareTo(it) < 0).isEmpty()) {
                String host = each.hosts().isEmpty() ? "a peer" : each.hosts().getFirst();
                labels.put(each.id(), "%s (%.8s)".formatted(host, each.id()));
            }
        }
        if (unheard > 0) {
            peer.terminal()
                    .error(
                            ("note: skipped %s that this peer has not heard of since its"
                                            + " start. Name them, or leave out --older-than")
                                    .formatted(Words.count(unheard, "orphaned peer")));
        }
        return labels;
    }

    private void print(List<Result> results) {
        Terminal terminal = peer.terminal();
        if (results.isEmpty()) {
            terminal.out().println("no peer to forget");
        }
        for (Result result : results) {
            String label = result.label();
            switch (result.outcome()) {
                case WriteOutcome.Done _ ->
                        terminal.printLine((dryRun ? "would forget " : "forgot ") + label);
                case WriteOutcome.Refused(String reason) ->
                        terminal.error("%s: refused: %s".formatted(label, reason));
                case WriteOutcome.Unknown(String reason) ->
                        terminal.error(
                                "%s: outcome unknown, so the command has stopped. Repeat it: %s"
                                        .formatted(label, reason));
            }
        }
    }

    private void write(OutputStream out, List<Result> results) {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            json.writeBooleanProperty("dryRun", dryRun);
            MeshJson.array(json, "peers", results, ForgetCommand::write);
            json.writeEndObject();
        }
    }

    private static void write(JsonGenerator json, Result result) {
        json.writeStartObject();
        json.writeStringProperty("peer", result.name());
        switch (result.outcome()) {
            case WriteOutcome.Done _ -> json.writeStringProperty("result", "done");
            case WriteOutcome.Refused(String reason) -> {
                json.writeStringProperty("result", "refused");
                json.writeStringProperty("reason", reason);
            }
            case WriteOutcome.Unknown(String reason) -> {
                json.writeStringProperty("result", "unknown");
                json.writeStringProperty("reason", reason);
            }
        }
        json.writeEndObject();
    }

    private static int exitCode(WriteOutcome outcome) {
        return switch (outcome) {
            case WriteOutcome.Done _ -> ExitCode.OK;
            case WriteOutcome.Refused _ -> ExitCode.NO;
            case WriteOutcome.Unknown _ -> ExitCode.NO_PEER;
        };
    }
}
