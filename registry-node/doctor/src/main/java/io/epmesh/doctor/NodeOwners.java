package io.epmesh.doctor;

import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Relates nodes to the peers with which they have registered. Immutable.
public final class NodeOwners {
    private final Map<String, PeerEntry> byId = new HashMap<>();

    public NodeOwners(List<PeerEntry> peers) {
        peers.forEach(it -> byId.put(it.id(), it));
    }

    /// {@return the first name of the node's host; empty for a mapping}
    public Optional<String> host(NodeEntry node) {
        return of(node).flatMap(it -> it.hosts().stream().findFirst());
    }

    /// Whether a registered node has an address that its peer does not announce, as in a container.
    public boolean hasOtherAddress(NodeEntry node) {
        return of(node).filter(it -> !it.announces(node.address())).isPresent();
    }

    /// Whether other hosts reach the node through its peer's relay, because the node's address may
    /// be valid only on its own host.
    boolean isBehindRelay(NodeEntry node) {
        return hasOtherAddress(node) && of(node).filter(it -> it.relayPort() != 0).isPresent();
    }

    private Optional<PeerEntry> of(NodeEntry node) {
        return node.peer().map(byId::get);
    }
}
