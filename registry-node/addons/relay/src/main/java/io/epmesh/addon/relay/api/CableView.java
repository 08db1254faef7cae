package io.epmesh.addon.relay.api;

import io.epmesh.addon.relay.rules.Effect;
import java.time.Duration;
import java.util.function.UnaryOperator;

/// A snapshot of one cable, which is a relayed connection between two nodes. Immutable.
///
/// @param source name of the node that opened the connection; `?@host` if the node has no name,
///   `unknown@host` if it could not be identified
/// @param target name of the node at the other end
/// @param age the time since the connection was accepted
/// @param bytesToTarget bytes forwarded to the target so far
/// @param bytesToSource bytes forwarded to the source so far
/// @param resumable whether the nodes can resume the connection after a restart of the peers
/// @param notResumableReason why the connection is not resumable
public record CableView(
        String source,
        String target,
        State state,
        Treatment treatment,
        Duration age,
        long bytesToTarget,
        long bytesToSource,
        boolean resumable,
        NotResumableReason notResumableReason) {
    /// {@return a copy with changed effects} The one towards the target is changed first.
    public CableView with(UnaryOperator<Effect> change) {
        return new CableView(
                source,
                target,
                state,
                new Treatment(
                        change.apply(treatment.toTarget()), change.apply(treatment.toSource())),
                age,
                bytesToTarget,
                bytesToSource,
                resumable,
                notResumableReason);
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
