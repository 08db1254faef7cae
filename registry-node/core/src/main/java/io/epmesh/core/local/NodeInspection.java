package io.epmesh.core.local;

import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.base.system.SocketHolders;
import io.epmesh.base.threads.PacedTask;
import io.epmesh.epmd.nodes.FirstProbe;
import io.epmesh.epmd.nodes.NodeEffect;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.protocol.Registration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.ConsPStack;
import org.pcollections.PStack;

/// Reads what the kernel knows about nodes of this host. That takes milliseconds, so requests that
/// come in a burst share one read. Thread-safe.
///
/// A node that listens on one address only (`inet_dist_use_interface`) registers over loopback like
/// all others, so only the socket table shows the address. The flags of its process decide the
/// [FirstProbe].
public final class NodeInspection {
    /// How many file descriptors of each process are searched for a node's socket. A new node has
    /// few, but a message broker on the same host may have hundreds of thousands.
    private static final int DESCRIPTORS = 256;

    private record Inspection(NodeRecord node, Consumer<NodeEvent> result) {}

    private record PendingRead(NodeEffect.ReadSockets request, Consumer<NodeEvent> result) {}

    private final ScheduledExecutorService thread;
    private final LocalNodes nodes;

    /// When to probe a node whose command line this peer cannot read.
    private final FirstProbe ifHidden;

    private final PacedTask batches;
    private final AtomicReference<PStack<Inspection>> inspections =
            new AtomicReference<>(ConsPStack.empty());
    private final AtomicReference<PStack<PendingRead>> socketReads =
            new AtomicReference<>(ConsPStack.empty());

    /// @param nodesUseTls whether this peer issues certificates for its nodes
    public NodeInspection(ScheduledExecutorService thread, LocalNodes nodes, boolean nodesUseTls) {
        this.thread = thread;
        this.nodes = nodes;
        this.ifHidden = nodesUseTls ? FirstProbe.AFTER_BOOT : FirstProbe.ON_DEMAND;
        this.batches = new PacedTask(thread, this::inspectAll);
    }

    /// Reads the socket table once, and returns a function from each of the given nodes to the
    /// sockets that listen on its port. The result is empty for a node whose sockets this peer
    /// cannot see.
    public static Function<NodeRecord, Optional<List<Listener>>> listeners(
            Stream<NodeRecord> some) {
        Set<Integer> ports =
                some.filter(it -> !it.isInOtherNamespace())
                        .map(NodeRecord::port)
                        .collect(Collectors.toSet());
        Optional<ListeningSockets> sockets =
                ports.isEmpty() ? Optional.empty() : ListeningSockets.read(ports);
        return node ->
                sockets.filter(_ -> !node.isInOtherNamespace()).map(it -> it.at(node.port()));
    }

    /// Reads the listening sockets at a node's port. This is not rate-limited, because a new
    /// registration of the same name may be waiting for the result.
    public void readSockets(NodeEffect.ReadSockets request, Consumer<NodeEvent> result) {
        if (socketReads.getAndUpdate(all -> all.plus(new PendingRead(request, result))).isEmpty()) {
            thread.execute(this::readAllSockets);
        }
    }

    private void readAllSockets() {
        List<PendingRead> batch = socketReads.getAndSet(ConsPStack.empty());
        var listeners = listeners(batch.stream().map(it -> it.request().node()));
        for (PendingRead each : batch) {
            NodeRecord node = each.request().node();
            each.result()
                    .accept(
                            new NodeEvent.SocketsRead(
                                    node.name(), each.request().probe(), listeners.apply(node)));
        }
    }

    /// Reads a node's listening sockets and command line for an [NodeEffect.Inspect]. Requests are
    /// batched and paced, so they take a bounded share of the thread's time.
    public void inspect(NodeRecord node, Consumer<NodeEvent> result) {
        inspections.updateAndGet(all -> all.plus(new Inspection(node, result)));
        batches.request();
    }

    private void inspectAll() {
        long start = System.nanoTime();
        List<Inspection> batch =
                inspections.getAndSet(ConsPStack.empty()).stream()
                        .filter(it -> nodes.holds(it.node().registration()))
                        .toList();
        var listeners =
                listeners(batch.stream().map(Inspection::node)).andThen(it -> it.orElse(List.of()));
        Set<Long> inodes =
                batch.stream()
                        .map(Inspection::node)
                        .filter(NodeRecord::isPending)
                        .flatMap(it -> listeners.apply(it).stream())
                        .map(Listener::inode)
                        .collect(Collectors.toSet());
        Map<Long, List<String>> commandLines =
                inodes.isEmpty()
                        ? Map.of()
                        : SocketHolders.commandLines(
                                inodes, it -> it.startsWith("beam"), DESCRIPTORS);
        for (Inspection each : batch) {
            Registration node = each.node().registration();
            List<Listener> atPort = listeners.apply(each.node());
            List<String> arguments =
                    atPort.size() == 1 ? commandLines.get(atPort.getFirst().inode()) : null;
            FirstProbe when =
                    arguments == null ? ifHidden : FirstProbe.of(arguments, nodes.hosts());
            each.result().accept(new NodeEvent.Inspected(node.name(), node.id(), atPort, when));
        }
        batches.workedSince(start);
    }
}
