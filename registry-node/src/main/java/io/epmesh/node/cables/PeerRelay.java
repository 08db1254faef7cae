package io.epmesh.node.cables;

import io.epmesh.node.config.Configuration;
import io.epmesh.node.kernel.OwnAddresses;
import io.epmesh.node.local.LocalNode;
import io.epmesh.node.naming.FullName;
import io.epmesh.node.naming.NameLookup;
import io.epmesh.relay.OpenResult;
import io.epmesh.relay.Relay;
import io.epmesh.relay.RelayLimits;
import io.epmesh.relay.Route;
import io.epmesh.relay.SourceFinder;
import io.epmesh.relay.TunnelSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/// The relay of a peer, with its tunnel port, routes and cables. Thread-safe.
public final class PeerRelay implements AutoCloseable {
    private final Relay relay;
    private final RelayRoutes routes;
    private final CableControl control;

    private PeerRelay(Relay relay, RelayRoutes routes, CableControl control) {
        this.relay = relay;
        this.routes = routes;
        this.control = control;
    }

    /// Starts the relay.
    ///
    /// @param configuration with the relay on
    /// @param key of the mesh
    /// @param lookup finds nodes of the mesh
    /// @param nodes finds this host's registered nodes by short name
    /// @param sources finds the node that opened a connection
    /// @return the relay; its tunnel port listens
    /// @throws IOException if it cannot listen on the port; says why in one sentence
    public static PeerRelay start(
            Configuration configuration,
            TunnelKey key,
            NameLookup lookup,
            Function<String, Optional<LocalNode>> nodes,
            SourceFinder sources)
            throws IOException {
        TargetLocator places = new TargetLocator(lookup.table(), nodes, loopbacks(configuration));
        Configuration.Gossip gossip = configuration.gossip();
        TunnelSettings tunnel =
                new TunnelSettings(
                        new InetSocketAddress(
                                OwnAddresses.contains(gossip.address())
                                        ? gossip.address()
                                        : OwnAddresses.loopback(),
                                configuration.relay().port()),
                        key,
                        target -> FullName.read(target).flatMap(places::here));
        Relay relay = Relay.start(Optional.of(tunnel), RelayLimits.DEFAULTS, sources);
        System.getLogger(PeerRelay.class.getName())
                .log(
                        System.Logger.Level.INFO,
                        "the relay is on: connections through it end when this peer stops");
        String host = configuration.host().names().getFirst();
        RelayRoutes routes = new RelayRoutes(relay, places, lookup, configuration.relay(), host);
        return new PeerRelay(relay, routes, new RelayCables(relay, lookup.table()));
    }

    /// Loopback first: it works without a network, and some nodes listen only there.
    private static List<InetAddress> loopbacks(Configuration configuration) {
        Set<InetAddress> own = new LinkedHashSet<>();
        own.add(InetAddress.ofLiteral("127.0.0.1"));
        own.addAll(configuration.relay().meshAddresses().keySet());
        own.add(InetAddress.ofLiteral("::1"));
        return List.copyOf(own);
    }

    /// {@return the port of the tunnel, 1..65535}
    public int port() {
        return address().getPort();
    }

    /// {@return where the tunnel listens}
    public InetSocketAddress address() {
        return relay.tunnelAddress().orElseThrow();
    }

    /// Listens for other relays at this host's new address. Cables stay open.
    ///
    /// @throws IOException if it cannot, and says why in one sentence; the old address stays
    public void moveTo(InetAddress address) throws IOException {
        relay.moveTunnel(address);
    }

    /// Opens a listener, as [Relay#open].
    public CompletionStage<OpenResult> open(Route route) {
        return relay.open(route);
    }

    /// {@return the routes through this relay}
    public RelayRoutes routes() {
        return routes;
    }

    /// {@return access to its cables and those of the mesh}
    public CableControl control() {
        return control;
    }

    /// Resets all cables.
    @Override
    public void close() {
        relay.close();
    }
}
