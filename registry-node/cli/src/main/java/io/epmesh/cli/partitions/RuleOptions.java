package io.epmesh.cli.partitions;

import io.epmesh.addon.relay.api.RelayClient;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.Links;
import io.epmesh.addon.relay.rules.Partition;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.api.report.Words;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.command.UsageException;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The operands and options that `cut`, `slow` and `partition` share.
final class RuleOptions {
    static final String SIDE = "one side: full names, patterns such as *@h1, or hosts";
    static final String OTHER_SIDE = "the other side; * is all other nodes";

    private final List<List<String>> groups = new ArrayList<>();
    private boolean oneWay;
    private String duration = RuleRequest.DEFAULT_DURATION;
    private @Nullable Effect treatment;

    /// Adds the options `--one-way` and `--for`.
    ///
    /// @param sender the help's words for the side whose outgoing data a one-way rule affects
    Usage addTo(Usage usage, String sender) {
        return usage.flag(
                        List.of("--one-way"),
                        "affect only what %s sends".formatted(sender),
                        () -> oneWay = true)
                .option(
                        "--for",
                        "TIME",
                        "how long: 500ms, 90s, 10m (default), 2h, 1d, or ever",
                        text -> duration = text);
    }

    Usage addTreatmentsTo(Usage usage) {
        return usage.flag(
                        List.of("--stall"),
                        "block the traffic, and notify neither node (default)",
                        () -> choose(Effect.stall()))
                .flag(
                        List.of("--reset"),
                        "close the connections at once, and any new ones",
                        () -> choose(Effect.reset()));
    }

    private void choose(Effect effect) {
        if (treatment != null) {
            throw new UsageException("--stall --reset (expected: one of them)");
        }
        treatment = effect;
    }

    Effect treatment() {
        return treatment == null ? Effect.stall() : treatment;
    }

    void addGroup(String text) {
        groups.add(side(text));
    }

    static List<String> side(String text) {
        if (text.matches(",+")) {
            throw new UsageException("'%s' (expected: names between the commas)".formatted(text));
        }
        return text.isEmpty() ? List.of() : List.of(text.split(","));
    }

    /// The two sides of the rule. With a single operand, the rule applies among the nodes of that
    /// group.
    Links sides() {
        return Sides.parse(groups.getFirst(), groups.getLast());
    }

    Links partition() {
        return Partition.parse(groups);
    }

    /// Asks the peer for the rule, and prints the outcome.
    ///
    /// @param done the verb for success
    /// @throws UsageException if the options are not valid
    int send(PeerOptions peer, String done, Supplier<Links> links, Supplier<Effect> effect) {
        RuleRequest request =
                Arguments.checked(() ->
                        new RuleRequest(
                                links.get(), effect.get(), oneWay, RuleRequest.lasts(duration)));
        return RuleOutput.change(
                peer,
                result -> headline(done, request, result),
                client -> new RelayClient(client).cut(request));
    }

    /// The first line of the output. It counts only the node pairs that have a cable (a relayed
    /// connection), since the rule does not affect the others yet.
    private String headline(String done, RuleRequest request, RuleResult result) {
        int pairs = request.links().all().size();
        if (pairs == 0) {
            return "cut nothing: any two of these nodes share a group";
        }
        Set<List<String>> withoutCable =
                result.warnings().stream()
                        .filter(it -> it.kind() == RuleResult.RuleWarning.Kind.NO_CABLE)
                        .map(it -> List.of(it.one(), it.other()))
                        .collect(Collectors.toSet());
        long idle =
                request.links().all().stream()
                        .filter(it -> withoutCable.contains(List.of("" + it.from(), "" + it.to())))
                        .count();
        String time = request.lasts().isPresent() ? "for " + duration : "until fixed";
        if (idle >= pairs) {
            return ("%s nothing yet: no cable (a connection through a peer) is known"
                            + " between these nodes. The rule will apply to their later cables,"
                            + " and stays %s")
                    .formatted(done, time);
        }
        // A pattern stands for any number of nodes, so a count of pairs would mislead.
        if (!request.links().all().stream()
                .allMatch(it -> it.from().isName() && it.to().isName())) {
            return Table.printable(
                    "%s %s%s %s"
                            .formatted(
                                    done,
                                    withoutCable.isEmpty() ? "" : "part of ",
                                    request.links(),
                                    time));
        }
        String part = idle == 0 ? "" : (pairs - idle) + " of ";
        return "%s %s%s %s".formatted(done, part, Words.count(pairs, "pair"), time);
    }
}
