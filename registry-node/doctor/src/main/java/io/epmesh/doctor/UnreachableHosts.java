package io.epmesh.doctor;

import io.epmesh.base.network.Addresses;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// Names the hosts whose peers are up, but whose nodes accept no connection from here. This is only
/// a note: such hosts may share a network, or their nodes may connect only to a server.
record UnreachableHosts(Inspector inspector, CheckResults results) {
    private static final int MAX_PARALLEL = 256;

    /// One node is not enough, because a single one may listen only on loopback.
    private static final int MAX_NODES_PER_HOST = 8;

    void check(List<PeerEntry> peers, List<ClosedRelayPort> closed) {
        List<PeerEntry> closedRelays = closed.stream().map(ClosedRelayPort::peer).toList();
        List<NodeEntry> nodes = peers.size() < 2 ? List.of() : inspector.nodes(Scope.MESH);
        String hosts =
                peers.stream()
                        .filter(it -> !it.self() && it.state() == PeerEntry.State.UP)
                        .filter(it -> it.relayPort() == 0 || closedRelays.contains(it))
                        .gather(Gatherers.mapConcurrent(MAX_PARALLEL, it -> ifClosed(it, nodes)))
                        .flatMap(Optional::stream)
                        .collect(Collectors.joining(", "));
        if (!hosts.isEmpty()) {
            results.note(
                    "unreachable hosts",
                    "gossip works, but nodes of this host cannot connect to nodes on " + hosts,
                    "if a firewall is the cause, open the ports of their nodes. Nodes on two hosts that can only dial out cannot reach each other, and global then disconnects them from the others; use a VPN, or start all nodes with -connect_all false");
        }
    }

    /// The name of a peer's host, if neither its EPMD port nor any of its nodes can be reached.
    private Optional<String> ifClosed(PeerEntry peer, List<NodeEntry> nodes) {
        List<NodeEntry> own =
                nodes.stream()
                        .filter(it -> it.peer().equals(Optional.of(peer.id())))
                        .filter(it -> it.mayProbe() && it.port() != 0)
                        .limit(MAX_NODES_PER_HOST)
                        .toList();
        boolean isClosed =
                !own.isEmpty()
                        && isClosed(own.getFirst(), peer.epmdPort())
                        && own.stream()
                                .gather(
                                        Gatherers.mapConcurrent(
                                                own.size(), it -> isClosed(it, it.port())))
                                .allMatch(Boolean::booleanValue);
        return isClosed ? Optional.of(peer.name()) : Optional.empty();
    }

    private boolean isClosed(NodeEntry node, int port) {
        return Addresses.parse(node.address())
                .flatMap(it -> inspector.probePort(new InetSocketAddress(it, port)))
                .isPresent();
    }
}
