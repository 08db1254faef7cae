package io.epmesh.names.rules;

import io.epmesh.base.network.Effect;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// One pair of a rule in force, as one peer sees it.
///
/// @param pair whose cables it affects
/// @param lowToHigh effect on what the nodes of the low side send
/// @param highToLow effect on what the nodes of the high side send
/// @param remaining how long it still applies here; empty: until it is fixed
/// @param writer host of the peer that accepted the rule
/// @param when it was given, by that peer's clock
/// @param rule empty in the listing of an older peer
public record RuleEntry(
        NodePair pair,
        Effect lowToHigh,
        Effect highToLow,
        Optional<Duration> remaining,
        String writer,
        Instant when,
        Optional<RuleId> rule) {
    /// An entry as an older peer lists it.
    public RuleEntry(
            NodePair pair,
            Effect lowToHigh,
            Effect highToLow,
            Optional<Duration> remaining,
            String writer,
            Instant when) {
        this(pair, lowToHigh, highToLow, remaining, writer, when, Optional.empty());
    }
}
