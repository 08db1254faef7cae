package io.epmesh.doctor;

import io.epmesh.base.network.Addresses;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;

/// Finds nodes in this host's containers that its relay cannot connect to. They can still dial
/// others, which leaves a cluster partly connected.
record UnreachableContainers(NodeOwners owners, Inspector inspector, CheckResults results) {
    private static final int MAX_NODES = 128;

    void run() {
        inspector.nodes(Scope.LOCAL).stream()
                .filter(owners::isBehindRelay)
                .filter(it -> it.mayProbe() && it.port() != 0 && !it.node().hasLoopbackHost())
                // Skip nodes named by an IP address: their entry shows that address, not the one
                // that the relay dials.
                .filter(it -> Addresses.parse(it.node().host()).isEmpty())
                .limit(MAX_NODES)
                .gather(Gatherers.mapConcurrent(MAX_NODES, it -> Map.entry(it, failure(it))))
                .forEach(it -> it.getValue().ifPresent(reason -> report(it.getKey(), reason)));
    }

    /// Why the node cannot be reached, if it cannot. The transport probe comes first, because
    /// unlike a bare connection it leaves no line in a healthy node's log.
    private Optional<String> failure(NodeEntry node) {
        return Addresses.parse(node.address())
                .filter(it -> !inspector.isOwn(it))
                .map(it -> new InetSocketAddress(it, node.port()))
                .filter(it -> inspector.transport(it) == Inspector.Transport.UNKNOWN)
                .flatMap(inspector::connect);
    }

    private void report(NodeEntry node, String reason) {
        if (!inspector.nodes(Scope.LOCAL).contains(node)) {
            return; // a tool, such as a release's rpc, has ended meanwhile
        }
        results.wrong(
                "container",
                "%s cannot be reached at %s port %d: %s"
                        .formatted(node.node(), node.address(), node.port(), reason),
                "let the node listen on that address (inet_dist_use_interface), and open its port to the peer");
    }
}
