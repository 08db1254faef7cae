package io.epmesh.core.local;

import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.names.ClusterState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// The states that this host's nodes have reported. Owned by the thread `epmd`.
///
/// A drained node must never be listed without that mark, or others would connect to it at once. So
/// the mark is known before a node registers, and is saved for the peer's next start.
final class ClusterReports {
    private final Map<String, ClusterState> byName = new HashMap<>();

    /// The states of the clients that wait for a name.
    private final Map<String, ClusterState> claimed = new HashMap<>();

    private Consumer<List<String>> save = _ -> {};

    void restore(List<String> drained, Consumer<List<String>> saveDrained) {
        drained.forEach(name -> byName.put(name, ClusterState.DRAINED));
        save = saveDrained;
    }

    void expect(String name, Optional<ClusterState> state) {
        state.ifPresentOrElse(it -> claimed.put(name, it), () -> claimed.remove(name));
    }

    /// Decides the state of a new registration.
    ///
    /// @param isSameNode whether it replaces a listed registration of the same port
    void registered(NodeRecord node, boolean isSameNode) {
        if (node.state() == RegistrationState.ADOPTED) {
            return;
        }
        Optional<ClusterState> given = Optional.ofNullable(claimed.get(node.name().value()));
        if (given.isPresent() || !isSameNode) {
            set(node.name().value(), given);
        }
    }

    Optional<ClusterState> of(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    void set(String name, Optional<ClusterState> state) {
        boolean wasDrained = isDrained(name);
        state.ifPresentOrElse(it -> byName.put(name, it), () -> byName.remove(name));
        if (isDrained(name) != wasDrained) {
            save.accept(byName.keySet().stream().filter(this::isDrained).toList());
        }
    }

    private boolean isDrained(String name) {
        return of(name).filter(ClusterState::isDrained).isPresent();
    }
}
