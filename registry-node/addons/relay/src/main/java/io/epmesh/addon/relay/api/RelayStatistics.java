package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.RuleEntry;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// What the metrics read of this peer's relay. Any thread may call.
public interface RelayStatistics {
    /// {@return the rules in force}
    List<RuleEntry> entries();

    /// {@return the cables of this peer}
    CompletionStage<List<CableEntry>> ownCables();

    /// {@return how many connections the relay has reset at a limit}
    long resets(Gatekeeper.Limit limit);
}
