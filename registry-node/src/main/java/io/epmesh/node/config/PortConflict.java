package io.epmesh.node.config;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// A running node that competes with its peer for ports, in words for the log and `doctor`.
///
/// @param isBlocking whether the node's range has no room for a second node, such as a release's
///   `rpc`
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

    /// The conflict with a node of which only the port is known. Erlang takes the first free port
    /// of a range, so such a node ends up between the peer's ports or right after them.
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

    /// Explains the conflict that nobody can see, because a node without a free port exits at once.
    /// Empty if the peer is not at the ports that nodes commonly use.
    public static Optional<String> hint(Configuration peer) {
        if (base(peer) != PortBase.USUAL || peer.gossip().port() != PortBase.USUAL) {
            return Optional.empty();
        }
        return Optional.of(
                "this peer needs %s; if a node exits with eaddrinuse, %s"
                        .formatted(list(held(peer)), advice(peer)));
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
