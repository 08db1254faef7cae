package io.epmesh.relay.listing;

import io.epmesh.relay.policy.Treatment;
import java.time.Duration;

/// One cable at one moment. Immutable.
///
/// @param source name of the node that opened it; `?@host` if the node has no name, `unknown@host`
///   if it could not be identified
/// @param target name of the node at the other end
/// @param age since its connection was accepted
/// @param bytesToTarget forwarded so far
/// @param bytesToSource forwarded so far
/// @param resumable whether it carries a stream, which outlives a restart of the peers
/// @param obstacle why it is not resumable
public record CableView(
        String source,
        String target,
        State state,
        Treatment treatment,
        Duration age,
        long bytesToTarget,
        long bytesToSource,
        boolean resumable,
        NotResumableReason obstacle) {
    /// A cable without a known obstacle.
    public CableView(
            String source,
            String target,
            State state,
            Treatment treatment,
            Duration age,
            long bytesToTarget,
            long bytesToSource,
            boolean resumable) {
        this(
                source,
                target,
                state,
                treatment,
                age,
                bytesToTarget,
                bytesToSource,
                resumable,
                NotResumableReason.UNKNOWN);
    }

    public enum State {
        /// The target is not connected: it is being dialled, or the direction to it is stalled.
        WAITING,
        /// Both ends are connected.
        JOINED,
        /// One end closed while its direction was stalled. The cable is reset when the stall ends.
        BROKEN
    }
}
