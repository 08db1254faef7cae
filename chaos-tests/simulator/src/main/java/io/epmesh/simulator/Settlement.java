package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;
import static io.epmesh.simulator.VirtualTime.SECOND;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.replica.Replica;
import io.epmesh.names.NodeEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks what must hold soon after the last fault, among peers that can reach each other.
final class Settlement {
    private static final long POLL = 50 * MILLI;
    private static final long OBSERVATION = 3 * SECOND;

    /// The time after which the last messages of a lost host have arrived and the host has timed
    /// out.
    private static final long UNDER_WAY = 5 * SECOND + OBSERVATION;

    /// An answer that a fault has delayed arrives this long after the fault at the latest.
    private static final long LATE_ANSWERS = 2_500 * MILLI;

    /// The time for timeout multipliers to return to 1. Late answers may raise a multiplier to 8,
    /// and each successful probe lowers it by one.
    private static final long HEALTHY_WITHIN = LATE_ANSWERS + 7 * LivenessOracle.PERIOD;

    private final SimulatedMesh mesh;
    private final List<SimulatedPeer> peers;
    private final long began;

    /// @param peers those that run and can reach each other
    Settlement(SimulatedMesh mesh, List<SimulatedPeer> peers) {
        this.mesh = mesh;
        this.peers = peers;
        this.began = mesh.now();
    }

    /// Advances time until the peers have converged, and returns how many nanoseconds that took.
    long await(long bound) {
        while (!isSettled()) {
            if (mesh.now() - began > bound) {
                throw new Violation(
                        Invariant.CONVERGED,
                        "peers still differ after %d s:%s",
                        bound / SECOND,
                        difference());
            }
            mesh.run(POLL);
        }
        return mesh.now() - began;
    }

    private boolean isSettled() {
        return peers.stream().allMatch(peer -> peer.awake().isPresent() && showsAll(peer))
                && mesh.isConverged(peers);
    }

    /// Whether a peer shows exactly these peers as living, each with its current entries.
    private boolean showsAll(SimulatedPeer observer) {
        Set<PeerId> living = new HashSet<>();
        for (SimulatedPeer peer : peers) {
            OwnerView view = observer.shown().owners().get(peer.id());
            if (view == null
                    || view.phase() != Phase.LIVING
                    || !view.entries().equals(peer.own)
                    || !living.add(peer.id())) {
                return false;
            }
        }
        return observer.shown().owners().values().stream()
                .allMatch(view -> view.phase() != Phase.LIVING || living.contains(view.id()));
    }

    /// Describes how each peer's state differs from the first peer's, and which peers have not
    /// settled.
    private String difference() {
        StringBuilder text = new StringBuilder();
        List<String> first = peers.getFirst().dump().lines().toList();
        for (SimulatedPeer peer : peers) {
            List<String> lines = peer.dump().lines().toList();
            text.append('\n').append(peer).append(' ').append(peer.id());
            text.append(peer.awake().isPresent() ? "" : ", not awake");
            text.append(showsAll(peer) ? "" : ", does not show all peers as they are");
            lines.stream().filter(l -> !first.contains(l)).forEach(l -> text.append("\n+ " + l));
            first.stream().filter(l -> !lines.contains(l)).forEach(l -> text.append("\n- " + l));
        }
        return text.toString();
    }

    void checkPromises() {
        for (SimulatedPeer peer : peers) {
            peer.running()
                    .map(Replica::mappings)
                    .ifPresent(mappings -> mesh.writes.checkKnown(mappings, peer));
        }
    }

    void checkNames() {
        List<NodeEntry> first = names(peers.getFirst());
        for (SimulatedPeer peer : peers) {
            peer.observer().checkTable();
            if (!names(peer).equals(first)) {
                throw new Violation(
                        Invariant.WINNERS_ALIKE,
                        "%s answers %s, but %s answers %s",
                        peer,
                        names(peer),
                        peers.getFirst(),
                        first);
            }
        }
    }

    void checkRules() {
        for (SimulatedPeer peer : peers) {
            peer.running()
                    .map(Replica::mappings)
                    .ifPresent(known -> mesh.rules.check(peer, known, peer.observer().rules()));
        }
    }

    /// Checks that no temporary rule is still shown. Call this after all of them have expired.
    void checkRulesEnded() {
        for (SimulatedPeer peer : peers) {
            peer.observer().rules().entries().stream()
                    .filter(cut -> cut.remaining().isPresent())
                    .findFirst()
                    .ifPresent(cut -> {
                        throw new Violation(Invariant.CUTS_END, "%s still shows %s", peer, cut);
                    });
        }
    }

    /// A peer's entries, without names such as `a@localhost`, whose meaning depends on the host.
    private static List<NodeEntry> names(SimulatedPeer peer) {
        return peer.observer().table().entries().stream()
                .filter(entry -> !entry.node().hasLoopbackHost())
                .toList();
    }

    /// Checks that each peer has everything it knows on disk, which takes it less than a second.
    void checkDisks() {
        for (SimulatedPeer peer : peers) {
            Map<WriterId, Long> kept = peer.disk.restored().counters();
            Map<WriterId, Long> known =
                    peer.running().map(Replica::mappings).orElse(Mappings.EMPTY).counters();
            known.forEach((writer, counter) -> {
                if (kept.getOrDefault(writer, 0L) < counter) {
                    throw new Violation(
                            Invariant.KEPT_EVERYWHERE,
                            "%s knows %d writes of %s but has %d on disk",
                            peer,
                            counter,
                            writer,
                            kept.getOrDefault(writer, 0L));
                }
            });
        }
    }

    /// Checks that all timeouts are at their shortest, once the protocol has had the time for that.
    void checkHealthy() {
        mesh.run(Math.max(0, began + HEALTHY_WITHIN - mesh.now()));
        for (SimulatedPeer peer : peers) {
            int multiplier = peer.awake().orElseThrow().membershipStatistics().healthMultiplier();
            if (multiplier > 1) {
                throw new Violation(
                        Invariant.HEALTHY, "%s still has a multiplier of %d", peer, multiplier);
            }
        }
    }

    /// Checks that nothing is left to repair: peers send only heartbeats, probes and summaries.
    void checkNoStateIsSent() {
        mesh.run(UNDER_WAY);
        long before = mesh.network.traffic.stateMessages();
        mesh.run(OBSERVATION);
        long sent = mesh.network.traffic.stateMessages() - before;
        if (sent > 0) {
            throw new Violation(
                    Invariant.NO_STATE_AT_REST, "equal peers sent %d state messages", sent);
        }
        if (!isSettled()) {
            throw new Violation(Invariant.CONVERGED, "no longer equal:%s", difference());
        }
    }
}
