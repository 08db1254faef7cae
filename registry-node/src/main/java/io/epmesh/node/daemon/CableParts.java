package io.epmesh.node.daemon;

import io.epmesh.base.threads.Deadlines;
import io.epmesh.gossip.survey.Reach;
import io.epmesh.node.cables.ConfirmedRules;
import io.epmesh.node.cables.ConnectionSources;
import io.epmesh.node.cables.MeshRules;
import io.epmesh.node.cables.PeerRelay;
import io.epmesh.node.config.Configuration;
import io.epmesh.node.lookup.Resolver;
import io.epmesh.node.mesh.Replication;
import io.epmesh.relay.RelayLimits;
import java.util.function.Consumer;

/// The components of a peer that relay connections between nodes (cables) and apply the rules that
/// cut them.
record CableParts(
        ConnectionSources sources,
        PeerRelay relay,
        MeshRules rules,
        ConfirmedRules confirmedRules) {
    static CableParts of(
            Configuration configuration,
            RegistryParts registry,
            Resolver resolver,
            Consumer<Throwable> onBug,
            Deadlines deadlines) {
        Replication replication = registry.replication();
        ConnectionSources sources =
                new ConnectionSources(
                        registry.nodes()::all,
                        registry.waits()::needed,
                        configuration.relay().meshAddresses(),
                        replication::table);
        PeerRelay relay =
                new PeerRelay(
                        configuration,
                        registry.tunnelKey(),
                        resolver,
                        replication::table,
                        sources,
                        RelayLimits.of(deadlines));
        MeshRules rules =
                new MeshRules(
                        replication::table,
                        changes -> replication.running().write(changes),
                        replication.events()::add,
                        onBug);
        ConfirmedRules confirmedRules =
                new ConfirmedRules(
                        rules,
                        replication::table,
                        () -> replication.running().statuses(Reach.MESH),
                        deadlines);
        return new CableParts(sources, relay, rules, confirmedRules);
    }
}
