package io.epmesh.node.adoption;

import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.node.local.RegistrationListener;
import io.epmesh.node.local.SelfDescription;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Keeps the registration log up to date, in the background: nothing waits for it. A new change of
/// a name replaces a waiting one, so a slow disk delays the log but does not pile up changes.
///
/// A removal is written after a short delay. When an adopted node registers again, its adopted
/// registration ends first, and a peer killed in between would forget the node. A stale record does
/// no harm, because adoption needs proof that the node is alive.
///
/// The thread `registrations` owns the log. Any thread may call the methods.
public final class Recorder implements RegistrationListener, AutoCloseable {
    private static final Logger LOG = System.getLogger(Recorder.class.getName());
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final long REPAIR_SECONDS = 5;
    private static final Duration REMOVAL_DELAY = Duration.ofMillis(100);

    private final RegistrationLog log;
    private final ListeningSockets.Source sockets;
    private final Predicate<InetAddress> isOwn;
    private final Function<Registration, Optional<SelfDescription>> description;
    private final Predicate<Registration> hasDeclined;
    private final TaskThread thread;
    private final long removalDelayNanos;
    private final Duration closeTimeout;
    private volatile boolean isClosing;

    /// The pending write for each name: a registration, or its removal.
    private final Map<NodeName, Change> changes = new ConcurrentHashMap<>();

    private final AtomicBoolean scheduled = new AtomicBoolean();

    private final AtomicBoolean removalScheduled = new AtomicBoolean();

    /// Registrations whose node has not identified itself yet. Owned by the thread.
    private final Map<NodeName, Unnamed> unnamed = new HashMap<>();

    private record Unnamed(Registration registration, RecordedNode node) {}

    private record Change(Optional<Registration> registration, long due) {
        boolean isDue() {
            return System.nanoTime() - due >= 0;
        }
    }

    /// Starts the thread.
    ///
    /// @param log owned by the recorder from now on
    /// @param sockets the current listening sockets; empty if the system does not list them
    /// @param isOwn whether an address is this host's
    /// @param description a node's name and creation, once a handshake has revealed them
    /// @param hasDeclined whether a node has refused to give them
    /// @param onBug called if a bug stops the recorder; the peer must then stop too
    public Recorder(
            RegistrationLog log,
            ListeningSockets.Source sockets,
            Predicate<InetAddress> isOwn,
            Function<Registration, Optional<SelfDescription>> description,
            Predicate<Registration> hasDeclined,
            Consumer<Throwable> onBug,
            Deadlines deadlines) {
        this.removalDelayNanos = deadlines.of(REMOVAL_DELAY).toNanos();
        this.closeTimeout = deadlines.of(CLOSE_TIMEOUT);
        this.log = log;
        this.sockets = sockets;
        this.isOwn = isOwn;
        this.description = description;
        this.hasDeclined = hasDeclined;
        this.thread = new TaskThread("registrations", onBug);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public void registered(Registration registration) {
        changes.put(registration.name(), new Change(Optional.of(registration), System.nanoTime()));
        schedule();
    }

    @Override
    public void unregistered(Registration registration) {
        long due = System.nanoTime() + removalDelayNanos;
        changes.put(registration.name(), new Change(Optional.empty(), due));
        writeLater();
    }

    /// All removals share one timer. Separate ones would pile up if the disk hangs while nodes come
    /// and go.
    private void writeLater() {
        if (!removalScheduled.compareAndSet(false, true)) {
            return;
        }
        try {
            var _ =
                    thread.schedule(
                            () -> {
                                removalScheduled.set(false);
                                write();
                            },
                            removalDelayNanos,
                            TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            // the peer has stopped
        }
    }

    /// Call this when a node has identified itself, or has declined to.
    public void nodeIdentified() {
        schedule();
    }

    /// Resets the log to the nodes that were adopted or still may be, with their proofs.
    ///
    /// @param adopted registrations, and the records from which they were adopted
    /// @param undecided nodes that are not proven yet
    public void begin(Map<Registration, RecordedNode> adopted, Collection<RecordedNode> undecided) {
        execute(() -> {
            Map<NodeName, RecordedNode> now = new LinkedHashMap<>();
            adopted.values().forEach(node -> now.put(node.name(), node));
            undecided.forEach(node -> now.put(node.name(), node));
            for (RecordedNode before : log.nodes()) {
                if (!now.containsKey(before.name())) {
                    log.remove(before.name());
                }
            }
            for (RecordedNode node : now.values()) {
                if (!log.holds(node)) {
                    log.put(node);
                }
            }
        });
        adopted.forEach(this::adopted);
        var _ =
                thread.scheduleWithFixedDelay(
                        log::repair, REPAIR_SECONDS, REPAIR_SECONDS, TimeUnit.SECONDS);
    }

    /// Tracks an adopted node, so that its description is recorded once it is known.
    ///
    /// @param node the record from which it was adopted
    public void adopted(Registration registration, RecordedNode node) {
        execute(() -> {
            if (node.description().isEmpty()) { // a successor may already be there
                unnamed.putIfAbsent(node.name(), new Unnamed(registration, node));
            }
        });
    }

    /// Removes the record of a node that was not adopted after all. A later registration of its
    /// name stays.
    public void forget(RecordedNode node) {
        execute(() -> {
            if (log.holds(node)) {
                log.remove(node.name());
            }
        });
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            execute(this::write);
        }
    }

    private void execute(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException closed) {
            // The peer is stopping. Registrations now end because of that, and must stay recorded.
        }
    }

    private void write() {
        scheduled.set(false);
        List<Registration> registered = new ArrayList<>();
        for (Map.Entry<NodeName, Change> each : Map.copyOf(changes).entrySet()) {
            NodeName name = each.getKey();
            Change change = each.getValue();
            if ((change.isDue() || isClosing) && changes.remove(name, change)) {
                unnamed.remove(name);
                change.registration().ifPresentOrElse(registered::add, () -> log.remove(name));
            }
        }
        if (!registered.isEmpty()) {
            registered.sort(Comparator.comparingLong(Registration::id));
            Optional<ListeningSockets> now =
                    sockets.read(
                            registered.stream()
                                    .map(it -> it.info().port())
                                    .collect(Collectors.toSet()));
            for (Registration registration : registered) {
                RecordedNode node = RecordedNode.of(registration);
                if (now.isPresent() && isOwn.test(node.source())) {
                    node = node.withSocket(now.get().soleInodeAt(node.info().port()));
                }
                Unnamed fresh = new Unnamed(registration, node);
                if (!recordDescription(fresh)) {
                    log.put(node);
                    unnamed.put(node.name(), fresh);
                }
            }
        }
        unnamed.values().removeIf(this::recordDescription);
        if (!changes.isEmpty()) {
            writeLater();
        }
    }

    private boolean recordDescription(Unnamed node) {
        Optional<SelfDescription> self = description.apply(node.registration());
        if (self.isPresent()) {
            log.put(node.node().withDescription(self.get()));
        } else if (hasDeclined.test(node.registration())) {
            log.put(node.node().asDeclined());
        } else {
            return false;
        }
        return true;
    }

    /// Writes what is left, and stops the thread.
    @Override
    public void close() {
        isClosing = true;
        execute(this::write);
        thread.shutdown();
        try {
            if (thread.awaitTermination(closeTimeout.toNanos(), TimeUnit.NANOSECONDS)) {
                log.close();
            } else {
                LOG.log(
                        Level.WARNING,
                        "registrations: not saved within {0} s",
                        closeTimeout.toSeconds());
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "registrations: error closing the file: {0}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
