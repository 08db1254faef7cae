package io.epmesh.daemon;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.base.network.Addresses;
import io.epmesh.core.Core;
import io.epmesh.core.network.PeerNetwork;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.Optional;

/// The lines that a peer logs when it is up.
final class StartMessages {
    private StartMessages() {}

    static void log(Logger log, Core core, Daemon.Ports ports, Optional<InetSocketAddress> relay) {
        ports.http()
                .ifPresent(
                        it -> log.log(Level.INFO, "the dashboard is at " + Addresses.httpUrl(it)));
        Configuration.Gossip gossip = core.configuration.gossip();
        if (gossip.key().isEmpty() && !gossip.insecure()) {
            log.log(Level.INFO, Configuration.WITHOUT_KEY);
        }
        log.log(
                Level.INFO,
                "epmesh {0} is up: epmd port {1}, gossip {2}, http {3}, relay {4}, peer {5}",
                SoftwareVersion.text(),
                Integer.toString(ports.epmd()),
                PeerNetwork.gossipSummary(core.configuration),
                ports.http().map(Addresses::text).orElse("off"),
                relay.map(Addresses::text).orElse("off"),
                core.registry.replication().identity().peer());
    }
}
