package io.epmesh.names.cuts;

import io.epmesh.base.network.Effect;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// An order that applies now, as one peer sees it.
///
/// @param pair whose cables it affects
/// @param lowToHigh effect on what the nodes of the low side send
/// @param highToLow effect on what the nodes of the high side send
/// @param remaining how long it still applies here; empty: until the next order
/// @param writer host of the peer that accepted the order
/// @param when it was given, by that peer's clock
public record CutEntry(
        NodePair pair,
        Effect lowToHigh,
        Effect highToLow,
        Optional<Duration> remaining,
        String writer,
        Instant when) {}
