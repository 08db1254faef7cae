package io.epmesh.epmd.registry;

import io.epmesh.epmd.nodes.NodeEffect;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.protocol.Registration;
import java.util.Optional;
import java.util.function.Consumer;

/// Performs the effects of the node table that go beyond EPMD's own connections: publishing and
/// saving records, and probing nodes. Called on the event loop, and must not block. Results may be
/// reported on any thread.
///
/// The defaults behave like a plain epmd, which publishes nothing and never probes its nodes.
public interface NodeHost {
    NodeHost PLAIN = new NodeHost() {};

    /// Whether the server may probe this node by connecting to its port.
    default boolean mayProbe(Registration node) {
        return false;
    }

    /// Publishes and saves a record, replacing any earlier record with the same name.
    ///
    /// @return false if there is no room for the record; a new registration is then refused
    default boolean put(NodeRecord node) {
        return true;
    }

    /// Withdraws a node's record. Not called when the server closes, since the nodes keep running.
    default void remove(NodeRecord node) {}

    /// Finds a node's listening sockets and command-line flags. The table does not wait for them,
    /// so an implementation need not call `result`.
    default void inspect(NodeRecord node, Consumer<NodeEvent> result) {}

    default void readSockets(NodeEffect.ReadSockets request, Consumer<NodeEvent> result) {
        result.accept(
                new NodeEvent.SocketsRead(
                        request.node().name(), request.probe(), Optional.empty()));
    }

    /// Connects to a node's port, and reports the reply. Only called for a node that [#mayProbe]
    /// allows.
    default void dial(NodeEffect.Dial dial, Consumer<NodeEvent> result) {
        throw new IllegalStateException("may not probe " + dial.node().name());
    }

    /// Called when a step of the table, or one of its effects, has thrown. The table may then no
    /// longer match the connections and the published records.
    default void failed(RuntimeException bug) {
        System.getLogger(NodeHost.class.getName())
                .log(System.Logger.Level.ERROR, "bug in the table of nodes", bug);
    }
}
