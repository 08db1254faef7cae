package io.epmesh.node.cables;

import io.epmesh.names.cuts.CutRequest;
import io.epmesh.names.cuts.CutResult;
import io.epmesh.names.cuts.CutSides;
import io.epmesh.names.cuts.RuleId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// What the mesh session and the HTTP interface can do with cables. Any thread may call, and the
/// stages may complete on any thread.
public interface Cuts {
    /// {@return the orders for cables, and the cables of all peers, within about 1 s}
    CompletionStage<CableList> cables();

    /// Makes a rule, which cuts or slows cables, including future ones.
    ///
    /// @param request which nodes, and how
    CompletionStage<CutResult> cut(CutRequest request);

    /// Like [#cut], but the order also ends when `released` completes, or this peer restarts.
    CompletionStage<CutResult> hold(CutRequest request, CompletionStage<Void> released);

    /// Opens the cables between two groups of nodes.
    ///
    /// @param sides the groups; empty: all that is cut or slowed
    CompletionStage<CutResult> fix(Optional<CutSides> sides);

    /// Ends one rule, if it is in force.
    CompletionStage<CutResult> end(RuleId rule);
}
