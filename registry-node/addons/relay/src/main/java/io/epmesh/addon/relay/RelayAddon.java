package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.RelayStatistics;
import io.epmesh.addon.relay.api.Rules;
import io.epmesh.addon.relay.proxy.RelayLimits;
import io.epmesh.api.config.Configuration;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.core.RegistryParts;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.core.mesh.Replication;
import io.epmesh.core.session.SessionHooks;
import io.epmesh.core.session.StoppingNodes;
import io.epmesh.gossip.RoundTrips;
import io.epmesh.gossip.status.Reach;
import io.netty.util.concurrent.Ticker;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;

/// The add-on that relays connections between nodes (cables), and applies the rules that cut them.
public final class RelayAddon {
    /// systemd and sysvinit create this file when a shutdown begins.
    private static final Path SHUTDOWN_MARKER = Path.of("/run/nologin");

    private final RegistryParts registry;
    private final ConnectionSources sources;
    private final PeerRelay relay;
    private final MeshRules meshRules;
    private final Rules rules;

    /// Builds the parts. No port is opened yet.
    public RelayAddon(RegistryParts registry, Resolver resolver, TunnelKey key) {
        this.registry = registry;
        Configuration configuration = registry.configuration();
        Replication replication = registry.replication();
        sources =
                new ConnectionSources(
                        registry.nodes()::all,
                        registry.waits()::needed,
                        configuration.relay().meshAddresses(),
                        replication::table);
        relay =
                new PeerRelay(
                        configuration,
                        key,
                        resolver,
                        replication::table,
                        sources,
                        RelayLimits.of(registry.deadlines()).following(this::roundTripTo));
        meshRules =
                new MeshRules(
                        replication::table,
                        changes -> replication.running().write(changes),
                        replication.events()::add,
                        registry.onBug());
        rules =
                new ConfirmedRules(
                        meshRules,
                        replication::table,
                        () -> replication.running().statuses(Reach.MESH),
                        () -> replication.running().roundTrips().slowest(),
                        registry.deadlines());
        registry.network().onNewKey(key::use);
        registry.network().onBound(relay::moveTo);
        replication.onPublished(meshRules::published);
    }

    /// The round trip to the peer whose tunnel port is at an address, even while that peer is down.
    private RoundTrip roundTripTo(InetAddress tunnel) {
        RoundTrips measured = registry.replication().running().roundTrips();
        return registry.replication().table().descriptions().entrySet().stream()
                .filter(it ->
                        Addresses.parse(it.getValue().gossipHost()).equals(Optional.of(tunnel)))
                .map(it -> measured.to(it.getKey()))
                .max(Comparator.naturalOrder())
                .orElse(RoundTrip.FAST);
    }

    public PeerRelay cables() {
        return relay;
    }

    public Rules rules() {
        return rules;
    }

    public RelayStatistics statistics() {
        return meshRules;
    }

    public SessionHooks sessions() {
        return new RelaySessions(relay, rules);
    }

    /// Opens the tunnel port, if the relay is on, and adds it to the peer's description.
    public void start() throws IOException {
        relay.start();
        meshRules.attach(relay.control());
        relay.address()
                .ifPresent(tunnel ->
                        registry.nodes()
                                .describe(
                                        it -> it.toBuilder().relayPort(tunnel.getPort()).build()));
    }

    /// Waits, for a few seconds at most, until the nodes that shut down together with this peer
    /// have closed their resumable connections. Must not be called on an event loop.
    public void drain(StoppingNodes nodes) {
        if (Files.exists(SHUTDOWN_MARKER)) {
            nodes.announceShutdown();
        }
        try {
            new ShutdownDrain(
                            nodes,
                            relay.control()::cables,
                            relay::endStreamsOf,
                            registry.deadlines(),
                            Ticker.systemTicker())
                    .await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Resets all cables, and makes no new ones.
    public void disconnect() {
        relay.close();
    }

    public void close() {
        sources.close();
        meshRules.close();
    }
}
