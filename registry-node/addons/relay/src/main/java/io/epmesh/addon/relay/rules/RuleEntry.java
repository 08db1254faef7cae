package io.epmesh.addon.relay.rules;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// The effect of an active fault rule on one pair of node patterns, as one peer sees it.
///
/// @param pair selects the affected connections
/// @param lowToHigh the effect on data sent by nodes that match the pair's `low` pattern
/// @param highToLow the effect on data sent by nodes that match the pair's `high` pattern
/// @param remaining the time until the rule expires on this peer; empty if it never expires
/// @param writer host of the peer that accepted the rule
/// @param when when the rule was created, by that peer's clock
/// @param rule the rule's id
public record RuleEntry(
        NodePair pair,
        Effect lowToHigh,
        Effect highToLow,
        Optional<Duration> remaining,
        String writer,
        Instant when,
        RuleId rule) {}
