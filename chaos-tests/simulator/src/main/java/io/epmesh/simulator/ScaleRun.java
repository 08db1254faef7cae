package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;
import static io.epmesh.simulator.VirtualTime.SECOND;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Digest;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.replica.Replica;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Measures what it costs a mesh of a given size to converge after an event.
final class ScaleRun {
    private static final long POLL = 20 * MILLI;
    private static final long GIVE_UP = 120 * SECOND;
    private static final long WARM_UP = 3 * SECOND;
    private static final long IDLE = 3 * SECOND;

    /// Writes in a burst, all within 10 ms and spread over the peers.
    private static final int BURST = 100;

    private static final long ROUND = SECOND;
    private static final long MINUTE = 60 * SECOND;

    private final SimulatedMesh mesh;
    private final int peers;

    /// What happens to the mesh.
    enum Event {
        /// 100 mappings and 100 registrations at once.
        BURST,
        /// Like `BURST`, but each message is lost with a probability of 1 %.
        BURST_LOSS,
        /// Halves cut off for 6 s, each with 50 mappings and registrations; measured from the heal.
        PARTITION,
        /// Every second host loses power, without closing its connections.
        HALF_LOST,
        /// One of 100 hosts is replaced within a minute; messages include those of that minute.
        CHURN;

        /// Its name on the command line and in CSV.
        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// One row of the table.
    ///
    /// @param nanos virtual time until all peers hold the same state
    /// @param messages sent by all peers in that time
    /// @param bytes the size of these messages
    /// @param idleMessages per peer and second when nothing happens
    /// @param idleBytes the size of these messages
    /// @param falseAlarms how many running peers another one has shown as gone, without a partition
    record Row(
            int peers,
            Event event,
            long nanos,
            long messages,
            long bytes,
            double idleMessages,
            double idleBytes,
            int falseAlarms) {
        double rounds() {
            return (double) nanos / ROUND;
        }

        String csv() {
            return String.format(
                    Locale.ROOT,
                    "%d,%s,%.3f,%.2f,%d,%d,%.1f,%.1f,%.1f,%.1f,%d",
                    peers,
                    event.word(),
                    nanos / (double) SECOND,
                    rounds(),
                    messages,
                    bytes,
                    (double) messages / peers,
                    (double) bytes / peers,
                    idleMessages,
                    idleBytes,
                    falseAlarms);
        }
    }

    private ScaleRun(long seed, int peers) {
        this.peers = peers;
        this.mesh = SimulatedMesh.toMeasure(seed, peers);
    }

    static Row of(Event event, int peers, long seed) {
        return new ScaleRun(seed, peers).run(event);
    }

    private Row run(Event event) {
        mesh.run(WARM_UP);
        awaitEqual();
        Traffic traffic = mesh.network.traffic;
        long messages = traffic.messages();
        long bytes = traffic.bytes();
        mesh.run(IDLE);
        double perPeerSecond = (double) peers * IDLE / SECOND;
        double idleMessages = (traffic.messages() - messages) / perPeerSecond;
        double idleBytes = (traffic.bytes() - bytes) / perPeerSecond;
        messages = traffic.messages();
        bytes = traffic.bytes();
        switch (event) {
            case BURST -> burst();
            case BURST_LOSS -> {
                mesh.network.loss = 0.01;
                burst();
            }
            case PARTITION -> {
                partition();
                messages = traffic.messages();
                bytes = traffic.bytes();
            }
            case HALF_LOST -> loseHalf();
            case CHURN -> churn();
        }
        long began = mesh.now();
        mesh.run(50 * MILLI); // every write has reached its disk by then
        awaitEqual();
        return new Row(
                peers,
                event,
                mesh.now() - began,
                traffic.messages() - messages,
                traffic.bytes() - bytes,
                idleMessages,
                idleBytes,
                event == Event.PARTITION ? 0 : mesh.alarms.count());
    }

    private void loseHalf() {
        for (int i = 0; i < peers; i += 2) {
            mesh.peers.get(i).end();
        }
    }

    private void churn() {
        int replaced = Math.max(1, peers / 100);
        for (int i = 0; i < replaced; i++) {
            SimulatedPeer host = mesh.peers.get((int) ((long) i * peers / replaced));
            mesh.time.after(i * MINUTE / replaced, host::end);
            mesh.time.after(i * MINUTE / replaced + SECOND, () -> startWithEmptyDisk(host));
        }
        mesh.run(MINUTE + SECOND);
    }

    private void startWithEmptyDisk(SimulatedPeer host) {
        host.disk = new SimulatedDisk();
        mesh.start(host);
    }

    private void burst() {
        for (int i = 0; i < BURST; i++) {
            write(i);
        }
    }

    private void write(int i) {
        SimulatedPeer peer = mesh.peers.get((int) ((long) i * peers / BURST));
        Bytes value = Bytes.utf8("10.0.0.1:" + i);
        mesh.time.after(
                i * MILLI / 10,
                () -> {
                    Key mapping = new Key(3, Bytes.utf8("n" + i + "@mesh"));
                    mesh.write(peer, mapping, Optional.of(value));
                    mesh.own(peer, peer.own.plus(new Key(1, Bytes.utf8("n" + i)), value));
                });
    }

    /// Splits the mesh in half without closing connections, so that only timeouts reveal the split.
    private void partition() {
        mesh.network.split = peers / 2;
        mesh.run(SECOND);
        burst();
        mesh.run(5 * SECOND);
        mesh.network.split = 0;
    }

    private void awaitEqual() {
        long began = mesh.now();
        while (!isEqual()) {
            if (mesh.now() - began > GIVE_UP) {
                throw new IllegalStateException(
                        "%d peers still differ after %d s".formatted(peers, GIVE_UP / SECOND));
            }
            mesh.run(POLL);
        }
    }

    /// Whether all running peers hold the same state, and know each other. The digest covers the
    /// set of living peers, so if all digests match, checking one peer's view is enough.
    private boolean isEqual() {
        List<SimulatedPeer> running = mesh.peers.stream().filter(SimulatedPeer::isRunning).toList();
        Set<Digest> digests = new HashSet<>();
        for (SimulatedPeer peer : running) {
            digests.add(peer.running().map(Replica::digest).orElseThrow());
            if (digests.size() > 1) {
                return false;
            }
        }
        return running.getFirst().shown().owners().values().stream()
                        .filter(owner -> owner.phase() == Phase.LIVING)
                        .count()
                == running.size();
    }
}
