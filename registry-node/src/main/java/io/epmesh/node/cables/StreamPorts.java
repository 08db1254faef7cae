package io.epmesh.node.cables;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.names.FullName;
import io.epmesh.relay.destination.StreamPort;
import io.epmesh.relay.destination.Target;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The stream ports of this peer's nodes, for as long as their sessions last. Thread-safe.
public final class StreamPorts {
    /// @param node as registered, full or short
    /// @param host the address of its container; one for all addresses of this host
    private record Key(String node, InetAddress host) {
        Key {
            host = OwnAddresses.contains(host) ? Addresses.LOOPBACK_V4 : host;
        }
    }

    private record Ports(int distribution, StreamPort stream) {}

    private final Map<Key, Ports> byNode = new ConcurrentHashMap<>();

    /// For each port, whether a client has answered there.
    private final Map<StreamPort, Boolean> proved = new ConcurrentHashMap<>();

    StreamPorts() {}

    /// Adds the port of a node whose name was granted.
    ///
    /// @param node as registered, full or short
    /// @return removes it again
    public Runnable add(String node, int distributionPort, StreamPort port) {
        Key key = new Key(node, port.address().getAddress());
        Ports ports = new Ports(distributionPort, port);
        byNode.put(key, ports);
        proved.put(port, false);
        return () -> {
            byNode.remove(key, ports);
            proved.remove(port);
        };
    }

    /// {@return whether a client has answered at the port} The user of a forwarded port can
    /// register one too, but cannot listen on this host.
    public boolean isProved(StreamPort port) {
        return proved.getOrDefault(port, false);
    }

    void answered(StreamPort port) {
        proved.replace(port, true);
    }

    /// The port of the node that a client says it is, if that has registered from the same host.
    public Optional<StreamPort> ofClient(Optional<String> node, InetAddress client) {
        return node.flatMap(FullName::read).flatMap(it -> find(it, client)).map(Ports::stream);
    }

    /// Adds a node's stream port to its place, unless the name leads elsewhere, as a mapping may.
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
