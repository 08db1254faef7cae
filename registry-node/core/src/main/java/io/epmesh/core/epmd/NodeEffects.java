package io.epmesh.core.epmd;

import io.epmesh.api.config.Configuration;
import io.epmesh.core.adoption.Recorder;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.local.NodeDialler;
import io.epmesh.core.local.NodeInspection;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.nodes.NodeEffect;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.registry.NodeHost;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;

/// Connects the table of nodes to this peer's gossip, disk and sockets. Called on the EPMD event
/// loop, which ends before the threads that do the work.
public final class NodeEffects implements NodeHost {
    private final Configuration.Epmd settings;
    private final LocalNodes nodes;
    private final Recorder recorder;
    private final NodeDialler dialler;
    private final NodeInspection inspection;
    private final PortWarning ports;
    private final Consumer<Throwable> onBug;

    /// @param reader the thread that may read `/proc`
    public NodeEffects(
            Configuration configuration,
            LocalNodes nodes,
            Recorder recorder,
            DistributionHandshake handshake,
            ScheduledExecutorService reader,
            Consumer<Throwable> onBug) {
        this.settings = configuration.epmd();
        this.nodes = nodes;
        this.recorder = recorder;
        this.dialler = new NodeDialler(handshake, onBug);
        this.inspection = new NodeInspection(reader, nodes, configuration.nodeTls());
        this.ports = new PortWarning(configuration, reader);
        this.onBug = onBug;
    }

    @Override
    public boolean mayProbe(Registration node) {
        return settings.mayProbe(node.info()) && nodes.canCarry(node.name());
    }

    @Override
    public boolean put(NodeRecord node) {
        recorder.put(node);
        return nodes.put(node);
    }

    @Override
    public void remove(NodeRecord node) {
        recorder.remove(node.name());
        nodes.remove(node.name());
    }

    @Override
    public void inspect(NodeRecord node, Consumer<NodeEvent> result) {
        inspection.inspect(node, result);
        ports.appeared(node.registration());
    }

    @Override
    public void readSockets(NodeEffect.ReadSockets request, Consumer<NodeEvent> result) {
        inspection.readSockets(request, result);
    }

    @Override
    public void dial(NodeEffect.Dial dial, Consumer<NodeEvent> result) {
        dialler.dial(dial, result);
    }

    @Override
    public void failed(RuntimeException bug) {
        onBug.accept(bug);
    }
}
