package io.epmesh.node.daemon;

import io.epmesh.base.threads.Deadlines;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.registry.EpmdThread;
import io.epmesh.epmd.sockets.Transport;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.names.table.NameTable;
import io.epmesh.node.adoption.RestartRecovery;
import io.epmesh.node.cables.TunnelKey;
import io.epmesh.node.config.Configuration;
import io.epmesh.node.disk.UnwrittenFile;
import io.epmesh.node.dns.PeerDns;
import io.epmesh.node.epmd.NodeEffects;
import io.epmesh.node.handshake.DistributionHandshake;
import io.epmesh.node.local.LocalNodes;
import io.epmesh.node.local.NameWaits;
import io.epmesh.node.mesh.DataDirectory;
import io.epmesh.node.mesh.HostNamePropagation;
import io.epmesh.node.mesh.Replication;
import io.epmesh.node.network.PeerNetwork;
import io.epmesh.node.report.Readiness;
import io.epmesh.node.tls.CertificateKeeper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// The parts of a peer that know this host's nodes and replicate them, with the keys that they use.
record RegistryParts(
        TunnelKey tunnelKey,
        LocalNodes nodes,
        PeerNetwork network,
        Optional<CertificateKeeper> certificates,
        DistributionHandshake handshake,
        EpmdThread epmd,
        NameWaits waits,
        Replication replication,
        RestartRecovery adoption) {
    /// Opens the data directory, but no port.
    static RegistryParts of(
            Configuration configuration,
            Optional<MeshKey> meshKey,
            TaskThread scheduler,
            Consumer<Throwable> onBug,
            Deadlines deadlines)
            throws DataDirectory.InUseException, IOException {
        TunnelKey tunnelKey = TunnelKey.of(meshKey);
        LocalNodes nodes = new LocalNodes(PeerNetwork.description(configuration));
        PeerNetwork network = new PeerNetwork(configuration, nodes);
        Optional<CertificateKeeper> certificates =
                configuration.nodeTls()
                        ? Optional.of(
                                new CertificateKeeper(
                                        configuration.dataDir(),
                                        network::effective,
                                        meshKey.orElseThrow(),
                                        onBug))
                        : Optional.empty();
        DistributionHandshake handshake =
                new DistributionHandshake(
                        deadlines.of(DistributionHandshake.DEFAULT_DEADLINE),
                        () -> certificates.flatMap(it -> it.client()));
        Consumer<MeshKey> onNewKey =
                fresh -> {
                    tunnelKey.use(fresh);
                    certificates.ifPresent(it -> it.use(fresh));
                };
        Replication replication =
                new Replication(
                        configuration.dataDir(),
                        configuration.gossip().meshName(),
                        nodes,
                        identity -> network.create(identity, onNewKey),
                        onBug,
                        deadlines);
        RestartRecovery adoption = new RestartRecovery(configuration, onBug, deadlines);
        NodeEffects effects =
                new NodeEffects(
                        configuration, nodes, adoption.recorder(), handshake, scheduler, onBug);
        EpmdThread epmd =
                EpmdThread.of(
                        Transport.best(), EpmdLimits.DEFAULTS, adoption.creationFloor(), effects);
        NameWaits waits = new NameWaits(nodes, epmd.registry()::post, deadlines);
        return new RegistryParts(
                tunnelKey,
                nodes,
                network,
                certificates,
                handshake,
                epmd,
                waits,
                replication,
                adoption);
    }

    /// Creates the tracker of the startup phase in which this peer waits for the others to learn of
    /// its host. Call this once, before gossip starts.
    HostNamePropagation introduction(PeerDns dns, LongSupplier clock) {
        return new HostNamePropagation(
                replication.previouslyKnownPeers(),
                () -> {
                    boolean hasJoined =
                            replication.hasJoined(); // read first, so the table is at least as new
                    NameTable table = replication.table();
                    return new HostNamePropagation.Facts(
                            hasJoined,
                            table.descriptions().minus(table.snapshot().self()).keySet(),
                            dns.isPending(Optional.empty()));
                },
                clock);
    }

    /// What keeps this peer from being ready.
    ///
    /// @param host see [PeerDns#isPending]
    Readiness readiness(PeerDns dns, HostNamePropagation introduction, Optional<String> host) {
        boolean hasJoined = replication.hasJoined();
        Readiness own =
                new Readiness(
                        hasJoined,
                        network.report().problems(),
                        dns.isPending(host),
                        dns.omittedHosts(),
                        unwritten(dns));
        return hasJoined && !introduction.isOver() ? own.onNewHost() : own;
    }

    private List<UnwrittenFile> unwritten(PeerDns dns) {
        List<UnwrittenFile> files = new ArrayList<>(dns.unwritten());
        certificates.flatMap(it -> it.unwritten()).ifPresent(files::add);
        files.addAll(replication.unwritten());
        adoption.unwritten().ifPresent(files::add);
        network.unwritten().ifPresent(files::add);
        return files;
    }
}
