package io.epmesh.node.cables;

import io.epmesh.node.config.Configuration;
import io.epmesh.node.config.MeshHost;
import io.epmesh.node.config.RelayMode;
import io.epmesh.node.naming.FullName;
import io.epmesh.node.naming.NameLookup;
import io.epmesh.node.naming.NameTable;
import io.epmesh.node.naming.NodeEntry;
import io.epmesh.relay.OpenResult;
import io.epmesh.relay.Place;
import io.epmesh.relay.PortRange;
import io.epmesh.relay.Relay;
import io.epmesh.relay.Route;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/// Decides which lookups lead through cables, and opens the listeners for them. Thread-safe.
public final class RelayRoutes {
    private static final Logger LOG = System.getLogger(RelayRoutes.class.getName());
    private static final long LINE_NANOS = 1_000_000_000;

    private final Relay relay;
    private final TargetLocator places;
    private final NameLookup lookup;
    private final RelayMode mode;
    private final List<String> meshHosts;
    private final Map<InetAddress, List<String>> meshAddresses;
    private final String unknown;
    private final PortRange cablePorts;
    private final AtomicLong nextLine = new AtomicLong(System.nanoTime());

    /// @param host canonical name of this host
    RelayRoutes(
            Relay relay,
            TargetLocator places,
            NameLookup lookup,
            Configuration.Relay configuration,
            String host) {
        this.relay = relay;
        this.places = places;
        this.lookup = lookup;
        this.mode = configuration.mode();
        this.meshHosts = configuration.meshHost().map(MeshHost::names).orElse(List.of());
        this.meshAddresses = configuration.meshAddresses();
        this.unknown = "unknown@" + host;
        this.cablePorts = configuration.cablePorts();
    }

    /// {@return which lookups lead through cables, besides those of the mesh host}
    public RelayMode mode() {
        return mode;
    }

    /// {@return the names of the mesh host that an address of this host stands for; usually none}
    public List<String> meshNames(InetAddress local) {
        return meshAddresses.getOrDefault(local, List.of());
    }

    /// {@return whether a host part is one of the mesh host's}
    public boolean isMeshHost(String host) {
        return meshHosts.contains(host);
    }

    /// Finds a node of the mesh host: the winner of its full name, or else a node whose host part
    /// is only assumed, as with TLS.
    ///
    /// @param hosts names of the mesh host; the first one that has such a node counts
    /// @return its full name there, and its entry
    public Optional<Target> ofMesh(String name, List<String> hosts) {
        return hosts.stream()
                .flatMap(host -> fullName(name, host).stream())
                .flatMap(full -> lookup.full(full).map(entry -> new Target(full, entry)).stream())
                .findFirst()
                .or(() -> assumed(name, hosts));
    }

    private Optional<Target> assumed(String name, List<String> hosts) {
        return hosts.stream()
                .findFirst()
                .flatMap(host -> fullName(name, host))
                .flatMap(full -> lookup.assumed(name).map(entry -> new Target(full, entry)));
    }

    private static Optional<FullName> fullName(String name, String host) {
        return FullName.read(name + "@" + host);
    }

    /// A node that is looked up.
    ///
    /// @param node full name that the asking node uses
    /// @param entry where it is
    public record Target(FullName node, NodeEntry entry) {}

    /// Opens a listener that leads to a node.
    ///
    /// @param source full name of the asking node, if known
    /// @return its port; empty: the node cannot be reached, or no listener could be opened, which
    ///   is logged
    public CompletionStage<OptionalInt> open(
            Target target, InetAddress listenOn, Optional<String> source) {
        return places.of(target.entry())
                .map(place -> open(target.node(), place, listenOn, source))
                .orElseGet(() -> CompletableFuture.completedFuture(OptionalInt.empty()));
    }

    /// Opens a listener that leads to a node.
    ///
    /// @param source full name of the asking node, if known
    /// @return its port; empty: none can be opened, which is logged
    public CompletionStage<OptionalInt> open(
            FullName target, Place place, InetAddress listenOn, Optional<String> source) {
        PortRange ports = listenOn.isLoopbackAddress() ? PortRange.ANY : cablePorts;
        return relay.open(new Route(listenOn, target.toString(), place, source, unknown, ports))
                .thenApply(result ->
                        switch (result) {
                            case OpenResult.Opened(int port) -> OptionalInt.of(port);
                            case OpenResult.Refused(String reason) -> {
                                refused(target, reason);
                                yield OptionalInt.empty();
                            }
                        });
    }

    private void refused(FullName target, String reason) {
        long now = System.nanoTime();
        long next = nextLine.get();
        if (now - next >= 0 && nextLine.compareAndSet(next, now + LINE_NANOS)) {
            LOG.log(
                    Level.WARNING,
                    "relay: nodes cannot find {0}, because no port could be opened for it: {1}",
                    target,
                    reason);
        }
    }

    /// Finds where a client of the mesh session should connect to reach a node.
    ///
    /// @param client full name of the client; empty: the handshake will tell it
    /// @param node name of the node that it wants to reach
    /// @param found the entry of that name, if there is one
    /// @param loopback address of this host at which it can connect
    /// @return the endpoint; empty: there is no such node, or it cannot be reached now
    public CompletionStage<Optional<Endpoint>> between(
            Optional<String> client, String node, Optional<NodeEntry> found, InetAddress loopback) {
        Optional<Target> target =
                found.map(entry -> new Target(entry.node(), entry)).or(() -> ofMesh(node));
        Optional<Place> place =
                target.filter(it -> isLed(it.node())).flatMap(it -> places.of(it.entry()));
        if (place.isEmpty()) {
            return CompletableFuture.completedFuture(found.flatMap(RelayRoutes::direct));
        }
        return open(target.orElseThrow().node(), place.get(), loopback, client)
                .thenApply(port ->
                        port.isPresent()
                                ? Optional.of(
                                        new Endpoint(loopback.getHostAddress(), port.getAsInt()))
                                : Optional.empty());
    }

    /// Finds where to connect without a cable.
    ///
    /// @return empty: it takes no connections
    public static Optional<Endpoint> direct(NodeEntry entry) {
        return entry.port() == 0
                ? Optional.empty()
                : Optional.of(new Endpoint(entry.address(), entry.port()));
    }

    private Optional<Target> ofMesh(String node) {
        int at = node.indexOf('@');
        String host = node.substring(at + 1);
        return at > 0 && isMeshHost(host)
                ? ofMesh(node.substring(0, at), List.of(host))
                : Optional.empty();
    }

    private boolean isLed(FullName node) {
        return mode != RelayMode.OFF || isMeshHost(node.host());
    }

    /// {@return the nodes of the mesh host without the losers of conflicts, sorted by name}
    public List<NodeEntry> meshNodes(List<String> hosts) {
        NameTable now = lookup.table().get();
        return hosts.stream().sorted().flatMap(now::winnersOf).toList();
    }
}
