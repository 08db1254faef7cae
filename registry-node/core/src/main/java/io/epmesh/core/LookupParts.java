package io.epmesh.core;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.HostAliases;
import io.epmesh.core.local.AccessRules;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.local.PeerAddresses;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.core.lookup.ThisHost;

/// The components of a peer that check which clients may look up nodes, and that resolve those
/// lookups.
public record LookupParts(
        PeerAddresses peers, AccessRules access, HostAliases aliases, Resolver resolver) {
    public static LookupParts of(RegistryParts registry) {
        Configuration configuration = registry.configuration();
        LocalNodes nodes = registry.nodes();
        PeerAddresses peers = new PeerAddresses(registry.replication()::table);
        AccessRules access =
                new AccessRules(
                        configuration.epmd(),
                        peers::contains,
                        it -> registry.replication().table().mappedAddresses().contains(it),
                        System::nanoTime);
        HostAliases aliases = new HostAliases();
        Resolver resolver =
                new Resolver(
                        () -> nodes.hosts().getFirst(),
                        configuration.staticPorts(),
                        configuration.relay().meshHosts(),
                        ThisHost.of(
                                nodes,
                                aliases,
                                it ->
                                        (peers.contains(it) || access.mayRegister(it))
                                                && access.mayReadMesh(it)));
        return new LookupParts(peers, access, aliases, resolver);
    }
}
