package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;
import static io.epmesh.simulator.VirtualTime.SECOND;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Checks four times a second which owners each peer shows as living. A silent owner must soon be
/// hidden, and one with a working link must not be hidden for long.
final class LivenessOracle {
    private static final long EVERY = 250 * MILLI;

    /// The protocol's times, restated so that a change of the replica does not move the bounds.
    static final long PERIOD = 1_500 * MILLI;

    private static final long TIMEOUT = 500 * MILLI;
    private static final long LONGEST_DIAL_PAUSE = 6 * SECOND;

    /// The longest time until a silent peer is probed. Both ends of a link probe it, so six links
    /// take three periods, plus the period that has already begun. If a firewall hides several
    /// peers, the first is probed within three periods, and probing of the rest starts in the
    /// fourth.
    private static final long PROBED_WITHIN = 4 * PERIOD;

    /// The longest duration of a probe: four timeouts, one more to dial, and one to broadcast the
    /// result.
    private static final long PROBE = 6 * TIMEOUT;

    /// The suspicion timeout in a mesh of up to ten peers. It grows with the logarithm of the size.
    private static final long SUSPICION = 4 * TIMEOUT;

    /// The extra time that a probe allows a frozen peer, whose kernel still acknowledges packets.
    private static final long SLOW_PROBE = 16 * TIMEOUT;

    /// A handshake with a frozen peer may take this long before a probe's clock starts.
    private static final long HANDSHAKE = 30 * SECOND;

    /// Up to this size all peers are neighbours.
    private static final int SMALL_MESH = 12;

    /// The extra time for each host beyond `SMALL_MESH`. If most hosts are lost, a peer works
    /// through them at a rate of six neighbours in two timeouts.
    private static final long PER_FURTHER_HOST = 2 * TIMEOUT / 6;

    /// The longest time until a reachable owner is shown again. An address without a living peer is
    /// dialled in the first period after its backoff, and one attempt may be lost.
    private static final long SHOWN_WITHIN = 2 * (LONGEST_DIAL_PAUSE + PERIOD);

    /// A link that loses more than this does not count as working.
    private static final double TOLERATED_LOSS = 0.3;

    private final SimulatedMesh mesh;

    /// Since when each peer has been able to receive messages without interruption. Heavy loss or a
    /// restart resets the time. So does a freeze or a skipped day, during which no timer runs.
    private final Map<SimulatedPeer, Since> hearing = new HashMap<>();

    /// Since when an owner with a working link has been hidden.
    private final Map<Pair, Long> away = new HashMap<>();

    /// By time of check, the highest timeout multiplier among the peers in `hearing`. [Settlement]
    /// checks that multipliers return to 1.
    private final NavigableMap<Long, Integer> multipliers = new TreeMap<>();

    /// When a peer was last seen frozen on a host that runs.
    private long frozenAt = Long.MIN_VALUE;

    private record Pair(SimulatedPeer observer, SimulatedPeer owner) {}

    private record Since(long run, long skipped, long time) {}

    LivenessOracle(SimulatedMesh mesh) {
        this.mesh = mesh;
    }

    void start() {
        for (SimulatedPeer peer : mesh.peers) {
            Since since = hearing.get(peer);
            if (peer.awake().isEmpty() || mesh.network.loss > TOLERATED_LOSS) {
                hearing.remove(peer);
            } else if (since == null
                    || since.run() != peer.run()
                    || since.skipped() != peer.skipped) {
                hearing.put(peer, new Since(peer.run(), peer.skipped, mesh.now()));
            }
        }
        for (SimulatedPeer peer : hearing.keySet()) {
            int multiplier = peer.awake().orElseThrow().membershipStatistics().healthMultiplier();
            multipliers.merge(mesh.now(), multiplier, Math::max);
        }
        if (mesh.peers.stream().anyMatch(peer -> peer.isFrozen() && !peer.isUnplugged)) {
            frozenAt = mesh.now();
        }
        for (SimulatedPeer observer : mesh.peers) {
            checkHidden(observer);
            for (SimulatedPeer owner : mesh.peers) {
                checkShown(new Pair(observer, owner));
            }
        }
        mesh.time.after(EVERY, this::start);
    }

    private void checkHidden(SimulatedPeer observer) {
        Since since = hearing.get(observer);
        if (since == null) {
            return;
        }
        for (OwnerView view : observer.shown().owners().values()) {
            long heardAt = mesh.owners.heardAt(view.id());
            long start = Math.max(heardAt, since.time());
            if (view.phase() == Phase.LIVING
                    && !view.id().equals(observer.id())
                    && mesh.now() - start > hiddenWithin(start)) {
                throw new Violation(
                        Invariant.HIDDEN_IN_TIME,
                        "%s shows %s as living after %d ms of silence",
                        observer,
                        view.id(),
                        (mesh.now() - heardAt) / MILLI);
            }
        }
    }

    /// The time within which an owner that has been silent since `start` must be hidden. Any peer
    /// may be the prober, so the highest timeout multiplier since then counts. With a multiplier
    /// above 1, a peer may probe only one other in each period.
    private long hiddenWithin(long start) {
        int hosts = mesh.peers.size();
        int multiplier = Collections.max(multipliers.tailMap(start).values());
        boolean hasFrozen = frozenAt >= start;
        long timeouts =
                PROBE
                        + (long) (SUSPICION * Math.max(1, Math.log10(hosts)))
                        + Math.max(0, hosts - SMALL_MESH) * PER_FURTHER_HOST
                        + (hasFrozen ? SLOW_PROBE : 0);
        return PROBED_WITHIN
                + (multiplier > 1 ? hosts * PERIOD : 0)
                + (hasFrozen ? HANDSHAKE : 0)
                + timeouts * multiplier
                + 3 * mesh.network.worstDelay();
    }

    private void checkShown(Pair pair) {
        OwnerView view =
                pair.observer().isRunning() && pair.owner().isRunning()
                        ? pair.observer().shown().owners().get(pair.owner().id())
                        : null;
        boolean isLiving = view != null && view.phase() == Phase.LIVING;
        if (pair.observer() == pair.owner() || isLiving || !isConnected(pair)) {
            away.remove(pair);
            return;
        }
        long since = away.computeIfAbsent(pair, _ -> mesh.now());
        long bound = SHOWN_WITHIN + 3 * mesh.network.worstDelay();

        if (mesh.now() - since > bound) {
            throw new Violation(
                    Invariant.NOT_HIDDEN_FALSELY,
                    "%s has shown %s as %s for %d ms although their link works",
                    pair.observer(),
                    pair.owner(),
                    view == null ? "unknown" : view.phase(),
                    (mesh.now() - since) / MILLI);
        }
    }

    private boolean isConnected(Pair pair) {
        return hearing.containsKey(pair.observer())
                && hearing.containsKey(pair.owner())
                && mesh.network.carries(pair.observer().number, pair.owner().number)
                && mesh.network.carries(pair.owner().number, pair.observer().number)
                && !(pair.observer().onlyDials && pair.owner().onlyDials)
                && isAlone(pair.observer().id())
                && isAlone(pair.owner().id());
    }

    /// Whether only one process uses an id. Messages to a clone go astray.
    private boolean isAlone(PeerId id) {
        List<SimulatedPeer> users =
                mesh.peers.stream().filter(p -> p.isRunning() && p.id().equals(id)).toList();
        return users.size() == 1;
    }
}
