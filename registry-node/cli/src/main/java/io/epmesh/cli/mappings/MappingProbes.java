package io.epmesh.cli.mappings;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.PortProbe;
import io.epmesh.base.system.SystemResolver;
import io.epmesh.doctor.inspection.EpmdResolution;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Asks the system's resolver and the epmd of a mapped host, and dials a mapped port.
///
/// @param timeout the timeout for each host resolution and each EPMD lookup
record MappingProbes(Duration timeout) implements EpmdResolution.Probes {
    /// The default timeout for one probe.
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    /// Whether a connection to the port is refused within [#TIMEOUT]. A timeout does not count as a
    /// refusal.
    static boolean refuses(String address, int port) {
        Optional<InetAddress> host = Addresses.parseRemote(address);
        if (host.isEmpty()) {
            return false;
        }
        try {
            PortProbe.check(new InetSocketAddress(host.get(), port), TIMEOUT);
            return false;
        } catch (ConnectException refused) {
            return true;
        } catch (IOException unreachable) {
            return false; // other hosts may reach the port, and doctor reports this
        }
    }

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
