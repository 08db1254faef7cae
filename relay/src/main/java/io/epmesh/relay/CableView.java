package io.epmesh.relay;

import java.time.Duration;

/// One cable at one moment. Immutable.
///
/// @param id unique in one relay, never reused
/// @param source name of the node that opened it
/// @param target name of the node at the other end
/// @param age since its connection was accepted
/// @param bytesToTarget forwarded so far
/// @param bytesToSource forwarded so far
public record CableView(
        long id,
        String source,
        String target,
        State state,
        Treatment treatment,
        Duration age,
        long bytesToTarget,
        long bytesToSource) {
    public enum State {
        /// The target is not connected: it is being dialled, or the direction to it is stalled.
        WAITING,
        /// Both ends are connected.
        JOINED,
        /// An end was lost while its direction was stalled: reset when that opens.
        BROKEN
    }
}
