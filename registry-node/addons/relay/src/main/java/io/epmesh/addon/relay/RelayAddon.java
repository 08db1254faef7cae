package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.RelayStatistics;
import io.epmesh.addon.relay.api.Rules;
import io.epmesh.addon.relay.proxy.RelayLimits;
import io.epmesh.api.config.Configuration;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.core.LookupParts;
import io.epmesh.core.RegistryParts;
import io.epmesh.core.RelayHooks;
import io.epmesh.core.epmd.EpmdDirectory;
import io.epmesh.core.local.PeerAddresses;
import io.epmesh.core.mesh.Replication;
import io.epmesh.core.session.SessionHooks;
import io.epmesh.core.session.StoppingNodes;
import io.epmesh.epmd.EpmdServer;
import io.epmesh.epmd.requests.Directory;
import io.epmesh.gossip.RoundTrips;
import io.epmesh.gossip.status.Reach;
import io.epmesh.gossip.transport.MeshKey;
import io.netty.util.concurrent.Ticker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;

/// The add-on that relays connections between nodes (cables), and applies the rules that cut them.
public final class RelayAddon implements RelayHooks {
    /// systemd and sysvinit create this file when a shutdown begins.
    private static final Path SHUTDOWN_MARKER = Path.of("/run/nologin");

    private final RegistryParts registry;
    private final PeerAddresses peers;
    private final ConnectionSources sources;
    private final PeerRelay relay;
    private final MeshRules meshRules;
    private final Rules rules;

    /// Builds the parts. No port is opened yet.
    public RelayAddon(RegistryParts registry, LookupParts lookups, Optional<MeshKey> meshKey)
            throws IOException {
        TrunkKey key = TrunkKey.of(meshKey);
        this.peers = lookups.peers();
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
                        lookups.resolver(),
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

    /// The round trip to the peer whose trunk port is at an address, even while that peer is down.
    private RoundTrip roundTripTo(InetAddress trunk) {
        RoundTrips measured = registry.replication().running().roundTrips();
        return registry.replication().table().descriptions().entrySet().stream()
                .filter(it ->
                        Addresses.parse(it.getValue().gossipHost()).equals(Optional.of(trunk)))
                .map(it -> measured.to(it.getKey()))
                .max(Comparator.naturalOrder())
                .orElse(RoundTrip.FAST);
    }

    @Override
    public Directory directory(EpmdDirectory plain) {
        UnmappedNodes unmapped =
                new UnmappedNodes(
                        registry.deadlines().of(UnmappedNodes.EPMD_TIMEOUT),
                        it -> peers.contains(it) || OwnAddresses.contains(it),
                        registry.configuration().epmd()::mayProbe,
                        registry.handshake()::ask);
        return new RelayDirectory(plain, relay.resolver(), relay, unmapped);
    }

    @Override
    public void attach(EpmdServer epmd) {
        relay.attach(name -> epmd.connectionOf(name).join());
    }

    @Override
    public Optional<InetSocketAddress> address() {
        return relay.address();
    }

    @Override
    public void resetCablesOf(Set<InetAddress> hosts) {
        relay.resetTrunks(hosts);
    }

    public Rules rules() {
        return rules;
    }

    public RelayStatistics statistics() {
        return meshRules;
    }

    @Override
    public SessionHooks sessions() {
        return new RelaySessions(relay, rules);
    }

    @Override
    public void start() throws IOException {
        relay.start();
        meshRules.attach(relay.control());
        relay.address()
                .ifPresent(trunk ->
                        registry.nodes()
                                .describe(it -> it.toBuilder().relayPort(trunk.getPort()).build()));
    }

    @Override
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

    @Override
    public void disconnect() {
        relay.close();
    }

    @Override
    public void close() {
        sources.close();
        meshRules.close();
    }
}
