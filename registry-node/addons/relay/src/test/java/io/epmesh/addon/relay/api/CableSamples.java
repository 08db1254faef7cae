package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.NodePair;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.api.Samples;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.NodePattern;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Rules and cables for tests, in which each field differs from the others.
public final class CableSamples {
    /// Warnings about the connections that a new rule does not affect yet.
    public static final List<RuleResult.RuleWarning> WARNINGS =
            List.of(
                    new RuleResult.RuleWarning(
                            RuleResult.RuleWarning.Kind.NO_CABLE, "a@h1", "b@h2"),
                    new RuleResult.RuleWarning(
                            RuleResult.RuleWarning.Kind.UNATTRIBUTED, "unknown@h1", "c@h2"),
                    new RuleResult.RuleWarning(
                            RuleResult.RuleWarning.Kind.SILENT, "h3 (" + Samples.ID_2 + ")", ""));

    /// The id of a rule.
    public static final RuleId RULE = new RuleId(0xfedcba9876543210L);

    /// Cables and cuts.
    public static final CableList CABLES =
            new CableList(
                    List.of(
                            new RuleEntry(
                                    NodePair.of(NodePattern.parse("a@h1"), NodePattern.parse("h2")),
                                    new Effect.Slow(Duration.ofMillis(50), Duration.ofMillis(5)),
                                    Effect.stall(),
                                    Optional.of(Duration.ofMillis(599_500)),
                                    "h1",
                                    Instant.ofEpochMilli(1_763_637_188_000L),
                                    RULE)),
                    List.of(
                            new CableEntry(
                                    "h1",
                                    new CableView(
                                            "?@h1",
                                            "b@h2",
                                            CableView.State.BROKEN,
                                            new Treatment(Effect.open(), Effect.stall()),
                                            Duration.ofSeconds(7),
                                            258,
                                            65_537,
                                            false,
                                            NotResumableReason.UNKNOWN))),
                    List.of("h3 (" + Samples.ID_2 + ")"));

    private CableSamples() {}

    /// {@return the result of a successful `fix` request, which removes rules}
    public static CompletionStage<RuleResult> fixed(
            int removed, RuleResult.Remaining... remaining) {
        RuleResult.Report report =
                new RuleResult.Report(Optional.empty(), removed, List.of(remaining));
        return CompletableFuture.completedFuture(
                new RuleResult(new WriteOutcome.Done(), List.of(), report));
    }

    public static RuleResult done(List<RuleResult.RuleWarning> warnings) {
        return new RuleResult(new WriteOutcome.Done(), warnings, RuleResult.Report.NONE);
    }

    public static RuleResult unknown(String reason) {
        return new RuleResult(new WriteOutcome.Unknown(reason), List.of(), RuleResult.Report.NONE);
    }
}
