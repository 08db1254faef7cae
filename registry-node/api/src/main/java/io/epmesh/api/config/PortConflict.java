package io.epmesh.api.config;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// An overlap between the ports of a running Erlang node and those of the local peer, described for
/// the log and for `epmesh doctor`.
///
/// @param isBlocking whether the node's range has no room left for a second node, such as the one
///   that a release's `rpc` command starts
public record PortConflict(String text, String advice, boolean isBlocking) {
    /// The conflicts with nodes whose ranges are known.
    public static List<PortConflict> ofRanges(Configuration peer, List<NodePorts> nodes) {
        List<PortConflict> found = new ArrayList<>();
        for (NodePorts node : nodes) {
            Map<ConfigurationKey, InetSocketAddress> held = held(peer);
            held.values().removeIf(it -> !node.contains(it.getPort()));
            if (!held.isEmpty()) {
                int left = node.last() - node.first() + 1 - held.size();
                found.add(
                        new PortConflict(
                                node.text() + ", but this peer needs " + list(held),
                                advice(peer),
                                left < 2));
            }
        }
        return found;
    }

    /// Infers a conflict from a node's listening port, when its port range is unknown. Erlang takes
    /// the first free port of the range, so a conflicting node ends up between the peer's ports or
    /// right after them.
    public static Optional<PortConflict> ofPort(Configuration peer, String node, int port) {
        int base = base(peer);
        if (peer.gossip().port() != base || port < base || port > base + PortBase.DNS + 1) {
            return Optional.empty();
        }
        String text =
                "node %s listens on port %d, so its range may include this peer's ports, %d to %d"
                        .formatted(node, port, base, base + PortBase.DNS);
        return Optional.of(new PortConflict(text, advice(peer), false));
    }

    private static Map<ConfigurationKey, InetSocketAddress> held(Configuration peer) {
        Map<ConfigurationKey, InetSocketAddress> held = PortBase.ports(peer);
        if (!peer.relay().isOn()) {
            held.remove(ConfigurationKey.RELAY_PORT);
        }
        return held;
    }

    private static String list(Map<ConfigurationKey, InetSocketAddress> held) {
        return held.entrySet().stream()
                .map(it -> "%d (%s)".formatted(it.getValue().getPort(), it.getKey().key()))
                .collect(Collectors.joining(", "));
    }

    private static String advice(Configuration peer) {
        return "set port-base = %d and restart the peer, or give the node other ports"
                .formatted(PortBase.other(base(peer)));
    }

    private static int base(Configuration peer) {
        return Integer.parseInt(peer.value(ConfigurationKey.PORT_BASE));
    }
}
