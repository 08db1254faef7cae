package io.epmesh.addon.http;

import io.epmesh.addon.relay.api.Rules;
import io.epmesh.api.config.Configuration;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.core.Core;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.Optional;

/// The servers for the keys `http` and `metrics`; empty if turned off. Each has its own thread and
/// limits, so remote monitoring cannot starve local clients.
public record HttpPorts(Optional<HttpInterface> http, Optional<HttpInterface> metrics)
        implements AutoCloseable {
    /// Starts the servers that are not off.
    ///
    /// @throws IOException if an address cannot be bound; neither runs then
    public static HttpPorts start(Core core, Rules rules, Monitoring monitoring)
            throws IOException {
        Configuration configuration = core.configuration;
        Optional<HttpInterface> http = Optional.empty();
        if (configuration.http().isPresent()) {
            InetSocketAddress address = configuration.http().get();
            var local = AccessPolicy.Local.of(address.getAddress(), core.operator);
            AccessPolicy policy =
                    address.getAddress().isLoopbackAddress()
                            ? local
                            : new AccessPolicy.Published(
                                    local,
                                    core.registry.nodes()::hosts,
                                    it ->
                                            core.lookups.access().isMeshReader(it)
                                                    || OwnAddresses.contains(it));
            http = Optional.of(new HttpInterface(address, core.mesh, rules, policy, monitoring));
        }
        if (configuration.metrics().isEmpty()) {
            return new HttpPorts(http, Optional.empty());
        }
        try {
            HttpInterface metrics =
                    new HttpInterface(
                            configuration.metrics().get(),
                            core.mesh,
                            rules,
                            new AccessPolicy.Monitoring(),
                            monitoring);
            System.getLogger(HttpPorts.class.getName())
                    .log(Level.INFO, "metrics are on port " + metrics.address().getPort());
            return new HttpPorts(http, Optional.of(metrics));
        } catch (IOException e) {
            http.ifPresent(HttpInterface::close);
            throw e;
        }
    }

    /// {@return where the server of `http` listens; empty if it is off}
    public Optional<InetSocketAddress> address() {
        return http.map(HttpInterface::address);
    }

    @Override
    public void close() {
        metrics.ifPresent(HttpInterface::close);
        http.ifPresent(HttpInterface::close);
    }
}
