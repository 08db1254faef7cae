package io.epmesh.gossip.runtime;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.BroughtWrites;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.MappingGrowth;
import io.epmesh.gossip.MembershipStatistics;
import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.RoundTrips;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.UnavailableException;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.entries.Publication;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.journal.Journal;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.replica.Ready;
import io.epmesh.gossip.replica.Replica;
import io.epmesh.gossip.status.PeerReport;
import io.epmesh.gossip.status.Reach;
import io.epmesh.gossip.status.Vitals;
import io.epmesh.gossip.wire.Packet;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.pcollections.PMap;

/// Runs the replication of one peer. The thread `gossip` owns the [Replica], feeds it events from
/// one bounded queue, and performs the I/O that it asks for. Any thread may call any method; only
/// [#close] and [#awaitJournal] wait for network or disk.
public final class Gossip implements AutoCloseable {
    /// Receives events, usually on the gossip thread. Must return quickly and never block.
    public interface Listener {
        /// The state has changed.
        ///
        /// @param snapshot the newest state
        /// @param changes differences from the previous one
        void published(Snapshot snapshot, Changes changes);

        /// Another peer uses this peer's id, after a data directory was cloned or restored, or this
        /// peer was forgotten while it was cut off. It must continue under a new id.
        ///
        /// @param wasForgotten whether the second reason applies
        void identityTaken(boolean wasForgotten);

        /// This peer's key was replaced. [Self#brought] must return these writes after a restart.
        /// Called on a thread of the network, and may block.
        void keyReplaced(BroughtWrites brought);

        /// A bug has stopped the replica or the journal.
        void failed(Throwable bug);
    }

    /// What this peer publishes about itself. Thread-safe.
    public interface Self {
        /// This peer's entries, as an immutable map. They are read again after each [#ownChanged].
        PMap<Key, Bytes> entries();

        /// This peer's current uptime, memory use and clock. Must not block.
        Vitals vitals();

        /// See [Listener#keyReplaced].
        default BroughtWrites brought() {
            return BroughtWrites.NONE;
        }
    }

    private final Replica replica;
    private final Network network;
    private final Self own;
    private final Listener listener;
    private final Optional<JournalWriter> journal;
    private final GossipTiming timing;
    private final Inbox inbox;
    private final Traffic sent = new Traffic();
    private final Traffic received = new Traffic();
    private final ThreadProgress progress = new ThreadProgress();
    private final Watchdog watchdog = new Watchdog();
    private final Map<Long, CompletableFuture<WriteOutcome>> writes = new HashMap<>();
    private final AtomicBoolean ownDirty = new AtomicBoolean();
    private final AtomicLong tickets = new AtomicLong();
    private final Thread thread;

    /// Replaced by the gossip thread after each step.
    private volatile Function<PeerId, Optional<Long>> heardAt = _ -> Optional.empty();

    private volatile MembershipStatistics membership;
    private volatile RoundTrips roundTrips;
    private volatile Mappings mappings;
    private volatile Snapshot snapshot;
    private volatile boolean hasCaughtUp;
    private volatile boolean stopped;

    /// Prepares replication. Publishes the journal's state before it returns.
    ///
    /// @param identity of this run
    /// @param journal open; empty if the data directory cannot be written, and then no mapping can
    ///   be written
    /// @param network not started yet
    /// @param own what this peer publishes about itself
    /// @param random must be secure, since it draws the writer's id
    /// @param listener notified of every change
    /// @return replication, not started yet
    /// @throws IOException if this version cannot read the journal
    public static Gossip of(
            Identity identity,
            Optional<Journal.Opened> journal,
            Network network,
            Self own,
            RandomGenerator random,
            Listener listener)
            throws IOException {
        return new Gossip(identity, journal, network, own, random, listener, GossipTiming.DEFAULTS);
    }

    Gossip(
            Identity identity,
            Optional<Journal.Opened> journal,
            Network network,
            Self own,
            RandomGenerator random,
            Listener listener,
            GossipTiming timing)
            throws IOException {
        this.timing = timing;
        this.inbox = new Inbox(timing.nanoTime());
        this.replica =
                new Replica(
                        new Owners(identity.peer(), identity.incarnation()),
                        JournalWriter.replay(
                                journal.map(Journal.Opened::records).orElse(List.of())),
                        random,
                        timing.now(),
                        own::vitals);
        this.network = network;
        this.own = own;
        this.listener = listener;
        this.journal =
                journal.map(
                        open -> new JournalWriter(open.journal(), timing.nanoTime(), new Disk()));
        this.thread = new Thread(this::run, "gossip");
        watchdog.watch(thread, progress);
        this.journal.ifPresent(disk -> watchdog.watch(disk.thread(), disk.progress()));
        this.membership = replica.membershipStatistics();
        this.roundTrips = replica.roundTrips();
        this.mappings = replica.mappings();
        this.snapshot = begin();
    }

    private Snapshot begin() {
        replica.own(own.entries());
        replica.brought(own.brought());
        Publication first =
                replica.ready()
                        .publication()
                        .orElseThrow(() -> new IllegalStateException("nothing to publish"));
        listener.published(first.snapshot(), first.changes());
        return first.snapshot();
    }

    /// Starts the threads and the network, and returns at once.
    public void start() {
        thread.start();
        journal.ifPresent(JournalWriter::start);
        watchdog.start();
        network.start(new NetworkEvents(inbox, received, this::keyReplaced));
    }

    private void keyReplaced() {
        Map<WriterId, Long> counters = mappings.counters();
        if (journal.isPresent() && !counters.isEmpty()) {
            BroughtWrites brought = new BroughtWrites(System.currentTimeMillis(), counters);
            listener.keyReplaced(brought);
            inbox.put((replica, _) -> replica.brought(brought));
        }
    }

    /// The mappings in the records of a journal that no peer uses.
    ///
    /// @throws IOException if this version cannot read them
    public static Collection<Mapping> mappingsIn(List<byte[]> records) throws IOException {
        return JournalWriter.replay(records).byKey().values();
    }

    /// The newest state; it has only this peer until others are met.
    public Snapshot snapshot() {
        return snapshot;
    }

    /// Whether the snapshot covers the whole mesh. That is so if this peer has received another
    /// one's state, or [may start alone][Network#mayStartAlone].
    public boolean hasJoined() {
        return hasCaughtUp || network.mayStartAlone();
    }

    /// Whether this peer has received another one's state since its start.
    public boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    /// See [Network#isOnlySeed].
    public boolean isOnlySeed() {
        return network.isOnlySeed();
    }

    /// Waits until this peer has the mappings of the other peers, or for at most three seconds on
    /// fast links.
    ///
    /// @param missesPeers whether peers of an earlier run have not appeared yet
    /// @return the peers whose writes it may lack; fails with [UnavailableException] if this peer
    ///   cannot ask
    public CompletionStage<Set<PeerId>> catchUp(BooleanSupplier missesPeers) {
        CompletableFuture<Set<PeerId>> answer = new CompletableFuture<>();
        BooleanSupplier expectsOthers =
                () -> !(hasCaughtUp || isOnlySeed()) || missesPeers.getAsBoolean();
        inbox.request(
                (replica, now) ->
                        replica.statusQueries().barrier().await(expectsOthers, answer, now),
                reason -> answer.completeExceptionally(new UnavailableException(reason)));
        return answer;
    }

    /// How long ago another peer was last heard, by this peer or by one that reported it. For a
    /// dead peer, this is at most the time since it went down.
    ///
    /// @return empty until it is heard of
    public Optional<Duration> silence(PeerId peer) {
        return heardAt.apply(peer).map(at -> Duration.ofNanos(Math.max(0, timing.now() - at)));
    }

    /// The round trips to other peers, as measured so far.
    public RoundTrips roundTrips() {
        return roundTrips;
    }

    /// Signals that this peer's own entries have changed, so that the gossip thread reads them
    /// again. The signal is a flag, so a full queue cannot lose it.
    public void ownChanged() {
        if (!ownDirty.getAndSet(true)) {
            inbox.wake();
        }
    }

    /// Makes several changes of mappings, all or none.
    ///
    /// @param changes from 1 to [io.epmesh.gossip.Limits#CHANGES]
    /// @return the outcome, complete when they are durable
    /// @throws IllegalArgumentException if there are none, or too many
    public CompletionStage<WriteOutcome> write(List<MappingChange> changes) {
        CompletableFuture<WriteOutcome> answer = new CompletableFuture<>();
        if (journal.isEmpty()) {
            answer.complete(
                    new WriteOutcome.Refused(
                            "this peer cannot store mappings in its data-dir; see its log"));
            return answer;
        }
        Writes.Request request =
                new Writes.Request(tickets.incrementAndGet(), System.currentTimeMillis(), changes);
        offer(
                answer,
                (replica, _) -> {
                    writes.put(request.ticket(), answer);
                    replica.write(request);
                });
        return answer;
    }

    /// Measures edits of mappings as [#write] would, and changes nothing. The work is done on the
    /// calling thread.
    ///
    /// @param edits the changes of each edit
    public MappingGrowth measure(List<List<MappingChange>> edits) {
        Mappings now = mappings;
        return new MappingGrowth(
                Writes.room(now), edits.stream().map(it -> Writes.growth(it, now)).toList());
    }

    /// Removes the entries of a peer that is not living from the mesh, for good.
    ///
    /// @param peer the owner
    public CompletionStage<WriteOutcome> forget(PeerId peer) {
        return decide((replica, now) -> replica.forget(peer, now));
    }

    /// Removes a peer from the mesh for good, even if this peer has not heard of it since its own
    /// restart.
    ///
    /// @param peer the peer to remove
    /// @param incarnation that peer's last known incarnation
    /// @param description that peer's last value under [Key#DESCRIPTION]
    public CompletionStage<WriteOutcome> forget(PeerId peer, long incarnation, Bytes description) {
        return decide((replica, now) -> replica.forget(peer, incarnation, description, now));
    }

    /// Finds the outcome that forgetting a known or remembered peer would have, and changes
    /// nothing.
    public CompletionStage<WriteOutcome> checkForget(PeerId peer) {
        return decide((replica, _) -> replica.checkForget(peer));
    }

    /// Removes this peer's entries from the mesh, for good. Call this last before [#close].
    public CompletionStage<WriteOutcome> leave() {
        return decide((replica, _) -> {
            replica.leave();
            return new WriteOutcome.Done();
        });
    }

    /// Publishes the results of checking the entries of an owner that is down.
    ///
    /// @param owner whose entries were checked
    /// @param seen the owner's last heartbeat in the snapshot that was used
    /// @param checkResults the result for each entry that was checked
    public void publishVerification(
            PeerId owner, Heartbeat seen, PMap<Key, EntryCheckResult> checkResults) {
        // A full queue may drop the results, because checks are repeated.
        inbox.offer((replica, _) -> replica.publishVerification(owner, seen, checkResults));
    }

    /// Asks other living peers for their status. Each call sends messages, so the caller must limit
    /// its rate.
    ///
    /// @param reach which peers to ask at least
    /// @return the status of this peer and of the peers asked, empty for peers that did not answer
    ///   in time, 1.5 s on a fast link; fails with [UnavailableException] if this peer is busy or
    ///   has stopped
    public CompletionStage<Map<PeerId, Optional<PeerReport>>> statuses(Reach reach) {
        CompletableFuture<Map<PeerId, Optional<PeerReport>>> answer = new CompletableFuture<>();
        inbox.request(
                (replica, now) -> replica.statusQueries().start(reach, answer, now),
                reason -> answer.completeExceptionally(new UnavailableException(reason)));
        return answer;
    }

    /// Stops the threads, the journal and the network, within a few seconds.
    @Override
    public void close() {
        stopped = true;
        inbox.wake();
        watchdog.stop();
        try {
            thread.join(timing.closeMillis());
            network.close();
            if (journal.isPresent()) {
                journal.get().stop(timing.closeMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Waits until the journal is closed. If the disk hangs, that may be long after [#close].
    /// Nothing else may write to it before then.
    ///
    /// @throws InterruptedException if the calling thread is interrupted
    public void awaitJournal() throws InterruptedException {
        if (journal.isPresent()) {
            journal.get().awaitEnd();
        }
    }

    /// Runs a request whose outcome the gossip thread knows at once, without the disk.
    private CompletionStage<WriteOutcome> decide(BiFunction<Replica, Long, WriteOutcome> request) {
        CompletableFuture<WriteOutcome> answer = new CompletableFuture<>();
        offer(answer, (replica, now) -> answer.complete(request.apply(replica, now)));
        return answer;
    }

    private void offer(CompletableFuture<WriteOutcome> answer, Inbox.Event event) {
        if (stopped) {
            answer.complete(new WriteOutcome.Refused(Inbox.STOPPED));
        } else {
            inbox.request(event, reason -> answer.complete(new WriteOutcome.Refused(reason)));
        }
    }

    private void run() {
        try {
            long tickAt = timing.now();

            while (!stopped) {
                inbox.take(replica, tickAt - timing.now(), progress);
                long now = timing.now();
                if (ownDirty.getAndSet(false)) {
                    replica.own(own.entries());
                }
                if (now - tickAt >= 0) {
                    replica.tick(tickAt, now);
                }
                tickAt = replica.nextTick(now);
                heardAt = replica.heardAt();
                membership = replica.membershipStatistics();
                roundTrips = replica.roundTrips();
                mappings = replica.mappings();
                carryOut(replica.ready());
                hasCaughtUp = replica.hasCaughtUp(); // only now is that state published
                replica.statusQueries().completeFinished(now);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error bug) {
            listener.failed(bug);
        }
        stopped = true;
        inbox.close();
        replica.refuseWaiting(Inbox.STOPPED).forEach(this::answer);
        writes.values()
                .forEach(waiting -> waiting.complete(new WriteOutcome.Unknown(Inbox.STOPPED)));
        replica.statusQueries().abandon(Inbox.STOPPED);
        progress.waiting();
    }

    private void carryOut(Ready ready) {
        journal.ifPresent(disk -> {
            ready.remoteRecords().forEach(record -> disk.remote(record.unsafeArray()));
            // Queue the rewrite ahead of a new batch. Waiting for an idle moment could postpone it
            // forever, since batches may follow each other without a pause.
            if (disk.needsRewrite() && (ready.batch().isPresent() || replica.isSettled())) {
                disk.queueRewrite(replica.mappings());
            }
            ready.batch().ifPresent(batch -> toDisk(disk, batch));
        });
        if (ready.remoteRecords().isEmpty()) {
            send(ready.packets()); // before publishing, as remote readers also wait for the network
            ready.publication().ifPresent(this::publish);
        } else {
            ready.publication().ifPresent(this::publish);
            send(ready.packets()); // last, since a packet may confirm the write to its author
        }
        ready.answers().forEach(this::answer);
        if (ready.identityTaken()) {
            listener.identityTaken(replica.wasForgotten());
            stopped = true;
        }
    }

    private void send(List<Packet> packets) {
        for (Packet packet : packets) {
            sent.count(packet.bytes().unsafeArray());
            switch (packet) {
                case Packet.To to -> network.send(to.peer(), to.bytes().unsafeArray());
                case Packet.ToIncarnation to ->
                        network.send(to.peer(), to.incarnation(), to.bytes().unsafeArray());
                case Packet.ToUnoccupied to -> network.sendToUnoccupied(to.bytes().unsafeArray());
            }
        }
    }

    private void publish(Publication publication) {
        snapshot = publication.snapshot();
        if (!publication.changes().owners().isEmpty()) {
            network.view(snapshot.livingOthers());
        }
        listener.published(publication.snapshot(), publication.changes());
    }

    private void answer(Writes.Answer answer) {
        CompletableFuture<WriteOutcome> waiting = writes.remove(answer.ticket());
        if (waiting != null) {
            waiting.complete(answer.outcome());
        }
    }

    private void toDisk(JournalWriter disk, Writes.Batch batch) {
        if (!disk.local(batch, replica.mappings())) {
            replica.refused(batch.id(), "busy: the disk cannot keep up. Try again later");
            inbox.wake(); // the answers are in the next step's output
        }
    }

    /// Passes the journal's results to the gossip thread. If the queue is full, the journal's
    /// thread blocks, which is safe because the gossip thread never waits for it.
    private final class Disk implements JournalWriter.Listener {
        @Override
        public void durable(long batch) {
            inbox.put((replica, _) -> replica.durable(batch));
        }

        @Override
        public void refused(long batch, String reason) {
            inbox.put((replica, _) -> replica.refused(batch, reason));
        }

        @Override
        public void failed(long batch, String reason) {
            inbox.put((replica, _) -> replica.failed(batch, reason));
        }

        @Override
        public void broken(Throwable bug) {
            stopped = true;
            listener.failed(bug);
        }
    }

    /// {@return why the last write of the journal failed; empty once the journal holds all mappings
    /// again}
    public Optional<IOException> journalFailure() {
        return journal.flatMap(JournalWriter::failure);
    }

    /// {@return how many writer ids the mesh has used}
    public int writerIds() {
        return mappings.writerCount();
    }

    /// Counts since the start.
    public GossipStatistics statistics() {
        return new GossipStatistics(
                sent.counts(),
                received.counts(),
                inbox.size(),
                inbox.droppedCount(),
                watchdog.stallCount(),
                writerIds(),
                membership,
                journal.map(JournalWriter::syncs).orElseGet(Histogram::new).timings());
    }
}
