package io.epmesh.addon.http;

import io.epmesh.addon.dns.PeerDns;
import io.epmesh.addon.http.metrics.PeerMetrics;
import io.epmesh.addon.relay.api.RelayStatistics;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.core.Core;
import io.epmesh.epmd.EpmdServer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/// Provides the readiness check and metrics for the HTTP interface. The check connects to the
/// peer's own EPMD port, as a node would. Thread-safe.
public final class PeerMonitoring implements Monitoring {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final int epmdPort;
    private final Duration timeout;
    private final PeerMetrics metrics;
    private final Optional<String> dns;
    private final String meshName;

    /// Callers share the check that is under way, so they cannot use up the port's connections.
    private final AtomicReference<CompletableFuture<Boolean>> check =
            new AtomicReference<>(CompletableFuture.completedFuture(false));

    public PeerMonitoring(Core core, EpmdServer epmd, PeerDns dns, RelayStatistics relay) {
        this.epmdPort = epmd.port();
        // The port waits for the reply delay before it reads a connection.
        this.timeout =
                core.registry.deadlines().of(TIMEOUT).plus(core.configuration.epmd().replyDelay());
        this.dns = dns.address().map(Addresses::text);
        this.meshName = core.configuration.gossip().meshName();
        this.metrics =
                new PeerMetrics(
                        meshName,
                        core.mesh,
                        relay,
                        epmd::statistics,
                        () -> core.registry.replication().running().statistics(),
                        core.registry.network()::current,
                        core.sessions::open,
                        dns::statistics);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the caller whose future was stored runs the check
    public CompletionStage<Boolean> isReady() {
        CompletableFuture<Boolean> fresh = new CompletableFuture<>();
        CompletableFuture<Boolean> current = check.updateAndGet(it -> it.isDone() ? fresh : it);
        if (current == fresh) {
            var _ =
                    fresh.completeAsync(
                            this::acceptsSession, Thread.ofVirtual().name("ready")::start);
        }
        return current.minimalCompletionStage();
    }

    /// Whether the EPMD port responds. Opens a mesh client session, because a plain EPMD request
    /// would be counted in the lookup metrics.
    private boolean acceptsSession() {
        try (MeshClient _ =
                MeshClient.connect(OwnAddresses.loopback().getHostAddress(), epmdPort, timeout)) {
            return true;
        } catch (MeshClientException e) {
            return e instanceof MeshClientException.Refused; // too many sessions, but it answers
        }
    }

    @Override
    public CompletionStage<String> metrics() {
        return metrics.text();
    }

    @Override
    public Optional<String> dns() {
        return dns;
    }

    @Override
    public String meshName() {
        return meshName;
    }
}
