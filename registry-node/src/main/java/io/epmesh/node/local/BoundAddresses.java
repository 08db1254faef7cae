package io.epmesh.node.local;

import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.epmd.Registration;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.pcollections.ConsPStack;
import org.pcollections.PStack;

/// Finds the nodes of this host that listen on one address only (`inet_dist_use_interface`). They
/// register over loopback like all others, so only the kernel's socket table shows the address.
/// Thread-safe.
public final class BoundAddresses {
    /// Reading the kernel's table takes milliseconds, so the nodes of this period share one read.
    private static final long BATCH_MILLIS = 100;

    private final ScheduledExecutorService scheduler;
    private final LocalNodes nodes;
    private final NameLearner learner;

    /// Invariant: a batch is scheduled whenever this stack is not empty.
    private final AtomicReference<PStack<Registration>> waiting =
            new AtomicReference<>(ConsPStack.empty());

    public BoundAddresses(
            ScheduledExecutorService scheduler, LocalNodes nodes, NameLearner learner) {
        this.scheduler = scheduler;
        this.nodes = nodes;
        this.learner = learner;
    }

    /// Looks for the node's address soon. A bound node is then published and identified at that
    /// address.
    public void find(Registration registration) {
        if (waiting.getAndUpdate(all -> all.plus(registration)).isEmpty()) {
            try {
                var _ = scheduler.schedule(this::findAll, BATCH_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException e) {
                // the peer is stopping and needs no answer
            }
        }
    }

    private void findAll() {
        List<Registration> batch =
                waiting.getAndSet(ConsPStack.empty()).stream()
                        .filter(it -> nodes.holds(it) && OwnAddresses.contains(it.source()))
                        .toList();
        if (!batch.isEmpty()) {
            ListeningSockets.read(
                            batch.stream().map(it -> it.info().port()).collect(Collectors.toSet()))
                    .ifPresent(sockets ->
                            batch.forEach(it -> found(it, sockets.at(it.info().port()))));
        }
    }

    /// Several nodes may share a port on different addresses. Then only their names distinguish
    /// them.
    private void found(Registration registration, List<ListeningSockets.Listener> listeners) {
        List<InetAddress> bound =
                listeners.stream()
                        .map(ListeningSockets.Listener::address)
                        .filter(it -> !it.isAnyLocalAddress() && !it.equals(registration.source()))
                        .toList();
        for (InetAddress address : bound) {
            if (listeners.size() == 1) {
                nodes.boundTo(registration, address);
            }
            if (listeners.size() > 1 || nodes.identityOf(registration).isEmpty()) {
                learner.learnAt(registration, address);
            }
        }
    }
}
