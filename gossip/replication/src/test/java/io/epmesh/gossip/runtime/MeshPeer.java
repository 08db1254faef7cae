package io.epmesh.gossip.runtime;

import io.epmesh.base.Waits;
import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.BroughtWrites;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.journal.Journal;
import io.epmesh.gossip.status.PeerReport;
import io.epmesh.gossip.status.Reach;
import io.epmesh.gossip.status.Vitals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.awaitility.core.ConditionTimeoutException;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// A running [Gossip] in a test, with what it has reported. Thread-safe.
final class MeshPeer implements Gossip.Listener, AutoCloseable {

    static final long UPTIME_MILLIS = 12_345;

    final PeerId id;
    final Gossip gossip;
    private final Lockstep time;

    /// Runs on the gossip thread, which it may hold up.
    volatile Consumer<Snapshot> beforeShowing = _ -> {};

    private volatile PMap<Key, Bytes> own = HashTreePMap.empty();
    private volatile Optional<Snapshot> published = Optional.empty();
    private volatile Optional<Snapshot> shown = Optional.empty();
    private volatile Optional<Throwable> bug = Optional.empty();
    private volatile boolean identityTaken;

    private MeshPeer(Identity identity, Optional<Journal.Opened> journal, MemoryNetworks networks)
            throws IOException {
        this(identity, journal, networks, Waits.HANG_MILLIS);
    }

    private MeshPeer(
            Identity identity,
            Optional<Journal.Opened> journal,
            MemoryNetworks networks,
            long closeMillis)
            throws IOException {
        this.time = networks.time;
        this.id = identity.peer();
        this.gossip =
                new Gossip(
                        identity,
                        journal,
                        networks.of(identity.peer()),
                        new Self(),
                        new SplittableRandom(identity.incarnation() * 31 + id.low()),
                        this,
                        new GossipTiming(time::nanoTime, closeMillis));
    }

    private final class Self implements Gossip.Self {
        @Override
        public PMap<Key, Bytes> entries() {
            return own;
        }

        @Override
        public Vitals vitals() {
            return new Vitals(
                    UPTIME_MILLIS, id.low(), TimeUnit.NANOSECONDS.toMillis(time.nanoTime()));
        }
    }

    /// Creates a peer that is not started yet.
    static MeshPeer of(int number, long incarnation, Path file, MemoryNetworks networks)
            throws IOException {
        return new MeshPeer(
                new Identity(new PeerId(0, number), incarnation, true),
                Optional.of(Journal.open(file)),
                networks);
    }

    /// Creates a peer that hardly waits for its disk when it is closed.
    static MeshPeer withShortCloseTimeout(
            int number, Journal.Opened journal, MemoryNetworks networks) throws IOException {
        return new MeshPeer(
                new Identity(new PeerId(0, number), 1, true), Optional.of(journal), networks, 1);
    }

    /// Creates a peer as a start with this data directory would, whichever peer used it before.
    static MeshPeer in(Path directory, long micros, MemoryNetworks networks) throws IOException {
        return new MeshPeer(
                Identity.load(directory, new SplittableRandom(directory.hashCode()), micros),
                Optional.of(Journal.open(directory.resolve("mappings.journal"))),
                networks);
    }

    static MeshPeer withoutJournal(int number, MemoryNetworks networks) throws IOException {
        return new MeshPeer(
                new Identity(new PeerId(0, number), 1, false), Optional.empty(), networks);
    }

    MeshPeer start() {
        gossip.start();
        time.add(gossip);
        return this;
    }

    void own(PMap<Key, Bytes> entries) {
        own = entries;
        gossip.ownChanged();
    }

    /// The newest snapshot, even if [#beforeShowing] still holds it up.
    Snapshot snapshot() {
        return published.orElseThrow();
    }

    /// Lets time pass until a snapshot satisfies `wanted`.
    Snapshot await(Predicate<Snapshot> wanted) {
        AtomicReference<Optional<Snapshot>> found = new AtomicReference<>();
        advanceUntil(() -> {
            found.set(shown.filter(wanted));
            return found.get().isPresent();
        });
        return found.get().orElseThrow();
    }

    void awaitIdentityTaken() {
        advanceUntil(() -> identityTaken);
    }

    /// Queries the status of all peers, and advances the clock until they have answered or the
    /// query has timed out.
    Map<PeerId, Optional<PeerReport>> statuses() throws Exception {
        var statuses = gossip.statuses(Reach.MESH).toCompletableFuture();
        advanceUntil(statuses::isDone);
        return statuses.get();
    }

    private void advanceUntil(BooleanSupplier condition) {
        try {
            time.advanceUntil("peer " + id, () -> bug.isPresent() || condition.getAsBoolean());
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("shown at last: " + shown, e);
        }
        if (bug.isPresent()) {
            throw new AssertionError("a bug has stopped the peer", bug.get());
        }
    }

    /// Waits without letting time pass.
    static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void published(Snapshot snapshot, Changes changes) {
        published = Optional.of(snapshot);
        beforeShowing.accept(snapshot);
        shown = Optional.of(snapshot);
    }

    @Override
    public void identityTaken(boolean wasForgotten) {
        identityTaken = true;
    }

    @Override
    public void keyReplaced(BroughtWrites brought) {}

    @Override
    public void failed(Throwable thrown) {
        bug = Optional.of(thrown);
    }

    @Override
    public void close() {
        gossip.close();
    }
}
