package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;
import static io.epmesh.simulator.VirtualTime.SECOND;

import io.epmesh.addon.relay.rules.KnownRules;
import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.replica.Ready;
import io.epmesh.gossip.replica.Replica;
import io.epmesh.gossip.wire.Packet;
import io.epmesh.simulator.SharedProcessor.Work;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Runs many production replicas in one thread and in virtual time. The network loses, duplicates,
/// reorders, delays and blocks messages ([SimulatedNetwork]); the disks forget what was not synced
/// ([SimulatedDisk]). Everything follows from the seed, and the oracles check each step at once.
final class SimulatedMesh {

    /// Writes from other peers are synced within this time.
    private static final long REMOTE_SYNC = 500 * MILLI;

    /// The probe period. The first probes of a prebuilt mesh are spread over this time.
    private static final long AT_REST = 1_500 * MILLI;

    /// Start of the simulation, in microseconds since 1970.
    private static final long EPOCH_MICROS = 1_700_000_000_000_000L;

    final VirtualTime time = new VirtualTime();
    final List<SimulatedPeer> peers = new ArrayList<>();
    final SimulatedNetwork network;
    final WriteOracle writes = new WriteOracle();
    final OwnerOracle owners = new OwnerOracle();
    final RuleOracle rules = new RuleOracle();

    final SimulatedTransport transport;
    final SimulatedConnections connections;
    final Alarms alarms;

    /// The processor that all peers share. If empty, work takes no virtual time.
    Optional<SharedProcessor> processor = Optional.empty();

    private final SplittableRandom replicaRandom;
    private final SplittableRandom disks;
    private final SplittableRandom hints;

    /// Whether the oracles check what happens.
    private final boolean isWatched;

    /// Callbacks to run after the current step. If they ran inside a future, the future would
    /// swallow a [Violation].
    private final Queue<Runnable> afterStep = new ArrayDeque<>();

    private long tickets;

    /// Starts all peers.
    SimulatedMesh(long seed, int count) {
        this(seed, count, true, true);
        peers.forEach(this::start);
    }

    private SimulatedMesh(long seed, int count, boolean isWatched, boolean hasBooks) {
        this.isWatched = isWatched;
        Streams streams = new Streams(seed);
        network = new SimulatedNetwork(time, streams.of("network"));
        replicaRandom = streams.of("cores"); // another name would change the run of every seed
        disks = streams.of("disks");
        hints = streams.of("hints");
        transport = new SimulatedTransport(this, streams.of("transport"), hasBooks);
        connections = new SimulatedConnections(this, streams.of("connections"));
        alarms = new Alarms(transport::isRunning);
        SplittableRandom clocks = streams.of("clocks");
        for (int i = 1; i <= count; i++) {
            peers.add(new SimulatedPeer(i, isWatched ? clocks.nextLong() >> 2 : 0));
        }
    }

    /// A mesh without oracles whose peers have not started yet.
    static SimulatedMesh stopped(long seed, int count) {
        return new SimulatedMesh(seed, count, false, true);
    }

    /// A mesh for measurements, without oracles, whose peers already know each other.
    static SimulatedMesh toMeasure(long seed, int count) {
        SimulatedMesh mesh = new SimulatedMesh(seed, count, false, false);
        Map<SimulatedPeer, Identity> identities = new LinkedHashMap<>();
        mesh.peers.forEach(peer -> identities.put(peer, mesh.nextIncarnation(peer)));
        MeshAtRest rest = new MeshAtRest(identities.values(), mesh.now());
        identities.forEach((peer, identity) -> {
            Replica replica =
                    rest.replica(
                            identity,
                            mesh.replicaRandom.split(),
                            mesh.replicaRandom.nextLong(AT_REST));
            mesh.begin(peer, identity, replica, HashTreePMap.empty());
        });
        return mesh;
    }

    long now() {
        return time.now();
    }

    void run(long nanos) {
        time.run(nanos);
    }

    SimulatedPeer peer(int number) {
        return peers.get(number - 1);
    }

    /// Starts a peer with what is on its disk, and without entries.
    void start(SimulatedPeer peer) {
        start(peer, HashTreePMap.empty());
    }

    void start(SimulatedPeer peer, PMap<Key, Bytes> entries) {
        if (peer.isRunning() || peer.isLost()) {
            return;
        }
        Identity identity = nextIncarnation(peer);
        Mappings restored = peer.disk.restored();
        writes.restored(restored);
        writes.checkKept(peer.disk, restored);
        Replica replica =
                new Replica(
                        identity.peer(),
                        identity.incarnation(),
                        restored,
                        replicaRandom.split(),
                        peer.gossipClock(now()));
        begin(peer, identity, replica, entries);
    }

    private Identity nextIncarnation(SimulatedPeer peer) {
        long micros = EPOCH_MICROS + now() / 1_000 + peer.wallSkewMillis * 1_000;
        return peer.disk.nextIncarnation(replicaRandom, micros);
    }

    private void begin(
            SimulatedPeer peer, Identity identity, Replica replica, PMap<Key, Bytes> entries) {

        peer.begin(
                identity,
                replica,
                new Observer(
                        peer,
                        identity.peer(),
                        writes,
                        owners,
                        () -> new KnownRules.Time(peer.clock(now()), wall(peer)),
                        isWatched),
                entries);
        transport.started(peer);
        step(peer, it -> it.own(entries));
    }

    /// kill -9 and a power failure: only part of what was not synced survives.
    void crash(SimulatedPeer peer) {
        if (peer.isRunning()) {
            peer.end();
            peer.disk.tear(disks);
            writes.dropUnrecoverable(this::holders);
            connectionsEnd();
            for (SimulatedPeer other : peers) {
                if (hints.nextBoolean()) {
                    time.after(hints.nextLong(SECOND / 2), () -> suspect(other, peer));
                }
            }
        }
    }

    /// Stops a peer and replaces its data directory.
    void replaceDisk(SimulatedPeer peer, SimulatedDisk other) {
        crash(peer);
        SimulatedDisk old = peer.disk;
        peer.disk = other;
        writes.lost(old, this::holders);
    }

    /// Loses a host for good, with its disk.
    void lose(SimulatedPeer peer) {
        crash(peer);
        peer.lose();
        writes.lost(peer.disk, this::holders);
    }

    /// Freezes the process. Messages to it wait, but it never learns of connections that ended
    /// meanwhile. Other peers may consider it gone.
    void freeze(SimulatedPeer peer) {
        if (peer.isRunning()) {
            peer.freeze();
            connectionsEnd();
        }
    }

    void thaw(SimulatedPeer peer) {
        if (peer.isFrozen()) {
            peer.thaw().forEach(Runnable::run);
            connectionsEnd();
        }
    }

    /// Ticks when the replica asks for it, as the gossip thread does.
    private void setTimer(SimulatedPeer peer) {
        long at = peer.tickAt;
        long run = peer.run();
        if (at < peer.timerAt) {
            peer.timerAt = at;
            time.after(
                    Math.max(0, at - now()),
                    () -> work(peer, Work.TICK, () -> tick(peer, run, at)));
        }
    }

    private void tick(SimulatedPeer peer, long run, long timerAt) {
        if (peer.run() != run || peer.timerAt != timerAt) {
            return;
        }
        peer.timerAt = Long.MAX_VALUE;
        if (peer.tickAt > now()) {
            setTimer(peer);
        } else {
            step(peer, it -> it.tick(peer.gossipClock(peer.tickAt), peer.gossipClock(now())));
        }
    }

    /// Calls `done` when the peer has had the processor time for some work, and is not frozen.
    void work(SimulatedPeer peer, Work work, Runnable done) {
        Runnable whenAwake = () -> peer.whenAwake(done);
        processor.ifPresentOrElse(shared -> shared.run(peer, work, whenAwake), whenAwake);
    }

    void own(SimulatedPeer peer, PMap<Key, Bytes> entries) {
        if (peer.awake().isPresent()) {
            peer.own = entries;
            step(peer, it -> it.own(entries));
        }
    }

    void write(SimulatedPeer peer, Key key, Optional<Bytes> value) {
        write(peer, List.of(new MappingChange(key, value, Optional.empty())));
    }

    void write(SimulatedPeer peer, List<MappingChange> changes) {
        Writes.Request request = new Writes.Request(++tickets, wall(peer), changes);
        step(peer, replica -> replica.write(request));
    }

    /// Lets a peer catch up with the other peers' writes, and passes `then` the peers with which it
    /// could not. `then` is not called if the peer stops first.
    void catchUp(SimulatedPeer peer, Consumer<Set<PeerId>> then) {
        CompletableFuture<Set<PeerId>> result = new CompletableFuture<>();
        var _ = result.thenAccept(warned -> afterStep.add(() -> then.accept(warned)));
        step(
                peer,
                it ->
                        it.statusQueries()
                                .barrier()
                                .await(() -> !it.hasCaughtUp(), result, peer.gossipClock(now())));
    }

    /// Milliseconds since 1970 on a peer's clock.
    long wall(SimulatedPeer peer) {
        return (EPOCH_MICROS + now() / 1_000) / 1_000 + peer.wallSkewMillis;
    }

    void forget(SimulatedPeer peer, PeerId forgotten) {
        step(peer, replica -> replica.forget(forgotten, peer.gossipClock(now())));
    }

    void leave(SimulatedPeer peer) {
        step(peer, Replica::leave);
    }

    void suspect(SimulatedPeer observer, SimulatedPeer accused) {
        if (observer.awake().isPresent() && observer != accused) {
            PeerId id = accused.id();
            step(
                    observer,
                    replica ->
                            replica.connectionRefused(
                                    id, accused.incarnation(), observer.gossipClock(now())));
        }
    }

    void verify(
            SimulatedPeer verify,
            PeerId owner,
            Heartbeat seen,
            PMap<Key, EntryCheckResult> checkResults) {
        step(verify, replica -> replica.publishVerification(owner, seen, checkResults));
    }

    void block(SimulatedPeer from, SimulatedPeer to) {
        network.block(from.number, to.number);
        connectionsEnd();
    }

    void heal() {
        network.heal();
        connectionsEnd();
    }

    boolean isConverged() {
        return isConverged(peers);
    }

    boolean isConverged(List<SimulatedPeer> some) {
        return some.stream()
                        .filter(SimulatedPeer::isRunning)
                        .map(SimulatedPeer::dump)
                        .distinct()
                        .count()
                <= 1;
    }

    /// Peers notice within a second, or not at all, that they cannot reach another one.
    void connectionsEnd() {
        for (SimulatedPeer observer : peers) {
            for (SimulatedPeer other : peers) {
                boolean works =
                        other.awake().isPresent() && network.carries(observer.number, other.number);
                if (observer != other && other.hasRun() && !works && hints.nextBoolean()) {
                    time.after(hints.nextLong(SECOND), () -> miss(observer, other));
                }
            }
        }
    }

    private void miss(SimulatedPeer observer, SimulatedPeer missed) {
        PeerId id = missed.id();
        step(observer, replica -> replica.disconnected(id, observer.gossipClock(now())));
    }

    void step(SimulatedPeer peer, Consumer<Replica> step) {
        Optional<Replica> awake = peer.awake();
        if (awake.isEmpty()) {
            return;
        }
        Replica replica = awake.get();
        step.accept(replica);
        long clock = peer.gossipClock(now());
        peer.tickAt = now() + (replica.nextTick(clock) - clock);
        setTimer(peer);
        Ready ready = replica.ready();
        for (Bytes record : ready.remoteRecords()) {
            SimulatedDisk disk = peer.disk;
            int length = disk.append(record);
            long run = peer.run();
            time.after(
                    disks.nextLong(REMOTE_SYNC),
                    () -> {
                        if (peer.run() == run) {
                            disk.sync(length);
                        }
                    });
        }
        ready.batch().ifPresent(batch -> persist(peer, batch));
        ready.packets().forEach(packet -> send(peer, packet));
        for (Writes.Answer answer : ready.answers()) {
            switch (answer.outcome()) {
                case WriteOutcome.Done _ -> writes.acknowledged(answer.ticket(), peer.disk);
                case WriteOutcome.Refused _, WriteOutcome.Unknown _ -> {}
            }
        }
        ready.publication().ifPresent(it -> alarms.published(peer.shown(), it));
        ready.publication().ifPresent(it -> transport.published(peer, it));
        ready.publication().ifPresent(peer.observer()::published);
        if (isWatched) {
            peer.observer().checkMappings(replica.mappings());
        }
        if (ready.identityTaken()) {
            renew(peer);
            return;
        }
        replica.statusQueries().completeFinished(clock);
        while (!afterStep.isEmpty()) {
            afterStep.remove().run();
        }
    }

    /// Restarts a peer cleanly with a new id, as the daemon does when its id is in use elsewhere.
    private void renew(SimulatedPeer peer) {
        peer.identityTaken = true;
        network.traffic.hit("identity taken");
        peer.end();
        peer.disk.syncAll();
        peer.disk.forgetIdentity();
        long run = peer.run();
        time.after(
                MILLI + disks.nextLong(100 * MILLI),
                () -> {
                    if (peer.run() == run) {
                        start(peer, peer.own);
                    }
                });
    }

    private void persist(SimulatedPeer peer, Writes.Batch batch) {
        writes.staged(batch);
        rules.staged(batch, peer.running().map(Replica::mappings).orElse(Mappings.EMPTY), now());
        SimulatedDisk disk = peer.disk;
        int length = disk.append(batch.record());
        long run = peer.run();
        time.after(
                MILLI / 10 + disks.nextLong(peer.syncNanos),
                () -> {
                    if (peer.run() != run) {
                        return;
                    }
                    if (peer.diskRefuses) {
                        network.traffic.hit("write refused by the disk");
                        if (disks.nextBoolean()) {
                            disk.withdraw(length);
                        }
                        report(peer, replica -> replica.failed(batch.id(), "disk full"));
                    } else {
                        disk.sync(length);
                        writes.durable(batch);
                        report(peer, replica -> replica.durable(batch.id()));
                    }
                });
    }

    private void report(SimulatedPeer peer, Consumer<Replica> report) {
        peer.whenAwake(() -> step(peer, report));
    }

    private void send(SimulatedPeer from, Packet packet) {
        List<byte[]> messages = from.dialect.speak(packet.bytes().toArray());
        if (isWatched) {
            messages.forEach(bytes -> owners.sent(WireHeader.of(bytes)));
        }
        transport.send(from, packet, to -> messages.forEach(bytes -> deliver(from, to, bytes)));
    }

    private void deliver(SimulatedPeer from, SimulatedPeer to, byte[] bytes) {
        network.carry(
                from.number,
                to.number,
                bytes,
                Math.max(from.distance, to.distance),
                () -> {
                    if (to.isRunning()) {
                        network.traffic.arrived(now(), from.number, to.number, bytes);
                        Work work = to.hasReceived ? Work.MESSAGE : Work.FIRST_MESSAGE;
                        to.hasReceived = true;
                        work(to, work, () -> receive(from, to, bytes));
                    }
                });
    }

    private void receive(SimulatedPeer from, SimulatedPeer to, byte[] bytes) {
        if (isWatched) {
            owners.heard(WireHeader.of(bytes), now());
        }
        transport.received(to, bytes);
        connections.received(to, from);
        step(to, replica -> replica.received(bytes, to.gossipClock(now())));
    }

    /// All copies of the mappings that are left anywhere.
    private List<Mappings> holders() {
        List<Mappings> holders = new ArrayList<>();
        for (SimulatedPeer peer : peers) {
            if (!peer.isLost()) {
                holders.add(peer.disk.restored());
            }
            peer.running().map(Replica::mappings).ifPresent(holders::add);
        }
        return holders;
    }
}
