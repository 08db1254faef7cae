package io.epmesh.names.cuts;

import java.time.Duration;

/// A cable at one moment, as its relay reports it. A cable between two hosts is in two relays.
///
/// @param peer host of the relay
/// @param source full name of the node that opened it; `?@host` if the node has no name,
///   `unknown@host` if it could not be identified
/// @param target full name of the node that it leads to
/// @param state whether its ends are connected
/// @param toTarget effect on what the source sends
/// @param toSource effect on what the target sends
/// @param age since it was opened
/// @param bytesToTarget passed on so far
/// @param bytesToSource passed on so far
public record CableEntry(
        String peer,
        String source,
        String target,
        State state,
        Effect toTarget,
        Effect toSource,
        Duration age,
        long bytesToTarget,
        long bytesToSource) {
    /// The state of a cable.
    public enum State {
        /// The target is not connected yet.
        WAITING,
        /// Both ends are connected.
        JOINED,
        /// One end closed while its direction was stalled. The cable is reset when the stall ends.
        BROKEN
    }

    /// {@return whether its source is unknown or has no name}
    public boolean isUnattributed() {
        return source.startsWith("unknown@") || source.startsWith("?@");
    }
}
