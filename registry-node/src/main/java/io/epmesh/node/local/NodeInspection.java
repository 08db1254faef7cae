package io.epmesh.node.local;

import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.system.SocketHolders;
import io.epmesh.base.threads.PacedTask;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.pcollections.ConsPStack;
import org.pcollections.PStack;

/// Finds out what the kernel knows about new nodes of this host, for the [NameLearner].
/// Thread-safe.
///
/// A node that listens on one address only (`inet_dist_use_interface`) registers over loopback like
/// all others, so only the socket table shows the address. The flags of its process decide the
/// [FirstQuestion].
public final class NodeInspection {
    /// A new node has few descriptors, but a broker next to it may have hundreds of thousands.
    private static final int DESCRIPTORS = 256;

    private final LocalNodes nodes;
    private final NameLearner learner;

    /// For a node whose process this peer may not see.
    private final FirstQuestion ifHidden;

    /// Reading the kernel's tables takes milliseconds, so nodes that come in a burst share one
    /// read.
    private final PacedTask batches;

    private final AtomicReference<PStack<Registration>> waiting =
            new AtomicReference<>(ConsPStack.empty());

    /// @param nodesUseTls whether this peer issues certificates for its nodes
    public NodeInspection(
            ScheduledExecutorService scheduler,
            LocalNodes nodes,
            NameLearner learner,
            boolean nodesUseTls) {
        this.nodes = nodes;
        this.learner = learner;
        this.ifHidden = nodesUseTls ? FirstQuestion.AFTER_BOOT : FirstQuestion.ON_DEMAND;
        this.batches = new PacedTask(scheduler, this::inspectAll);
    }

    /// Inspects a node soon. A bound node is then published and identified at its address.
    public void request(Registration registration) {
        waiting.updateAndGet(all -> all.plus(registration));
        try {
            batches.request();
        } catch (RejectedExecutionException e) {
            // the peer is stopping and needs no answer
        }
    }

    private void inspectAll() {
        long start = System.nanoTime();
        List<Registration> batch = waiting.getAndSet(ConsPStack.empty());
        Map<Registration, List<Listener>> listeners = listeners(batch);
        Map<Long, List<String>> commandLines = commandLines(listeners);
        for (Registration node : batch) {
            List<Listener> atPort = listeners.getOrDefault(node, List.of());
            List<String> arguments =
                    atPort.size() == 1 ? commandLines.get(atPort.getFirst().inode()) : null;
            learner.inspected(
                    node,
                    locate(node, atPort),
                    arguments == null ? ifHidden : FirstQuestion.of(arguments, nodes.hosts()));
        }
        batches.workedSince(start);
    }

    /// The sockets at the ports of those nodes that still run in this peer's network.
    private Map<Registration, List<Listener>> listeners(List<Registration> batch) {
        List<Registration> here =
                batch.stream()
                        .filter(it -> nodes.holds(it) && OwnAddresses.contains(it.source()))
                        .toList();
        Map<Registration, List<Listener>> found = new HashMap<>();
        if (!here.isEmpty()) {
            ListeningSockets.read(
                            here.stream().map(it -> it.info().port()).collect(Collectors.toSet()))
                    .ifPresent(sockets ->
                            here.forEach(it -> found.put(it, sockets.at(it.info().port()))));
        }
        return found;
    }

    private Map<Long, List<String>> commandLines(Map<Registration, List<Listener>> listeners) {
        Set<Long> inodes =
                listeners.entrySet().stream()
                        .filter(it -> learner.isPending(it.getKey().name().value()))
                        .flatMap(it -> it.getValue().stream())
                        .map(Listener::inode)
                        .collect(Collectors.toSet());
        return inodes.isEmpty()
                ? Map.of()
                : SocketHolders.commandLines(inodes, it -> it.startsWith("beam"), DESCRIPTORS);
    }

    /// Publishes the address of a bound node, and returns the addresses at which to ask it. Several
    /// nodes may share a port on different addresses. Then only their names distinguish them.
    private List<InetAddress> locate(Registration registration, List<Listener> listeners) {
        List<InetAddress> bound =
                listeners.stream()
                        .map(Listener::address)
                        .filter(it -> !it.isAnyLocalAddress() && !it.equals(registration.source()))
                        .toList();
        if (listeners.size() == 1) {
            bound.forEach(address -> nodes.boundTo(registration, address));
        }
        return listeners.size() > 1 || nodes.identityOf(registration).isEmpty() ? bound : List.of();
    }
}
