package io.epmesh.addon.relay;

import static io.epmesh.core.lookup.Resolver.portInfo;

import io.epmesh.addon.relay.Route.ViaRelay;
import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.RelayMode;
import io.epmesh.base.network.Addresses;
import io.epmesh.core.lookup.Lookup;
import io.epmesh.core.lookup.Resolution;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.core.lookup.ThisHost;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.table.NameLookup;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Decides which lookups lead through the relay, and leaves the others to the [Resolver]. It
/// changes nothing, so callers open the listeners. Thread-safe.
///
/// The mesh host is a host part that nodes on all hosts share (`mesh-host`). An alias is a loopback
/// address that stands for a remote host without an epmd.
final class RelayResolver {
    private final Resolver core;
    private final ThisHost host;
    private final RelayMode relayMode;
    private final List<String> meshHosts;
    private final Map<InetAddress, List<String>> meshAddresses;
    private final TargetLocator locator;

    /// @param node the name that the client uses, which may differ from the entry's assumed one
    private record Match(FullName node, NodeEntry entry) {}

    RelayResolver(Resolver core, Configuration.Relay relay) {
        this.core = core;
        this.host = core.host();
        this.relayMode = relay.mode();
        this.meshHosts = relay.meshHosts();
        this.meshAddresses = relay.meshAddresses();
        this.locator =
                new TargetLocator(host.nodes(), meshAddresses.keySet(), core.resolvedHosts());
    }

    /// Whether EPMD lookups at an address may lead through the relay.
    boolean mayRelay(InetAddress local) {
        return aliasedHost(local).isPresent() || isRelayedAt(local);
    }

    Route resolve(Lookup request, NameTable table) {
        return request.name().isFull() ? fullName(request, table) : shortName(request, table);
    }

    private Route shortName(Lookup request, NameTable table) {
        String name = request.name().value();
        InetAddress local = request.local();
        Optional<String> aliased = aliasedHost(local);
        if (aliased.isPresent()) {
            return FullName.read(name + "@" + aliased.get())
                    .flatMap(table::lookup)
                    .flatMap(entry -> withoutEpmd(entry, table))
                    .orElse(Route.UNKNOWN);
        }
        boolean isOverridden = core.override(request, table).isPresent();
        if (!isOverridden && !meshHostsAt(local).isEmpty()) {
            return onMeshHost(name, meshHostsAt(local), table)
                    .flatMap(it -> viaRelay(it, portInfo(it.entry()), table))
                    .orElse(Route.UNKNOWN);
        }
        Resolution plain = core.resolve(request, table);
        if (isOverridden
                || relayMode != RelayMode.ALL
                || !(plain instanceof Resolution.SameHost(PortInfo info))
                || info.port() == 0) {
            return new Route.Plain(plain);
        }
        Target place =
                locator.askedAt(name, new InetSocketAddress(local, info.port()), host.isOwn());
        return core.names(table)
                .here(name)
                .map(NodeEntry::node)
                .or(() -> core.withHostName(name))
                .<Route>map(node -> new ViaRelay(node, place, info))
                .orElseGet(() -> new Route.Plain(plain));
    }

    /// A client on another host gets the node's own port.
    private Route fullName(Lookup request, NameTable table) {
        Optional<Match> target =
                FullName.read(request.name().value())
                        .filter(_ ->
                                isRelayedAt(request.local()) && host.isOwn().test(request.remote()))
                        .flatMap(node ->
                                meshHosts.contains(node.host())
                                        ? onMeshHost(node.name(), List.of(node.host()), table)
                                        : core.names(table)
                                                .full(node)
                                                .filter(_ -> relayMode == RelayMode.ALL)
                                                .map(it -> new Match(it.node(), it)));
        if (target.isEmpty()) {
            return new Route.Plain(core.resolve(request, table));
        }
        // No fallback to the node's own port: such a connection would evade the cuts.
        NodeEntry entry = target.get().entry().at(request.local().getHostAddress());
        return viaRelay(target.get(), portInfo(entry), table).orElse(Route.UNKNOWN);
    }

    /// {@return the host without an epmd that an address of this host stands for}
    Optional<String> aliasedHost(InetAddress local) {
        return host.aliases().apply(local);
    }

    /// {@return the names of the mesh host that an address of this host stands for; usually none}
    List<String> meshHostsAt(InetAddress local) {
        return meshAddresses.isEmpty() ? List.of() : meshAddresses.getOrDefault(local, List.of());
    }

    /// {@return where the relay reaches a registered node of this host, for another peer's relay}
    Optional<Target.Direct> placeHere(FullName node, NameTable table) {
        return locator.here(node, table);
    }

    /// Finds a node such as `x@localhost` that runs in the client's own network. The client dials
    /// it by its name, as ordinary nodes do, since it may listen only on loopback.
    Optional<PublishedNode> onLoopbackOf(InetAddress client, FullName node) {
        return Optional.of(node)
                .filter(FullName::hasLoopbackHost)
                .flatMap(locator::registered)
                .filter(it ->
                        it.address()
                                .map(client.getHostAddress()::equals)
                                .orElseGet(() -> host.isOwn().test(client)));
    }

    /// Resolves a node on a host without an epmd. The client will connect to that host's loopback
    /// alias, so the connection must go through the relay.
    private Optional<Route> withoutEpmd(NodeEntry entry, NameTable table) {
        return locator.of(entry, table)
                .map(place ->
                        new ViaRelay(entry.node(), place, PortInfo.ofErlangNode(entry.port())));
    }

    /// Finds where a node of this host that runs `epmesh_epmd` connects.
    ///
    /// @param node a full name, or a short name of this host
    Route connect(String node, NameTable table) {
        Optional<NodeEntry> entry = core.entry(node, table);
        return target(node, entry, table)
                .filter(it -> relayMode != RelayMode.OFF || meshHosts.contains(it.node().host()))
                .flatMap(it ->
                        mappedHere(it.entry()).or(() -> viaRelay(it, portInfo(it.entry()), table)))
                .orElseGet(() -> direct(entry.map(it -> inNetworkOfName(it, table))));
    }

    private NodeEntry inNetworkOfName(NodeEntry entry, NameTable table) {
        return table.isOwn(entry) ? entry : entry.at(core.resolvedHosts().addressOf(entry));
    }

    /// Resolves a mapping whose host part leads to this host, with loopback as a fallback, since
    /// the node may listen only there. Use this only for local nodes: remote clients must not reach
    /// loopback ports.
    private Optional<Route> mappedHere(NodeEntry entry) {
        return Addresses.parse(entry.address())
                .filter(_ -> entry.source() == NodeEntry.Source.MAPPING && !entry.hasExplicitHost())
                .filter(host.isOwn())
                .map(address -> TargetLocator.orLoopback(address, entry.port()))
                .map(place -> new ViaRelay(entry.node(), place, portInfo(entry)));
    }

    /// Resolves the target for the client of a forwarded port, even with the relay off. The result
    /// is plain if the node is known, but the relay cannot reach it.
    ///
    /// `static-port` rules apply only to hosts with a peer. A rule may match any host part, so the
    /// client could otherwise make this peer connect to any address.
    Route forward(String node, NameTable table) {
        Optional<NodeEntry> entry =
                core.entry(node, table)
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

    /// Finds a node whose host part is the mesh host: by its full name, or otherwise by its short
    /// name among the nodes whose host part could not be verified, as happens with TLS.
    ///
    /// @param hosts names of the mesh host, tried in order
    private Optional<Match> onMeshHost(String name, List<String> hosts, NameTable table) {
        NameLookup names = core.names(table);
        return hosts.stream()
                .flatMap(it -> FullName.read(name + "@" + it).stream())
                .flatMap(full -> names.full(full).map(entry -> new Match(full, entry)).stream())
                .findFirst()
                .or(() ->
                        FullName.read(name + "@" + hosts.getFirst())
                                .flatMap(full ->
                                        names.assumed(name).map(it -> new Match(full, it))));
    }

    private boolean isRelayedAt(InetAddress local) {
        return relayMode == RelayMode.ALL || !meshHostsAt(local).isEmpty();
    }

    private Optional<Route> viaRelay(Match target, PortInfo info, NameTable table) {
        return locator.of(target.entry(), table)
                .map(place -> new ViaRelay(target.node(), place, info));
    }

    private static Route direct(Optional<NodeEntry> entry) {
        return new Route.Plain(Resolver.direct(entry));
    }
}
