package io.epmesh.epmd.nodes;

import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.epmd.protocol.NodeName;
import java.util.List;
import java.util.Optional;

/// What happens to a name: the input of the [NodeTable].
public sealed interface Event {
    NodeName name();

    /// A node wants a name.
    record Claimed(Claim claim) implements Event {
        @Override
        public NodeName name() {
            return claim.name();
        }
    }

    /// A connection has ended that held the name, or waited for it.
    record Left(NodeName name, RegistrationHolder holder) implements Event {}

    /// A STOP_REQ.
    record Stopped(NodeName name) implements Event {}

    /// An earlier peer or another epmd knew this node. Comes before all claims.
    ///
    /// @param node undecided; the table gives it an id
    /// @param listeners as in [Looked]
    record Recovered(NodeRecord node, Optional<List<Listener>> listeners) implements Event {
        @Override
        public NodeName name() {
            return node.name();
        }
    }

    /// A lookup may have missed the node, because its full name is not known yet.
    record Missed(NodeName name) implements Event {}

    /// A cable needs the node's full name, and will connect to it anyway.
    record Needed(NodeName name) implements Event {}

    /// The result of [Effect.CheckConnection], unless the holder has [Left].
    record StillHeld(NodeName name, RegistrationHolder holder, RegistrationHolder rival)
            implements Event {}

    /// The result of [Effect.Inspect].
    record Inspected(NodeName name, long id, List<Listener> listeners, FirstProbe when)
            implements Event {}

    /// The result of [Effect.Look].
    ///
    /// @param listeners the sockets at the node's port; empty if they cannot be seen
    record Looked(NodeName name, long probe, Optional<List<Listener>> listeners) implements Event {}

    /// The result of [Effect.Dial].
    record Replied(NodeName name, long probe, ProbeReply reply) implements Event {}
}
