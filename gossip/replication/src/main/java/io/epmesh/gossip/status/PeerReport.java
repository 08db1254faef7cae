package io.epmesh.gossip.status;

import io.epmesh.gossip.Digest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The state of a peer, as it reported it.
///
/// @param digest of its replicated state
/// @param measurement its vitals and timing; empty if it sent none, or too late
/// @param differences between its state and this peer's, as far as it reported them
public record PeerReport(
        Digest digest, Optional<Measurement> measurement, List<Difference> differences) {
    public PeerReport {
        differences = List.copyOf(differences);
    }

    /// What a peer reported about itself.
    ///
    /// @param vitals its uptime, memory and clock
    /// @param roundTrip from request to answer, including the queues of both peers
    /// @param clockAhead how far its wall clock was ahead of this peer's in the middle of the round
    ///   trip, negative if behind; the error is at most half the round trip plus 1 ms
    public record Measurement(Vitals vitals, Duration roundTrip, Duration clockAhead) {}
}
