package io.epmesh.core.lookup;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.MeshHost;
import io.epmesh.api.config.RelayMode;
import io.epmesh.api.config.StaticPort;
import io.epmesh.base.network.Addresses;
import io.epmesh.core.local.PeerAddresses;
import io.epmesh.core.lookup.Resolution.Direct;
import io.epmesh.core.lookup.Resolution.SameHost;
import io.epmesh.core.lookup.Resolution.ViaRelay;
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
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Decides where a client must connect to reach a node. A result depends only on the request, the
/// name table, [ThisHost], [ResolvedHosts] and the configuration. The resolver changes nothing, so
/// callers open the relay's listeners and encode the answers. Thread-safe.
///
/// The mesh host is a host part that nodes on all hosts share (`mesh-host`). An alias is a loopback
/// address that stands for a remote host without an epmd.
public final class Resolver {
    private static final Resolution UNKNOWN = new Resolution.Unknown();

    private final Supplier<String> hostName;
    private final List<StaticPort> staticPorts;
    private final RelayMode relayMode;
    private final List<String> meshHosts;
    private final Map<InetAddress, List<String>> meshAddresses;
    private final ThisHost host;
    private final ResolvedHosts resolvedHosts = new ResolvedHosts();
    private final TargetLocator locator;

    /// @param node the name that the client uses, which may differ from the entry's assumed one
    private record Match(FullName node, NodeEntry entry) {}

    /// @param hostName gives the canonical name of this host
    public Resolver(
            Supplier<String> hostName,
            List<StaticPort> staticPorts,
            Configuration.Relay relay,
            ThisHost host) {
        this.hostName = hostName;
        this.staticPorts = staticPorts;
        this.relayMode = relay.mode();
        this.meshHosts = relay.meshHost().map(MeshHost::names).orElse(List.of());
        this.meshAddresses = relay.meshAddresses();
        this.host = host;
        this.locator = new TargetLocator(host.nodes(), meshAddresses.keySet(), resolvedHosts);
    }

    public ResolvedHosts resolvedHosts() {
        return resolvedHosts;
    }

    /// Finds where a client connects to reach a node.
    ///
    /// @throws IllegalArgumentException if the name is not valid; an EPMD name is just unknown then
    public Resolution resolve(Lookup request, NameTable table) {
        return switch (request) {
            case Lookup.Epmd epmd when epmd.name().isFull() -> fullName(epmd, table);
            case Lookup.Epmd epmd -> shortName(epmd, table);
            case Lookup.Entry entry -> direct(entry(entry.node(), table));
            case Lookup.Connect connect -> connect(connect.node(), table);
            case Lookup.Forward forward -> forward(forward.node(), table);
        };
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

    /// Whether EPMD lookups between two addresses may get another port than the node's own. If not,
    /// the EPMD server answers its registered nodes itself, and no result is [ViaRelay].
    public boolean mayRedirect(InetAddress remote, InetAddress local, NameTable table) {
        return aliasedHost(local).isPresent() || seesOverrides(remote, table) || isRelayedAt(local);
    }

    /// {@return whether an EPMD client may look up full names}
    public boolean answersFullNames(InetAddress remote) {
        return host.isOwn().test(remote) || host.isMember().test(remote);
    }

    /// {@return the host without an epmd that an address of this host stands for}
    public Optional<String> aliasedHost(InetAddress local) {
        return host.aliases().apply(local);
    }

    /// {@return the names of the mesh host that an address of this host stands for; usually none}
    public List<String> meshHostsAt(InetAddress local) {
        return meshAddresses.isEmpty() ? List.of() : meshAddresses.getOrDefault(local, List.of());
    }

    /// {@return where the relay reaches a registered node of this host, for another peer's relay}
    public Optional<Target.Direct> placeHere(FullName node, NameTable table) {
        return locator.here(node, table);
    }

    /// Finds a node such as `x@localhost` that runs in the client's own network. The client dials
    /// it by its name, as ordinary nodes do, since it may listen only on loopback.
    public Optional<PublishedNode> onLoopbackOf(InetAddress client, FullName node) {
        return Optional.of(node)
                .filter(FullName::hasLoopbackHost)
                .flatMap(locator::registered)
                .filter(it ->
                        it.address()
                                .map(client.getHostAddress()::equals)
                                .orElseGet(() -> host.isOwn().test(client)));
    }

    private Resolution shortName(Lookup.Epmd request, NameTable table) {
        String name = request.name().value();
        InetAddress local = request.local();
        Optional<String> aliased = aliasedHost(local);
        if (aliased.isPresent()) {
            return FullName.read(name + "@" + aliased.get())
                    .flatMap(table::lookup)
                    .flatMap(entry -> withoutEpmd(entry, table))
                    .orElse(UNKNOWN);
        }
        if (request.registered().isPresent() && seesOverrides(request.remote(), table)) {
            Optional<Integer> port =
                    table.lookupHere(name).map(it -> table.overriddenHere().get(it.node()));
            if (port.isPresent()) {
                return new SameHost(request.registered().get().withPort(port.get()));
            }
        }
        if (!meshHostsAt(local).isEmpty()) {
            return onMeshHost(name, meshHostsAt(local), table)
                    .flatMap(it -> viaRelay(it, portInfo(it.entry()), table))
                    .orElse(UNKNOWN);
        }
        Optional<PortInfo> found =
                request.registered().isPresent() ? request.registered() : unregistered(name, table);
        if (found.isEmpty()) {
            return UNKNOWN;
        }
        PortInfo info = found.get();
        Optional<FullName> relayed =
                relayMode == RelayMode.ALL && info.port() > 0
                        ? names(table).here(name).map(NodeEntry::node).or(() -> withHostName(name))
                        : Optional.empty();
        return relayed.isPresent()
                ? new ViaRelay(
                        relayed.get(),
                        locator.askedAt(
                                name, new InetSocketAddress(local, info.port()), host.isOwn()),
                        info)
                : new SameHost(info);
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

    /// Resolves a node on a host without an epmd. The client will connect to that host's loopback
    /// alias, so the connection must go through the relay.
    private Optional<Resolution> withoutEpmd(NodeEntry entry, NameTable table) {
        return locator.of(entry, table)
                .map(place ->
                        new ViaRelay(entry.node(), place, PortInfo.ofErlangNode(entry.port())));
    }

    /// Resolves an EPMD lookup of a full name. A remote client gets an answer only if it may read
    /// the mesh, and then gets the node's own port instead of a relay port. It gets no answer for a
    /// node on `localhost`, which means a different host to that client.
    private Resolution fullName(Lookup.Epmd request, NameTable table) {
        boolean fromHere = host.isOwn().test(request.remote());
        if (!fromHere && !host.isMember().test(request.remote())) {
            return UNKNOWN;
        }
        FullName node = FullName.read(request.name().value()).orElse(null);
        if (node == null || (!fromHere && node.hasLoopbackHost())) {
            return UNKNOWN;
        }
        Optional<NodeEntry> entry = names(table).full(node);
        if (!fromHere) {
            return direct(entry.map(it -> table.forRemoteClient(it, request.local())));
        }
        if (!isRelayedAt(request.local())) {
            return direct(entry);
        }
        Optional<Match> target =
                meshHosts.contains(node.host())
                        ? onMeshHost(node.name(), List.of(node.host()), table)
                        : entry.filter(_ -> relayMode == RelayMode.ALL)
                                .map(it -> new Match(it.node(), it));
        if (target.isEmpty()) {
            return direct(entry);
        }
        // No fallback to the node's own port: such a connection would evade the cuts.
        PortInfo info =
                portInfo(target.get().entry()).withExtra(extra(request.local().getHostAddress()));
        return viaRelay(target.get(), info, table).orElse(UNKNOWN);
    }

    private Resolution connect(String node, NameTable table) {
        Optional<NodeEntry> entry = entry(node, table);
        return target(node, entry, table)
                .filter(it -> relayMode != RelayMode.OFF || meshHosts.contains(it.node().host()))
                .flatMap(it ->
                        mappedHere(it.entry()).or(() -> viaRelay(it, portInfo(it.entry()), table)))
                .orElseGet(() -> direct(entry.map(it -> inNetworkOfName(it, table))));
    }

    private NodeEntry inNetworkOfName(NodeEntry entry, NameTable table) {
        return table.isOwn(entry) ? entry : entry.at(resolvedHosts.addressOf(entry));
    }

    /// Resolves a mapping whose host part leads to this host, with loopback as a fallback, since
    /// the node may listen only there. Use this only for local nodes: remote clients must not reach
    /// loopback ports.
    private Optional<Resolution> mappedHere(NodeEntry entry) {
        return Addresses.parse(entry.address())
                .filter(_ -> entry.source() == NodeEntry.Source.MAPPING && !entry.hasExplicitHost())
                .filter(host.isOwn())
                .map(address -> TargetLocator.orLoopback(address, entry.port()))
                .map(place -> new ViaRelay(entry.node(), place, portInfo(entry)));
    }

    /// Resolves the target for the client of a forwarded port. `static-port` rules apply only to
    /// hosts with a peer. A rule may match any host part, so the client could otherwise make this
    /// peer connect to any address.
    private Resolution forward(String node, NameTable table) {
        Optional<NodeEntry> entry =
                entry(node, table)
                        .filter(it ->
                                it.source() != NodeEntry.Source.STATIC
                                        || table.peerOfHost(it.node().host()).isPresent());
        return target(node, entry, table)
                .flatMap(it -> viaRelay(it, portInfo(it.entry()), table))
                .orElseGet(() -> direct(entry));
    }

    private Optional<Match> target(String node, Optional<NodeEntry> entry, NameTable table) {
        return entry.map(it -> new Match(it.node(), it))
                .or(() ->
                        FullName.read(node)
                                .filter(it -> meshHosts.contains(it.host()))
                                .flatMap(it -> onMeshHost(it.name(), List.of(it.host()), table)));
    }

    private Optional<NodeEntry> entry(String node, NameTable table) {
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

    /// Finds a node whose host part is the mesh host: by its full name, or otherwise by its short
    /// name among the nodes whose host part could not be verified, as happens with TLS.
    ///
    /// @param hosts names of the mesh host, tried in order
    private Optional<Match> onMeshHost(String name, List<String> hosts, NameTable table) {
        NameLookup names = names(table);
        return hosts.stream()
                .flatMap(it -> FullName.read(name + "@" + it).stream())
                .flatMap(full -> names.full(full).map(entry -> new Match(full, entry)).stream())
                .findFirst()
                .or(() ->
                        FullName.read(name + "@" + hosts.getFirst())
                                .flatMap(full ->
                                        names.assumed(name).map(it -> new Match(full, it))));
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
    private boolean seesOverrides(InetAddress remote, NameTable table) {
        return !table.overriddenHere().isEmpty() && !host.isOwn().test(remote);
    }

    private boolean isRelayedAt(InetAddress local) {
        return relayMode == RelayMode.ALL || !meshHostsAt(local).isEmpty();
    }

    private Optional<Resolution> viaRelay(Match target, PortInfo info, NameTable table) {
        return locator.of(target.entry(), table)
                .map(place -> new ViaRelay(target.node(), place, info));
    }

    private static Resolution direct(Optional<NodeEntry> entry) {
        return entry.isPresent() ? new Direct(entry.get()) : UNKNOWN;
    }

    private NameLookup names(NameTable table) {
        return new NameLookup(table, host.entries());
    }

    private Optional<FullName> withHostName(String name) {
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
                extra(entry.address()));
    }

    private static Extra extra(String address) {
        return Extra.of(address.getBytes(StandardCharsets.UTF_8));
    }
}
