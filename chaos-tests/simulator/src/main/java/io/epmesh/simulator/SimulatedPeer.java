package io.epmesh.simulator;

import static java.util.Objects.requireNonNull;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// One host of a [SimulatedMesh]: its disk, its clocks, and the production replica while it runs.
final class SimulatedPeer {
    /// Counted from 1.
    final int number;

    /// Offset of its monotonic clock, which may count from anywhere.
    private final long clockOffset;

    SimulatedDisk disk = new SimulatedDisk();
    PMap<Key, Bytes> own = HashTreePMap.empty();
    long wallSkewMillis;

    /// Nanoseconds added to the gossip clock, so that days can pass without being simulated.
    long skipped;

    /// When the next tick is due, and when the timer for it fires, which may be earlier.
    long tickAt;

    long timerAt;

    /// The extra one-way latency of messages to and from this host, in nanoseconds.
    long distance;

    /// Whether the host is off the network, so that its kernel acknowledges nothing.
    boolean isUnplugged;

    /// Whether the peer has received a message since it started. The first message costs more
    /// processor time, for class loading.
    boolean hasReceived;

    /// Whether the host accepts no connections, as behind a NAT.
    boolean onlyDials;

    /// Whether the disk refuses writes, and how long a sync takes at most.
    boolean diskRefuses;

    long syncNanos = USUAL_SYNC;
    static final long USUAL_SYNC = 30 * VirtualTime.MILLI;

    /// Transforms outgoing messages, to imitate another protocol version. The default changes
    /// nothing.
    Dialect dialect = List::of;

    /// Turns a message of this version into what another version would send.
    interface Dialect {
        List<byte[]> speak(byte[] message);
    }

    /// Whether the replica has ever reported that another process uses this peer's id.
    boolean identityTaken;

    private @Nullable Replica replica;
    private @Nullable Observer observer;
    private @Nullable Identity identity;
    private @Nullable Identity before;
    private boolean frozen;
    private boolean lost;
    private long run;

    /// The actions that are deferred while the peer is frozen.
    private final List<Runnable> inbox = new ArrayList<>();

    SimulatedPeer(int number, long clockOffset) {
        this.number = number;
        this.clockOffset = clockOffset;
    }

    boolean isRunning() {
        return replica != null;
    }

    /// Whether the peer was ever started.
    boolean hasRun() {
        return identity != null;
    }

    boolean isFrozen() {
        return frozen;
    }

    /// The replica, if it runs and is not frozen.
    Optional<Replica> awake() {
        return frozen ? Optional.empty() : Optional.ofNullable(replica);
    }

    /// The replica, frozen or not.
    Optional<Replica> running() {
        return Optional.ofNullable(replica);
    }

    /// Marks the host and its data directory as permanently lost.
    void lose() {
        lost = true;
    }

    boolean isLost() {
        return lost;
    }

    /// A counter that rises at each start and stop, so that actions scheduled for an earlier
    /// incarnation can be dropped.
    long run() {
        return run;
    }

    long clock(long now) {
        return now + clockOffset;
    }

    long gossipClock(long now) {
        return clock(now) + skipped;
    }

    /// The peer's current id, or its last id if it is stopped.
    PeerId id() {
        return requireNonNull(identity, "never started").peer();
    }

    long incarnation() {
        return requireNonNull(identity, "never started").incarnation();
    }

    /// The identity of the previous incarnation.
    Optional<Identity> previousIdentity() {
        return Optional.ofNullable(before);
    }

    Observer observer() {
        return requireNonNull(observer, "never started");
    }

    Snapshot shown() {
        return observer().shown();
    }

    void begin(Identity next, Replica started, Observer watching, PMap<Key, Bytes> entries) {
        before = identity;
        identity = next;
        replica = started;
        observer = watching;
        own = entries;
        isUnplugged = false;
        hasReceived = false;
        timerAt = Long.MAX_VALUE;
        frozen = false;
        run++;
    }

    void end() {
        replica = null;
        frozen = false;
        inbox.clear();
        run++;
    }

    void freeze() {
        frozen = true;
    }

    /// Stops the process and takes its host off the network, until [#thaw].
    void unplug() {
        frozen = true;
        isUnplugged = true;
    }

    /// Resumes the peer, and returns the deferred actions for the caller to run.
    List<Runnable> thaw() {
        frozen = false;
        isUnplugged = false;
        List<Runnable> waiting = List.copyOf(inbox);
        inbox.clear();
        return waiting;
    }

    /// Runs the action now, or when the peer is thawed; never if the peer ends first.
    void whenAwake(Runnable action) {
        if (frozen) {
            inbox.add(action);
        } else {
            action.run();
        }
    }

    /// All replicated state, sorted so that equal states print alike.
    String dump() {
        StringBuilder out = new StringBuilder();
        new TreeMap<>(shown().owners())
                .forEach((owner, view) -> {
                    out.append(owner).append(' ').append(view.phase()).append(' ');
                    out.append(view.stateVersion()).append('\n');
                    new TreeMap<>(view.entries())
                            .forEach((k, v) -> line(out, owner + "  ", k, v.toString()));
                    new TreeMap<>(view.checkResults())
                            .forEach((k, v) -> line(out, owner + "  ? ", k, v.name()));
                });
        new TreeMap<>(shown().mappings())
                .forEach((key, mapping) -> line(out, "", key, mapping.candidates().toString()));
        if (replica != null) {
            out.append(new TreeMap<>(replica.mappings().counters())).append('\n');
            out.append(replica.digest());
        }
        return out.toString();
    }

    private static void line(StringBuilder out, String indent, Key key, String value) {
        out.append(indent).append(key.name().toUtf8()).append(" = ").append(value).append('\n');
    }

    @Override
    public String toString() {
        return "peer " + number;
    }
}
