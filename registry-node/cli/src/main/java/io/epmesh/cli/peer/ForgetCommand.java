package io.epmesh.cli.peer;

import com.fasterxml.jackson.core.JsonGenerator;
import io.epmesh.api.config.Syntax;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.PeerCalls;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.command.UsageException;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Table;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Words;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.ForgetTarget;
import io.epmesh.names.PeerEntry;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The command `forget`.
public final class ForgetCommand implements Command {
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

    public ForgetCommand(Terminal terminal) {
        peer = new PeerOptions(terminal);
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
                        "with --orphaned: only those that were last heard longer ago, such as 30m or 2h",
                        text -> olderThan = Optional.of(time(text)))
                .flag(List.of("--dry-run"), "only list the peers", () -> dryRun = true)
                .note(
                        "A peer behind a partition is orphaned too. If it is forgotten, its names"
                                + " are missing until it returns under a new id.")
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
    public int run() throws IOException {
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
            return peer.write("forgot " + name, client -> client.write(PeerCalls.FORGET, name));
        }
        return dryRun ? peer.query(this::forgetAll) : peer.change(this::forgetAll);
    }

    private int forgetAll(MeshClient client) throws MeshClientException, IOException {
        List<PeerEntry> peers = client.peers();
        List<Result> results = new ArrayList<>();
        for (Map.Entry<String, String> each : selected(peers).entrySet()) {
            WriteOutcome outcome = forget(each.getKey(), peers, client);
            results.add(new Result(each.getKey(), each.getValue(), outcome));
            if (outcome instanceof WriteOutcome.Unknown) {
                break; // the session may be broken
            }
        }
        switch (peer.format) {
            case TABLE -> print(results);
            case JSON -> peer.json(out -> write(out, results));
        }
        return results.stream().mapToInt(it -> exitCode(it.outcome())).max().orElse(ExitCode.OK);
    }

    /// The labels of the peers to forget, by the names to send.
    private Map<String, String> selected(List<PeerEntry> peers) {
        Map<String, String> labels = new LinkedHashMap<>();
        names.forEach(name -> labels.put(name, name));
        if (!orphaned) {
            return labels;
        }
        int unheard = 0;
        for (PeerEntry each : peers) {
            if (each.state() != PeerEntry.State.ORPHANED) {
                continue;
            }
            if (olderThan.isPresent() && each.lastHeard().isEmpty()) {
                unheard++;
            } else if (olderThan.filter(it -> each.lastHeard().get().compareTo(it) < 0).isEmpty()) {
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

    private WriteOutcome forget(String name, List<PeerEntry> peers, MeshClient client) {
        if (!dryRun) {
            client.extendDeadline();
            return client.write(PeerCalls.FORGET, name);
        }
        return switch (ForgetTarget.of(name, peers)) {
            case ForgetTarget.Refused(String reason) -> new WriteOutcome.Refused(reason);
            case ForgetTarget.Found(PeerEntry found) when found.state() == PeerEntry.State.UP ->
                    new WriteOutcome.Refused(
                            "peer %s is running. To remove it, run 'epmesh leave' on its host"
                                    .formatted(found.id()));
            case ForgetTarget.Found _, ForgetTarget.Left _ -> new WriteOutcome.Done();
        };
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
                        terminal.out()
                                .println(
                                        Table.printable(
                                                (dryRun ? "would forget " : "forgot ") + label));
                case WriteOutcome.Refused(String reason) ->
                        terminal.error("%s: refused: %s".formatted(label, reason));
                case WriteOutcome.Unknown(String reason) ->
                        terminal.error(
                                "%s: outcome unknown, so the command has stopped. Repeat it: %s"
                                        .formatted(label, reason));
            }
        }
    }

    private void write(OutputStream out, List<Result> results) throws IOException {
        try (JsonGenerator json = MeshJson.generator(out)) {
            json.writeStartObject();
            json.writeBooleanField("dryRun", dryRun);
            MeshJson.array(json, "peers", results, ForgetCommand::write);
            json.writeEndObject();
        }
    }

    private static void write(JsonGenerator json, Result result) throws IOException {
        json.writeStartObject();
        json.writeStringField("peer", result.name());
        switch (result.outcome()) {
            case WriteOutcome.Done _ -> json.writeStringField("result", "done");
            case WriteOutcome.Refused(String reason) -> {
                json.writeStringField("result", "refused");
                json.writeStringField("reason", reason);
            }
            case WriteOutcome.Unknown(String reason) -> {
                json.writeStringField("result", "unknown");
                json.writeStringField("reason", reason);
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
