package io.epmesh.doctor;

import static java.util.stream.Gatherers.mapConcurrent;

import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.Inspector.Transport;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.NodeEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Finds out which nodes accept clear text, and from where.
///
/// @param relaysAll whether this host's peer has `relay = all`
record NodeTransports(boolean relaysAll, NodeOwners owners, Inspector inspector) {
    record Probed(NodeEntry entry, Transport transport) {}

    static boolean isRunning(NodeEntry node) {
        return node.port() != 0
                && (node.source() == NodeEntry.Source.LIVE
                        || node.source() == NodeEntry.Source.ADOPTED);
    }

    /// Probes all nodes at once, since each may take seconds.
    List<Probed> probe(List<NodeEntry> nodes) {
        return nodes.stream()
                .gather(mapConcurrent(nodes.size() + 1, it -> new Probed(it, transport(it))))
                .toList();
    }

    static List<NodeEntry> with(Transport transport, List<Probed> nodes) {
        return nodes.stream().filter(it -> it.transport() == transport).map(Probed::entry).toList();
    }

    /// Probes the nodes of a host with `node-tls`, and reports those that may be open without TLS.
    List<CheckResult> clearText(List<NodeEntry> local) {
        List<NodeEntry> open =
                openToOtherHosts(
                        local.stream().filter(it -> isRunning(it) && it.mayProbe()).toList());
        List<Probed> probed = probe(open);
        List<NodeEntry> clear = with(Transport.CLEAR_TEXT, probed);
        List<NodeEntry> silent = with(Transport.UNKNOWN, probed);
        CheckResults results = new CheckResults();
        if (!clear.isEmpty()) {
            results.add(despiteNodeTls(clear));
        }
        if (!silent.isEmpty()) {
            results.skipped(
                    "node-tls",
                    "these nodes do not answer, so their TLS was not checked: " + names(silent),
                    "try again, or run 'epmesh doctor NODE'");
        }
        return results.all();
    }

    private static String names(List<NodeEntry> nodes) {
        return nodes.stream().map(it -> it.node().toString()).collect(Collectors.joining(", "));
    }

    /// Describes nodes that accept clear text although `node-tls` is on. This is only a note,
    /// because such nodes are expected while a cluster migrates to TLS.
    static CheckResult despiteNodeTls(List<NodeEntry> clear) {
        return new CheckResult(
                "clear text",
                true,
                "node-tls is on, but these nodes accept clear text from other hosts: "
                        + names(clear),
                "restart them with the variables of 'epmesh env --tls', and check that no script"
                        + " or EnvironmentFile overwrites ERL_AFLAGS");
    }

    List<NodeEntry> openToOtherHosts(List<NodeEntry> nodes) {
        return nodes.stream().filter(it -> isExposed(it) && !isOnlyInItsNetwork(it)).toList();
    }

    private Transport transport(NodeEntry node) {
        Optional<InetAddress> address =
                listening(node).stream()
                        .filter(it -> !it.isAnyLocalAddress())
                        .findFirst()
                        .or(() -> inspector.resolve(node.address()).stream().findFirst());
        return address.map(it -> inspector.transport(new InetSocketAddress(it, node.port())))
                .orElse(Transport.UNKNOWN);
    }

    /// The local addresses at which a node listens. Empty if they are unknown, as for a node in
    /// another network namespace.
    List<InetAddress> listening(NodeEntry node) {
        return inspector.resolve(node.address()).stream().anyMatch(inspector::isOwn)
                ? inspector.bound(node.port())
                : List.of();
    }

    boolean isExposed(NodeEntry node) {
        List<InetAddress> addresses = listening(node);
        return relaysAll
                || addresses.isEmpty()
                || !addresses.stream().allMatch(InetAddress::isLoopbackAddress);
    }

    /// Whether the node is directly reachable only from its container network. Never true with
    /// `relay = all`, where the peer opens a host port for each node.
    boolean isOnlyInItsNetwork(NodeEntry node) {
        return owners.isBehindRelay(node)
                && !relaysAll
                && inspector.resolve(node.address()).stream().noneMatch(inspector::isOwn);
    }
}
