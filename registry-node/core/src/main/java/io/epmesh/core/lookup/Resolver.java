package io.epmesh.core.lookup;

import io.epmesh.api.config.StaticPort;
import io.epmesh.base.network.Addresses;
import io.epmesh.core.local.PeerAddresses;
import io.epmesh.core.lookup.Resolution.Direct;
import io.epmesh.core.lookup.Resolution.SameHost;
import io.epmesh.epmd.protocol.Extra;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.table.NameLookup;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Decides where a client must connect to reach a node. A result depends only on the request, the
/// name table, [ThisHost] and the configuration. The resolver changes nothing. Thread-safe.
public final class Resolver {
    private static final Resolution UNKNOWN = new Resolution.Unknown();

    private final Supplier<String> hostName;
    private final List<StaticPort> staticPorts;
    private final List<String> meshHosts;
    private final ThisHost host;
    private final ResolvedHosts resolvedHosts = new ResolvedHosts();

    /// @param hostName gives the canonical name of this host
    /// @param meshHosts the host parts that nodes on all hosts share
    public Resolver(
            Supplier<String> hostName,
            List<StaticPort> staticPorts,
            List<String> meshHosts,
            ThisHost host) {
        this.hostName = hostName;
        this.staticPorts = staticPorts;
        this.meshHosts = meshHosts;
        this.host = host;
    }

    public ThisHost host() {
        return host;
    }

    public ResolvedHosts resolvedHosts() {
        return resolvedHosts;
    }

    /// Answers an EPMD lookup. An invalid name is unknown.
    public Resolution resolve(Lookup request, NameTable table) {
        if (request.name().isFull()) {
            return fullName(request, table);
        }
        return override(request, table)
                .or(request::registered)
                .or(() -> unregistered(request.name().value(), table))
                .<Resolution>map(SameHost::new)
                .orElse(UNKNOWN);
    }

    /// Adds [NodeEntry#hostAddresses] to a registration if its name has several entries, or if its
    /// host part is not among the names of its peer's host. Loopback names and the mesh host do not
    /// say where a node runs, so resolving them would decide nothing. A mapping's address decides.
    public NodeEntry withDoubt(NodeEntry entry, NameTable table) {
        String name = entry.node().host();
        Optional<PeerDescription> owner =
                entry.peer()
                        .filter(_ -> !entry.node().hasLoopbackHost() && !meshHosts.contains(name))
                        .flatMap(it -> table.description(PeerId.parse(it)))
                        .filter(it -> entry.conflicting() || !it.hosts().contains(name))
                        .filter(_ -> !table.isMappedByAddress(entry));
        if (owner.isEmpty()) {
            return entry;
        }
        Stream<String> ofNode = table.registration(entry).flatMap(PublishedNode::address).stream();
        Stream<String> ofHost =
                PeerAddresses.inAllNetworks(owner.get()).map(InetAddress::getHostAddress);
        return entry.inDoubt(Stream.concat(ofNode, ofHost).distinct().sorted().toList());
    }

    /// {@return whether an EPMD client may look up full names}
    public boolean answersFullNames(InetAddress remote) {
        return host.isOwn().test(remote) || host.mayReadMesh().test(remote);
    }

    /// {@return the answer for a registered node, if a mapping overrides its port for this client}
    public Optional<PortInfo> override(Lookup request, NameTable table) {
        return request.registered()
                .filter(_ -> seesOverrides(request.remote(), table))
                .flatMap(info ->
                        table.lookupHere(request.name().value())
                                .map(it -> table.overriddenHere().get(it.node()))
                                .map(info::withPort));
    }

    /// Finds the port of an unregistered short name in the mappings, then in the `static-port`
    /// rules. The client will connect to this host, so mappings to other hosts are skipped. A
    /// mapping to an unroutable address counts: this host may have lost that address, while
    /// loopback still works.
    private Optional<PortInfo> unregistered(String name, NameTable table) {
        for (NodeEntry mapping : table.mappingsHere(name)) {
            if (Addresses.parse(mapping.address())
                    .filter(host.isOwn().or(host.hasPathTo().negate()))
                    .isPresent()) {
                return Optional.of(PortInfo.ofErlangNode(mapping.port()));
            }
        }
        return staticPorts.isEmpty()
                ? Optional.empty()
                : withHostName(name).flatMap(this::staticPort).map(PortInfo::ofErlangNode);
    }

    /// A remote client gets an answer only if it may read the mesh. It gets none for a node on
    /// `localhost`, which means a different host to that client.
    private Resolution fullName(Lookup request, NameTable table) {
        boolean fromHere = host.isOwn().test(request.remote());
        if (!fromHere && !host.mayReadMesh().test(request.remote())) {
            return UNKNOWN;
        }
        FullName node = FullName.read(request.name().value()).orElse(null);
        if (node == null || (!fromHere && node.hasLoopbackHost())) {
            return UNKNOWN;
        }
        Optional<NodeEntry> entry = names(table).full(node);
        return direct(
                fromHere ? entry : entry.map(it -> table.forRemoteClient(it, request.local())));
    }

    /// Finds a node's own entry.
    ///
    /// @param node a full name, or a short name of this host
    /// @throws IllegalArgumentException if the name is not valid
    public Optional<NodeEntry> entry(String node, NameTable table) {
        NameLookup names = names(table);
        if (node.contains("@")) {
            FullName name = FullName.parse(node);
            return names.full(name).or(() -> staticEntry(name, table));
        }
        List<FullName> full = table.hostsHere().stream().map(it -> new FullName(node, it)).toList();
        return names.here(node)
                .or(() -> full.stream().flatMap(name -> names.full(name).stream()).findFirst())
                .or(() -> staticEntry(full.getFirst(), table));
    }

    private Optional<Integer> staticPort(FullName node) {
        return staticPorts.stream()
                .filter(rule -> rule.nodes().matches(node))
                .map(StaticPort::port)
                .findFirst();
    }

    private Optional<NodeEntry> staticEntry(FullName node, NameTable table) {
        return staticPort(node)
                .map(port ->
                        new NodeEntry(
                                node,
                                NodeEntry.HostIs.ASSUMED,
                                HostLocator.peerAddress(node.host(), table).orElse(node.host()),
                                port,
                                NodeEntry.Type.NORMAL,
                                NodeEntry.Source.STATIC,
                                NodeEntry.State.UP,
                                Optional.empty(),
                                OptionalLong.empty(),
                                Instant.EPOCH,
                                NodeEntry.Protocol.UNREGISTERED,
                                NodeEntry.EntryRank.SOLE));
    }

    /// Whether overriding mappings apply to this client. A mapping that overrides a registration
    /// applies only to clients on other hosts.
    public boolean seesOverrides(InetAddress remote, NameTable table) {
        return !table.overriddenHere().isEmpty() && !host.isOwn().test(remote);
    }

    public static Resolution direct(Optional<NodeEntry> entry) {
        return entry.isPresent() ? new Direct(entry.get()) : UNKNOWN;
    }

    public NameLookup names(NameTable table) {
        return new NameLookup(table, host.entries());
    }

    public Optional<FullName> withHostName(String name) {
        return FullName.read(name + "@" + hostName.get());
    }

    /// {@return an entry as an EPMD answer, whose Extra field carries the address as text}
    public static PortInfo portInfo(NodeEntry entry) {
        return new PortInfo(
                entry.port(),
                entry.type() == NodeEntry.Type.NORMAL ? PortInfo.NORMAL_NODE : 'H',
                entry.protocol().protocol(),
                entry.protocol().highestVersion(),
                entry.protocol().lowestVersion(),
                Extra.of(entry.address().getBytes(StandardCharsets.UTF_8)));
    }
}
