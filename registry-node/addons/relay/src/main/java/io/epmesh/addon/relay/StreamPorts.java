package io.epmesh.addon.relay;

import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.core.lookup.StreamPort;
import io.epmesh.names.FullName;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The stream ports of this peer's nodes: the ports where their Erlang clients accept resumable
/// connections. An entry lasts as long as the node's session. Thread-safe.
public final class StreamPorts {
    /// Identifies a node.
    ///
    /// @param node the full or short name, as registered
    /// @param host the address of the node's container; all addresses of this host become 127.0.0.1
    private record Key(String node, InetAddress host) {
        Key {
            host = OwnAddresses.contains(host) ? Addresses.LOOPBACK_V4 : host;
        }
    }

    private record Ports(int distribution, StreamPort stream) {}

    private final Map<Key, Ports> byNode = new ConcurrentHashMap<>();

    /// For each stream port, whether an Erlang client has answered a test connection there.
    private final Map<StreamPort, Boolean> proved = new ConcurrentHashMap<>();

    StreamPorts() {}

    /// Adds the stream port of a node that has just registered.
    ///
    /// @param node the full or short name, as registered
    /// @param distribution where the node is listed, which may be at its mapping's address
    /// @return an action that removes the port again
    public Runnable add(String node, InetSocketAddress distribution, StreamPort port) {
        List<Key> keys =
                List.of(
                        new Key(node, port.address().getAddress()),
                        new Key(node, distribution.getAddress()));
        Ports ports = new Ports(distribution.getPort(), port);
        keys.forEach(key -> byNode.put(key, ports));
        proved.put(port, false);
        return () -> {
            keys.forEach(key -> byNode.remove(key, ports));
            proved.remove(port);
        };
    }

    /// {@return whether an Erlang client has answered at the port} This shows that the node really
    /// runs here. A remote user of a forwarded EPMD port can register a stream port too, but cannot
    /// listen on this host.
    public boolean isProved(StreamPort port) {
        return proved.getOrDefault(port, false);
    }

    void answered(StreamPort port) {
        proved.replace(port, true);
    }

    /// The stream port of the node that a client claims to be; empty unless that node has
    /// registered from the client's host.
    public Optional<StreamPort> ofClient(Optional<String> node, InetAddress client) {
        return node.flatMap(FullName::read).flatMap(it -> find(it, client)).map(Ports::stream);
    }

    /// Adds a node's stream port to a target, if the target has the node's registered host and
    /// distribution port. A mapping may point the same name elsewhere.
    Target.Direct addTo(Target.Direct place, FullName node) {
        InetSocketAddress first = place.addresses().getFirst();
        return new Target.Direct(
                place.addresses(),
                find(node, first.getAddress())
                        .filter(it -> it.distribution() == first.getPort())
                        .map(Ports::stream));
    }

    private Optional<Ports> find(FullName node, InetAddress host) {
        return byNode.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(byNode.get(new Key(node.toString(), host)))
                        .or(() -> Optional.ofNullable(byNode.get(new Key(node.name(), host))));
    }
}
