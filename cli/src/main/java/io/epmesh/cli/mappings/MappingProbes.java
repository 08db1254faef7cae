package io.epmesh.cli.mappings;

import io.epmesh.cli.doctor.inspection.EpmdResolution;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.node.mesh.SystemResolver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/// Asks the system's resolver, and the epmd of a mapped host.
///
/// @param timeout for each of them
record MappingProbes(Duration timeout) implements EpmdResolution.Probes {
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
}
