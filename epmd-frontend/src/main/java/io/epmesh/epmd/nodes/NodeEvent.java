package io.epmesh.epmd.nodes;

import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.epmd.protocol.NodeName;
import java.util.List;
import java.util.Optional;

/// What happens to a name: the input of the [NodeTable].
public sealed interface NodeEvent {
    NodeName name();

    /// A node wants a name.
    record Claimed(Claim claim) implements NodeEvent {
        @Override
        public NodeName name() {
            return claim.name();
        }
    }

    /// A connection that held the name, or was waiting for it, has closed.
    record Left(NodeName name, RegistrationHolder holder) implements NodeEvent {}

    /// A STOP_REQ.
    record Stopped(NodeName name) implements NodeEvent {}

    /// This node had registered with a previous process of this daemon, or with another epmd. All
    /// such events come before the first [Claimed].
    ///
    /// @param node its record, in the state `UNDECIDED`; the table assigns the id
    /// @param listeners the sockets at the node's port; empty if they cannot be seen
    record Recovered(NodeRecord node, Optional<List<Listener>> listeners) implements NodeEvent {
        @Override
        public NodeName name() {
            return node.name();
        }
    }

    /// A lookup may have missed the node, because its full name is not known yet.
    record Missed(NodeName name) implements NodeEvent {}

    /// The relay needs the node's full name for a cable (a relayed connection between two nodes).
    /// The relay will connect to the node anyway, so there is no reason to delay the probe for the
    /// name.
    record Needed(NodeName name) implements NodeEvent {}

    /// The result of [NodeEffect.CheckConnection], unless the holder has [Left].
    record StillHeld(NodeName name, RegistrationHolder holder, RegistrationHolder claimant)
            implements NodeEvent {}

    /// The result of [NodeEffect.Inspect].
    record Inspected(NodeName name, long id, List<Listener> listeners, FirstProbe when)
            implements NodeEvent {}

    /// The result of [NodeEffect.ReadSockets].
    ///
    /// @param listeners the sockets at the node's port; empty if they cannot be seen
    record SocketsRead(NodeName name, long probe, Optional<List<Listener>> listeners)
            implements NodeEvent {}

    /// The result of [NodeEffect.Dial].
    record Replied(NodeName name, long probe, ProbeReply reply) implements NodeEvent {}
}
