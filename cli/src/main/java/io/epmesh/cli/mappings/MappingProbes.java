package io.epmesh.cli.mappings;

import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import io.epmesh.node.hosts.MappedHosts;
import io.epmesh.node.mesh.SystemResolver;
import io.epmesh.node.session.MeshClient;
import io.epmesh.node.session.MeshClientException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Asks the system's resolver, the peer, and the epmd of a mapped host.
///
/// @param epmdPort the EPMD port, which is the same on all hosts
/// @param timeout for the resolver, and for the epmd
record MappingProbes(MeshClient client, int epmdPort, Duration timeout)
        implements MappingReach.Surroundings {
    /// The usual timeout.
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Override
    public List<InetAddress> resolve(String host) {
        return SystemResolver.within(timeout, SystemResolver::resolve)
                .apply(host)
                .map(InetAddress::ofLiteral)
                .stream()
                .toList();
    }

    @Override
    public EpmdResult.OfLookup port(InetSocketAddress epmd, String name) {
        return new EpmdClient(epmd, timeout).lookup(new NodeName(name));
    }

    @Override
    public List<NodeEntry> mappedOn(String host) throws MeshClientException {
        client.extendDeadline();
        return client.names(Scope.MESH, Optional.of("*@" + host)).stream()
                .filter(it -> it.source() == NodeEntry.Source.MAPPING)
                .toList();
    }

    @Override
    public boolean hasEpmd(List<NodeEntry> nodes) {
        return !nodes.isEmpty() && MappedHosts.hasEpmd(nodes, epmdPort, timeout);
    }
}
