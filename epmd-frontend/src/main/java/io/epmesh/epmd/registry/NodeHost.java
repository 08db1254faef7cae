package io.epmesh.epmd.registry;

import io.epmesh.epmd.nodes.Effect;
import io.epmesh.epmd.nodes.Event;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.protocol.Registration;
import java.util.Optional;
import java.util.function.Consumer;

/// Carries out those effects of the table of nodes that reach beyond EPMD's connections. Called on
/// the event loop, and must not block. Results may be reported on any thread.
///
/// The defaults are those of a plain epmd, which publishes nothing and leaves its nodes alone.
public interface NodeHost {
    NodeHost PLAIN = new NodeHost() {};

    /// Whether it may connect to a node.
    default boolean mayAsk(Registration node) {
        return false;
    }

    /// Publishes and saves a record, in place of the last one of its name.
    ///
    /// @return false if there is no room for it; a claim is then refused
    default boolean put(NodeRecord node) {
        return true;
    }

    /// Not called for the nodes that exist when the server closes: they live on.
    default void remove(NodeRecord node) {}

    /// Nothing waits for the result, so there need not be one.
    default void inspect(NodeRecord node, Consumer<Event> result) {}

    default void look(Effect.Look look, Consumer<Event> result) {
        result.accept(new Event.Looked(look.node().name(), look.probe(), Optional.empty()));
    }

    /// Only called for a node that [#mayAsk] allows.
    default void dial(Effect.Dial dial, Consumer<Event> result) {
        throw new IllegalStateException("may not ask " + dial.node().name());
    }

    /// A bug has left the table and its surroundings in disagreement.
    default void failed(RuntimeException bug) {
        System.getLogger(NodeHost.class.getName())
                .log(System.Logger.Level.ERROR, "bug in the table of nodes", bug);
    }
}
