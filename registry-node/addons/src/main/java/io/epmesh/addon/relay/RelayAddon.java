package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.RelayStatistics;
import io.epmesh.addon.relay.api.Rules;
import io.epmesh.addon.relay.proxy.RelayLimits;
import io.epmesh.api.config.Configuration;
import io.epmesh.core.RegistryParts;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.core.mesh.Replication;
import io.epmesh.core.session.SessionHooks;
import io.epmesh.core.session.StoppingNodes;
import io.epmesh.gossip.status.Reach;
import io.netty.util.concurrent.Ticker;
import java.io.IOException;

/// The add-on that relays connections between nodes (cables), and applies the rules that cut them.
public final class RelayAddon {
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
                        RelayLimits.of(registry.deadlines()));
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
                        registry.deadlines());
        registry.network().onNewKey(key::use);
        registry.network().onBound(relay::moveTo);
        replication.onPublished(meshRules::published);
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
                                .describe(it ->
                                        it.toBuilder()
                                                .relayPort(tunnel.getPort())
                                                .combinesRules(true)
                                                .limitsBandwidth(true)
                                                .build()));
    }

    /// Waits, for a few seconds at most, until the nodes that shut down together with this peer
    /// have closed their resumable connections. Must not be called on an event loop.
    public void drain(StoppingNodes nodes) {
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
