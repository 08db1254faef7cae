package io.epmesh.doctor.inspection;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.api.Samples;
import io.epmesh.api.config.NodePorts;
import io.epmesh.api.report.Readiness;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.epmd.handshake.CookieResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

/// An inspector whose answers a test sets up. Hosts and ports that are not set up are unknown or
/// unreachable.
public final class FakeInspector implements Inspector {
    public PortOccupant atPort = new PortOccupant.Nothing("Connection refused");
    public final Map<String, NodeEntry> nodes = new HashMap<>();
    public final Map<String, InetAddress> hosts = new HashMap<>();
    public final Map<String, InetAddress> secondAddresses = new HashMap<>();
    public final Map<String, InetAddress> meshHosts = new HashMap<>();
    public final Map<String, InetAddress> aliases = new HashMap<>();
    public final List<RuleEntry> rules = new ArrayList<>();
    public final List<MappingEntry> mappings = new ArrayList<>();
    public final Queue<String> resolved = new ConcurrentLinkedQueue<>();
    public final Set<InetAddress> own = new HashSet<>();
    public final Set<InetSocketAddress> open = new HashSet<>();
    public final Map<Integer, String> holders = new HashMap<>();
    public final Map<InetSocketAddress, KeyResult> keys = new HashMap<>();
    public final Map<InetSocketAddress, EpmdResult.OfLookup> ports = new HashMap<>();
    public final Map<InetSocketAddress, List<NamedPort>> names = new HashMap<>();
    public final List<Namespaces.Node> elsewhere = new ArrayList<>();
    public final Map<InetSocketAddress, HandshakeResult> handshakes = new HashMap<>();
    public final Map<Scope, List<NodeEntry>> listed = new EnumMap<>(Scope.class);
    public final Map<InetSocketAddress, Transport> transports = new HashMap<>();
    public final Map<Integer, List<InetAddress>> bound = new HashMap<>();
    public final Set<Integer> withoutSsl = new HashSet<>();
    public CookieResult cookieResult = CookieResult.UNKNOWN;
    public boolean hasNodeCertificate;
    public boolean shellHasClient;
    public boolean isSlow;
    public boolean hasRemotePeer;
    public boolean isForwarded;

    /// The peer's routes that do not lead to the address in the node's entry.
    public final Map<String, InetSocketAddress> routes = new HashMap<>();

    public Readiness readiness = Samples.readiness(true, false);

    public static InetSocketAddress at(String address, int port) {
        return new InetSocketAddress(InetAddress.ofLiteral(address), port);
    }

    @Override
    public int epmdPort() {
        return 4369;
    }

    @Override
    public PortOccupant atPort(int port) {
        return atPort;
    }

    @Override
    public Optional<NodeEntry> lookup(String node) {
        return answer(Optional.ofNullable(nodes.get(node)));
    }

    @Override
    public Optional<InetSocketAddress> route(String node) {
        Optional<InetSocketAddress> direct =
                Optional.ofNullable(nodes.get(node)).map(it -> at(it.address(), it.port()));
        return Optional.ofNullable(routes.get(node)).or(() -> direct);
    }

    @Override
    public boolean hasRemotePeer() {
        return hasRemotePeer;
    }

    @Override
    public boolean isForwarded() {
        return isForwarded;
    }

    @Override
    public Readiness readiness() {
        return readiness;
    }

    @Override
    public List<NodePorts> nodePorts() {
        return List.of();
    }

    @Override
    public List<String> longNames() {
        return List.of();
    }

    @Override
    public Optional<Integer> portOfPeer(Path dataDir, int gossipPort) {
        return Optional.empty();
    }

    @Override
    public List<Namespaces.Node> nodesElsewhere() {
        return elsewhere;
    }

    @Override
    public boolean isKnown(String name) {
        return nodes.keySet().stream()
                .anyMatch(node -> node.equals(name) || node.startsWith(name + "@"));
    }

    @Override
    public List<InetAddress> resolve(String host) {
        resolved.add(host);
        return Stream.concat(
                        Stream.ofNullable(hosts.get(host)),
                        Stream.ofNullable(secondAddresses.get(host)))
                .toList();
    }

    @Override
    public List<InetAddress> resolveAt(InetSocketAddress server, String host) {
        return Optional.ofNullable(meshHosts.get(host)).stream().toList();
    }

    @Override
    public Optional<InetAddress> aliasOf(String host, Path dataDir) {
        return Optional.ofNullable(aliases.get(host));
    }

    @Override
    public List<RuleEntry> rules() {
        return answer(rules);
    }

    @Override
    public List<MappingEntry> mappings() {
        return answer(mappings);
    }

    @Override
    public boolean isOwn(InetAddress address) {
        return own.contains(address);
    }

    @Override
    public Optional<String> connect(InetSocketAddress address) {
        return open.contains(address) ? Optional.empty() : Optional.of("Connection refused");
    }

    @Override
    public Optional<String> probePort(InetSocketAddress address) {
        return connect(address);
    }

    @Override
    public Optional<String> otherListener(int port, int epmdPort) {
        return Optional.ofNullable(holders.get(port));
    }

    @Override
    public KeyResult checkKey(InetSocketAddress gossip, Optional<Path> keyFile) {
        boolean isPlain = keyFile.isEmpty() && open.contains(gossip);
        return keys.getOrDefault(gossip, isPlain ? KeyResult.SILENT : KeyResult.UNREACHABLE);
    }

    @Override
    public List<NodeEntry> nodes(Scope scope) {
        return answer(listed.getOrDefault(scope, List.of()));
    }

    @Override
    public List<MappingEntry> mappings(FullName node) {
        return mappings().stream().filter(it -> it.node().equals(node)).toList();
    }

    @Override
    public List<NodeEntry> nodesNamed(String name) {
        return nodes(Scope.MESH).stream().filter(it -> it.node().name().equals(name)).toList();
    }

    private <T> T answer(T value) {
        if (isSlow) {
            throw new QueryException("no answer in time");
        }
        return value;
    }

    @Override
    public Transport transport(InetSocketAddress node) {
        return transports.getOrDefault(node, Transport.UNKNOWN);
    }

    @Override
    public boolean lacksSsl(int port) {
        return withoutSsl.contains(port);
    }

    @Override
    public EpmdResult.OfNames names(InetSocketAddress epmd) {
        return names.containsKey(epmd)
                ? new EpmdResult.Listed(epmd.getPort(), names.get(epmd))
                : new EpmdResult.Unavailable("Connection refused");
    }

    @Override
    public EpmdResult.OfLookup port(InetSocketAddress epmd, String name) {
        return ports.getOrDefault(epmd, new EpmdResult.Unavailable("Connection refused"));
    }

    @Override
    public HandshakeResult identify(InetSocketAddress node) {
        return handshakes.getOrDefault(node, new HandshakeResult.Refused("Connection refused"));
    }

    @Override
    public CookieResult checkCookie(
            InetSocketAddress at, HandshakeResult.Identified node, Cookie cookie) {
        return cookieResult;
    }

    @Override
    public boolean shellHasClient() {
        return shellHasClient;
    }

    @Override
    public boolean hasNodeCertificate() {
        return hasNodeCertificate;
    }

    @Override
    public List<InetAddress> bound(int port) {
        return bound.getOrDefault(port, List.of());
    }

    @Override
    public List<CableEntry> cables() {
        return List.of();
    }
}
