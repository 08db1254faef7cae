package io.epmesh.cli.partitions;

import io.epmesh.addon.relay.api.CableJson;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.api.config.ReportedSettings;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Table;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodePattern;
import io.epmesh.names.PeerEntry;
import java.io.PrintStream;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Prints the result of `cut`, `slow`, `partition` or `fix` in human-readable form.
final class RuleOutput {
    private static final Comparator<RuleWarning> WARNING_ORDER =
            Comparator.comparing(RuleWarning::kind)
                    .thenComparing(RuleWarning::one, NaturalOrder.TEXTS)
                    .thenComparing(RuleWarning::other, NaturalOrder.TEXTS);

    private RuleOutput() {}

    /// Asks the peer to cut or fix, and prints the outcome.
    static int change(
            PeerOptions peer,
            Function<RuleResult, String> done,
            Function<MeshClient, RuleResult> change) {
        return peer.sessions()
                .change(client -> {
                    RuleResult result = change.apply(client);
                    return switch (result.outcome()) {
                        case WriteOutcome.Done _ -> {
                            PrintStream text = peer.terminal().out();
                            peer.output()
                                    .print(
                                            () -> print(done.apply(result), result, client, text),
                                            out -> CableJson.done(out, result));
                            yield result.warnings().isEmpty() ? ExitCode.OK : ExitCode.NO;
                        }
                        case WriteOutcome.Refused(String reason) -> peer.sessions().refused(reason);
                        case WriteOutcome.Unknown(String reason) -> peer.sessions().unknown(reason);
                    };
                });
    }

    private static void print(String done, RuleResult result, MeshClient peer, PrintStream out) {
        out.println(done);
        result.report().rule().ifPresent(it -> out.println("rule: " + it));
        for (RuleResult.Remaining it : result.report().remaining()) {
            out.println(Table.printable("remains: " + it.rule() + " " + it.text()));
        }
        result.warnings().stream()
                .sorted(WARNING_ORDER)
                .map(RuleOutput::text)
                .forEach(out::println);
        advice(result.warnings(), peer).forEach(out::println);
    }

    private static String text(RuleWarning warning) {
        String one = Table.printable(warning.one());
        String other = Table.printable(warning.other());
        return switch (warning.kind()) {
            case NO_CABLE -> "no cable: " + one + " " + other;
            case UNATTRIBUTED -> "not attributed: " + one + " -> " + other;
            case SILENT -> "silent: " + one;
        };
    }

    /// The advice for the result's warnings. A pair may be reported without a cable only because
    /// the relay could not identify the calling node. Reconnecting would not help such a pair, so
    /// it is not advised.
    private static Stream<String> advice(List<RuleWarning> warnings, MeshClient peer) {
        List<RuleWarning> unknown =
                warnings.stream()
                        .filter(it -> it.kind() == RuleWarning.Kind.UNATTRIBUTED)
                        .filter(it -> it.one().startsWith("unknown@"))
                        .toList();
        Set<String> targets = unknown.stream().map(RuleWarning::other).collect(Collectors.toSet());
        return Stream.concat(
                warnings.stream()
                        .filter(it -> it.kind() == RuleWarning.Kind.NO_CABLE)
                        .filter(it -> !targets.contains(it.one()) && !targets.contains(it.other()))
                        .limit(1)
                        .flatMap(it -> noCableAdvice(it, peer)),
                unknown.stream().limit(1).map(RuleOutput::attributionAdvice));
    }

    private static Stream<String> noCableAdvice(RuleWarning warning, MeshClient peer) {
        return cause(warning.one(), peer, true)
                .or(() -> cause(warning.other(), peer, false))
                .map(it -> Stream.of(Table.printable(it)))
                .orElseGet(() -> Stream.of(relayAdvice(peer), reconnectAdvice(warning)));
    }

    /// Why a side has no cable, if the setting of a relay is not the reason.
    ///
    /// @param isFirst a warning names a member that bypasses the relays first
    private static Optional<String> cause(String side, MeshClient peer, boolean isFirst) {
        NodePattern pattern = NodePattern.parse(side);
        try {
            Optional<NodeEntry> node = pattern.isName() ? peer.lookup(side) : Optional.empty();
            List<PeerEntry> ofHost =
                    peer.peers().stream()
                            .filter(it ->
                                    node.flatMap(NodeEntry::peer)
                                            .map(it.id()::equals)
                                            .orElseGet(() -> it.hosts().contains(pattern.host())))
                            .filter(it -> it.state() != PeerEntry.State.LEFT)
                            .toList();
            if (!ofHost.isEmpty()
                    && ofHost.stream().allMatch(it -> it.state() == PeerEntry.State.ORPHANED)) {
                return Optional.of(
                        "The peer of %s is not answering, so its cables are not known."
                                .formatted(side));
            }
            if (pattern.isName() && node.isEmpty()) {
                return Optional.of(
                        "%s is not listed now. The rule applies when it connects.".formatted(side));
            }
            return node.filter(it -> isFirst && it.peer().isEmpty() && ofHost.isEmpty())
                    .map(_ ->
                            "%s has no peer, so only the connections that nodes open to it through their own peer's relay can be cut."
                                    .formatted(side));
        } catch (MeshClientException unknown) {
            return Optional.empty(); // the rule is stored, and the general advice is still true
        }
    }

    private static String relayAdvice(MeshClient peer) {
        return isRelaySetUp(peer)
                ? "The rule applies to nodes that are not connected yet as soon as they connect"
                        + " through a relay."
                : "A connection gets a cable if the called node's peer runs with '--relay all'."
                        + " If the caller has the Erlang client, its own peer needs that instead.";
    }

    /// Whether this peer has `relay = all`, and all other running peers have a relay. Their modes
    /// cannot be checked, because peers do not announce them.
    private static boolean isRelaySetUp(MeshClient peer) {
        try {
            peer.extendDeadline();
            return new ReportedSettings(peer.settings()).relaysAll()
                    && peer.peers().stream()
                            .filter(it -> !it.self() && it.state() == PeerEntry.State.UP)
                            .allMatch(it -> it.relayPort() != 0);
        } catch (MeshClientException unknown) {
            return false; // the rule is stored, and the general advice is still true
        }
    }

    private static String attributionAdvice(RuleWarning warning) {
        return "Name %s as a side to include such connections."
                        .formatted(Table.printable(warning.one()))
                + " A peer can tell nodes with TLS apart if each has its own user or systemd unit.";
    }

    /// Tells the operator how to reconnect two nodes through a relay. epmesh does not force this:
    /// only the nodes can close their connection without harming others, and Mnesia treats any
    /// disconnect as a partition.
    private static String reconnectAdvice(RuleWarning warning) {
        String one = Table.printable(warning.one());
        String other = Table.printable(warning.other());
        boolean isPair = !(one + other).matches(".*[*?].*");
        return "Nodes that connected before must reconnect: restart one of the two,"
                + " or type in the shell of %s:".formatted(isPair ? one : "one")
                + " erlang:disconnect_node('%s')."
                        .formatted(isPair ? other : "NAME@HOST of the other");
    }
}
