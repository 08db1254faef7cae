package io.epmesh.core.adoption;

import io.epmesh.base.threads.Deadlines;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.core.local.NodeInspection;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.epmd.protocol.NodeName;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Keeps the registration log up to date, in the background: nothing waits for it. A new change of
/// a name replaces a waiting one, so a slow disk delays the log but does not pile up changes.
///
/// The thread `registrations` owns the log. Any thread may call the methods.
public final class Recorder implements AutoCloseable {
    private static final Logger LOG = System.getLogger(Recorder.class.getName());
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final long REPAIR_SECONDS = 5;

    private final RegistrationLog log;
    private final TaskThread thread;
    private final Duration closeTimeout;

    /// The pending write for each name: a record, or its removal.
    private final Map<NodeName, Optional<NodeRecord>> changes = new ConcurrentHashMap<>();

    /// Includes the creations of records that were replaced in `changes` before they were written.
    private final AtomicLong highestCreation = new AtomicLong();

    private final AtomicBoolean scheduled = new AtomicBoolean();

    /// @param log owned by the recorder from now on
    /// @param onBug called if a bug stops the recorder; the peer must then stop too
    Recorder(RegistrationLog log, Consumer<Throwable> onBug, Deadlines deadlines) {
        this.log = log;
        this.closeTimeout = deadlines.of(CLOSE_TIMEOUT);
        this.thread = new TaskThread("registrations", onBug);
        var _ =
                thread.scheduleWithFixedDelay(
                        log::repair, REPAIR_SECONDS, REPAIR_SECONDS, TimeUnit.SECONDS);
    }

    public void put(NodeRecord node) {
        highestCreation.accumulateAndGet(node.registration().creation(), Math::max);
        change(node.name(), Optional.of(node));
    }

    public void remove(NodeName name) {
        change(name, Optional.empty());
    }

    private void change(NodeName name, Optional<NodeRecord> node) {
        changes.put(name, node);
        if (scheduled.compareAndSet(false, true)) {
            thread.execute(this::write);
        }
    }

    private void write() {
        scheduled.set(false);
        List<NodeRecord> nodes = new ArrayList<>();
        Map.copyOf(changes)
                .forEach((name, change) -> {
                    changes.remove(name, change);
                    change.ifPresentOrElse(nodes::add, () -> log.remove(name));
                });
        nodes.sort(Comparator.comparingLong(it -> it.registration().id()));
        var listeners = NodeInspection.listeners(nodes.stream().filter(Recorder::lacksSocket));
        for (NodeRecord node : nodes) {
            SavedNode known = SavedNode.of(node);
            SavedNode saved =
                    listeners
                            .apply(node)
                            .filter(it -> lacksSocket(node) && it.size() == 1)
                            .map(it -> known.withSocket(OptionalLong.of(it.getFirst().inode())))
                            .orElse(known);
            if (!log.holds(saved)) {
                log.put(saved);
            }
        }
        log.raiseCreationFloor(highestCreation.get());
    }

    /// Whether a live registration has no socket inode yet. The regular inspection may run later,
    /// so the recorder looks the inode up itself: after a restart, the inode proves that the same
    /// node still runs.
    private static boolean lacksSocket(NodeRecord node) {
        return node.state() == RegistrationState.HELD && node.socket().isEmpty();
    }

    /// Writes what is left, and stops the thread.
    @Override
    public void close() {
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
