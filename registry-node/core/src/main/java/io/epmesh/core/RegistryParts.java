package io.epmesh.core;

import io.epmesh.api.config.Configuration;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.core.adoption.RestartRecovery;
import io.epmesh.core.epmd.NodeEffects;
import io.epmesh.core.local.DrainedFile;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.local.NameWaits;
import io.epmesh.core.mesh.DataDirectory;
import io.epmesh.core.mesh.HostNamePropagation;
import io.epmesh.core.mesh.IdentityRenewal;
import io.epmesh.core.mesh.Replication;
import io.epmesh.core.network.PeerNetwork;
import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.registry.EpmdThread;
import io.epmesh.epmd.sockets.Transport;
import io.epmesh.names.table.NameTable;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The parts of a peer that know this host's nodes and replicate them.
///
/// @param scheduler runs the probes and the peer's timers
/// @param onBug stops the peer
public record RegistryParts(
        Configuration configuration,
        Deadlines deadlines,
        Consumer<Throwable> onBug,
        TaskThread scheduler,
        LocalNodes nodes,
        PeerNetwork network,
        DistributionHandshake handshake,
        EpmdThread epmd,
        NameWaits waits,
        Replication replication,
        RestartRecovery adoption) {
    /// Opens the data directory, but no port.
    ///
    /// @param tls supplies the context with which the peer probes nodes that use TLS
    public static RegistryParts of(
            Configuration configuration,
            Supplier<Optional<SslContext>> tls,
            Consumer<Throwable> onBug,
            Deadlines deadlines)
            throws DataDirectory.InUseException, IOException {
        TaskThread scheduler = new TaskThread("verify", onBug);
        LocalNodes nodes = new LocalNodes(PeerNetwork.description(configuration));
        DrainedFile drained = new DrainedFile(configuration.dataDir().resolve("drained"));
        nodes.restoreDrained(
                drained.read(), names -> schedule(scheduler, () -> drained.write(names), 0));
        PeerNetwork network = new PeerNetwork(configuration, nodes);
        DistributionHandshake handshake =
                new DistributionHandshake(
                        deadlines.of(DistributionHandshake.DEFAULT_DEADLINE), tls);
        Replication replication =
                new Replication(
                        configuration.dataDir(),
                        configuration.gossip().meshName(),
                        nodes,
                        network::create,
                        onBug,
                        IdentityRenewal.Threads.create(onBug, deadlines));
        RestartRecovery adoption = new RestartRecovery(configuration, onBug, deadlines);
        NodeEffects effects =
                new NodeEffects(
                        configuration, nodes, adoption.recorder(), handshake, scheduler, onBug);
        EpmdThread epmd =
                EpmdThread.of(
                        Transport.best(), EpmdLimits.DEFAULTS, adoption.creationFloor(), effects);
        NameWaits waits = new NameWaits(nodes, epmd.registry()::post, deadlines);
        return new RegistryParts(
                configuration,
                deadlines,
                onBug,
                scheduler,
                nodes,
                network,
                handshake,
                epmd,
                waits,
                replication,
                adoption);
    }

    /// Creates the tracker of the startup phase in which this peer waits for the others to learn of
    /// its host. Call this once, before gossip starts.
    HostNamePropagation hostNamePropagation(Core.Hooks hooks) {
        return new HostNamePropagation(
                replication.previouslyKnownPeers(),
                () -> {
                    boolean hasJoined =
                            replication.hasJoined(); // read first, so the table is at least as new
                    NameTable table = replication.table();
                    return new HostNamePropagation.Facts(
                            hasJoined,
                            table.descriptions().minus(table.snapshot().self()).keySet(),
                            hooks.files(Optional.empty()).hostsPending());
                },
                System::nanoTime);
    }

    /// Runs a task later, unless the peer is stopping.
    public void schedule(Runnable task, long millis) {
        schedule(scheduler, task, millis);
    }

    private static void schedule(TaskThread scheduler, Runnable task, long millis) {
        try {
            var _ = scheduler.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // the peer is stopping and no longer needs the task
        }
    }
}
