package io.epmesh.core.epmd;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.NodePorts;
import io.epmesh.api.config.PortConflict;
import io.epmesh.base.threads.PacedTask;
import io.epmesh.epmd.protocol.Registration;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;

/// Logs one warning when a node's distribution port or port range first conflicts with this peer's
/// ports. Thread-safe.
final class PortWarning {
    private static final System.Logger LOG = System.getLogger(PortWarning.class.getName());

    /// A conflict check scans all processes, so only a node whose port is within this distance of
    /// the gossip port triggers one.
    private static final int NEARBY_PORTS = 500;

    private final Configuration configuration;
    private final PacedTask checks;
    private volatile Optional<PortConflict> byPort = Optional.empty();
    private volatile boolean isLogged;

    PortWarning(Configuration configuration, ScheduledExecutorService scheduler) {
        this.configuration = configuration;
        this.checks = new PacedTask(scheduler, this::check);
    }

    void appeared(Registration node) {
        int port = node.info().port();
        if (isLogged
                || Math.abs(port - configuration.gossip().port()) > NEARBY_PORTS
                || !node.source().isLoopbackAddress()) {
            return;
        }
        PortConflict.ofPort(configuration, node.name().value(), port)
                .ifPresent(it -> byPort = Optional.of(it));
        try {
            checks.request();
        } catch (RejectedExecutionException e) {
            // the peer is stopping, which frees its ports
        }
    }

    private void check() {
        long start = System.nanoTime();
        Optional<PortConflict> conflict =
                PortConflict.ofRanges(configuration, NodePorts.read()).stream()
                        .findFirst()
                        .or(() -> byPort);
        if (conflict.isPresent() && !isLogged) {
            isLogged = true;
            LOG.log(
                    Level.WARNING,
                    "port-base: {0}: {1}",
                    conflict.get().text(),
                    conflict.get().advice());
        }
        checks.workedSince(start);
    }
}
