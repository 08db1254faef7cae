package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.Sides;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// What the mesh session and the HTTP interface can do with cables. Any thread may call, and the
/// stages may complete on any thread.
public interface Rules {
    /// {@return the rules for cables, and the cables of all peers, within about 1 s}
    CompletionStage<CableList> cables();

    /// Makes a rule, which cuts or slows cables, including future ones.
    ///
    /// @param request which nodes, and how
    CompletionStage<RuleResult> cut(RuleRequest request);

    /// Like [#cut], but the rule also ends when `released` completes, or this peer restarts.
    CompletionStage<RuleResult> hold(RuleRequest request, CompletionStage<Void> released);

    /// Opens the cables between two groups of nodes.
    ///
    /// @param sides the groups; empty: all that is cut or slowed
    CompletionStage<RuleResult> fix(Optional<Sides> sides);

    /// Ends one rule, if it is in force.
    CompletionStage<RuleResult> end(RuleId rule);
}
