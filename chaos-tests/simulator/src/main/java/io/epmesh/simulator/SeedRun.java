package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/// Runs one seed: carries out its schedule on a mesh while all oracles check it.
final class SeedRun {
    /// The limit on messages in flight, averaged over all links. More counts as a message storm,
    /// which would fill the heap before another check fails.
    private static final long IN_FLIGHT_PER_LINK = 500;

    /// The time allowed for convergence: 5 s to declare a silent peer dead, and then several rounds
    /// of anti-entropy.
    private static final long CONVERGED_WITHIN = 20 * SECOND;

    /// The time allowed in liveness mode. It is longer, because in a star topology most
    /// anti-entropy messages go to unreachable peers.
    private static final long SUBSET_CONVERGED_WITHIN = 60 * SECOND;

    /// Size of large values in bytes. With these, the entries of one owner, or the puts of several
    /// writers, do not fit into one message.
    private static final int LARGE = 8_000;

    private static final long WARM_UP = 3 * SECOND;

    /// What happens after the schedule.
    enum Mode {
        /// All faults end, and every invariant must hold.
        SAFETY,
        /// Faults end only within a connected part, which must converge. All other peers are
        /// unplugged or down.
        LIVENESS
    }

    /// What determines a run: equal recipes give equal runs, down to the last message.
    ///
    /// @param peers how many, or 0 to let the seed decide
    /// @param only labels of the events to carry out; empty: all
    record Recipe(long seed, int peers, Mode mode, Optional<Set<String>> only) {
        int hosts() {
            if (peers > 0) {
                return peers;
            }
            // One mesh in three is too large for all peers to be neighbours.
            int drawn = new Streams(seed).of("peers").nextInt(4);
            return seed % 3 == 0 ? 14 + 2 * drawn : 5 + drawn;
        }

        Schedule schedule() {
            Schedule all = Schedule.of(new Streams(seed), hosts());
            return only.map(all::only).orElse(all);
        }

        Recipe only(Set<String> labels) {
            return new Recipe(seed, peers, mode, Optional.of(labels));
        }
    }

    /// The result of a run.
    ///
    /// @param fingerprint fingerprint of all delivered messages
    /// @param hits how often each fault, operation and message occurred
    /// @param settledNanos from the end of the faults until the mesh settled
    record Outcome(
            long fingerprint,
            Map<String, Long> hits,
            long settledNanos,
            Optional<Violation> violation) {}

    private final Recipe recipe;
    private final SimulatedMesh mesh;
    private final Nemesis nemesis;
    private final SplittableRandom random;

    private SeedRun(Recipe recipe) {
        this.recipe = recipe;
        this.mesh = new SimulatedMesh(recipe.seed(), recipe.hosts());
        this.nemesis = new Nemesis(mesh);
        this.random = new Streams(recipe.seed()).of("settlement");
    }

    static Outcome of(Recipe recipe) {
        SeedRun run = new SeedRun(recipe);
        try {
            long settled = run.run();
            return run.outcome(settled, Optional.empty());
        } catch (Violation violation) {
            return run.outcome(0, Optional.of(violation));
        } catch (RuntimeException | AssertionError bug) {
            Violation violation = new Violation(Invariant.NO_BUG, "%s", bug);
            violation.initCause(bug);
            return run.outcome(0, Optional.of(violation));
        }
    }

    private Outcome outcome(long settled, Optional<Violation> violation) {
        return new Outcome(
                mesh.network.traffic.fingerprint(),
                mesh.network.traffic.hits(),
                settled,
                violation);
    }

    private long run() {
        Schedule schedule = recipe.schedule();
        Users users = new Users(mesh, random.nextInt(4) == 0 ? LARGE : 0);
        mesh.peers.forEach(peer -> mesh.own(peer, Users.description(peer)));
        new Verification(mesh, new Streams(recipe.seed()).of("verification")).start();
        new LivenessOracle(mesh).start();
        mesh.network.maxInFlight = IN_FLIGHT_PER_LINK * mesh.peers.size() * mesh.peers.size();
        mesh.run(WARM_UP);
        schedule.operations().forEach(o -> mesh.time.after(o.at(), () -> users.carryOut(o)));
        schedule.faults().forEach(f -> mesh.time.after(f.at(), () -> nemesis.strike(f)));
        mesh.run(schedule.length());
        return switch (recipe.mode()) {
            case SAFETY -> settleAll();
            case LIVENESS -> settleSubset();
        };
    }

    /// Safety mode: ends all faults and checks every invariant. In one run of three, a host is
    /// first lost permanently.
    private long settleAll() {
        nemesis.endAll();
        List<SimulatedPeer> up = new ArrayList<>(mesh.peers);
        if (random.nextInt(3) == 0) {
            SimulatedPeer lost = up.remove(random.nextInt(up.size()));
            mesh.lose(lost);
        }
        up.stream()
                .filter(peer -> !peer.isRunning())
                .forEach(peer -> mesh.start(peer, Users.description(peer)));
        Settlement settlement = new Settlement(mesh, up);
        long settled = settlement.await(CONVERGED_WITHIN);
        settlement.checkPromises();
        settlement.checkNames();
        settlement.checkRules();
        settlement.checkNoStateIsSent();
        settlement.checkRulesEnded();
        settlement.checkDisks();
        settlement.checkHealthy();
        // Unplug one more host to test failure detection. LivenessOracle allows long delays during
        // faults, and its bounds are tightest now that the mesh is healthy.
        up.get(random.nextInt(up.size())).unplug();
        mesh.run(CONVERGED_WITHIN);
        return settled;
    }

    /// Liveness mode: checks that a random subset of the peers converges. The subset forms a star:
    /// each peer reaches the hub, and some reach others too.
    private long settleSubset() {
        nemesis.endAll();
        List<SimulatedPeer> subset = new ArrayList<>(mesh.peers);
        List<SimulatedPeer> rest = new ArrayList<>();
        int size = 2 + random.nextInt(mesh.peers.size() - 2);
        while (subset.size() > size) {
            rest.add(subset.remove(random.nextInt(subset.size())));
        }
        for (SimulatedPeer peer : rest) {
            if (peer.isRunning() && subset.stream().noneMatch(one -> one.id().equals(peer.id()))) {
                peer.unplug();
                mesh.connectionsEnd();
            } else {
                // End the peer instead of unplugging it. That cancels a pending restart with a new
                // id, and keeps an unplugged clone from attracting half of the messages for its
                // original.
                peer.end();
            }
        }
        SimulatedPeer hub = subset.getFirst();
        for (SimulatedPeer one : subset) {
            for (SimulatedPeer other : subset) {
                if (one != hub
                        && other != hub
                        && one.number < other.number
                        && random.nextInt(3) > 0) {
                    mesh.block(one, other);
                    mesh.block(other, one);
                }
            }
        }
        subset.stream()
                .filter(peer -> !peer.isRunning())
                .forEach(peer -> mesh.start(peer, Users.description(peer)));
        Settlement settlement = new Settlement(mesh, subset);
        long settled = settlement.await(SUBSET_CONVERGED_WITHIN);
        settlement.checkNames();
        settlement.checkRules();
        return settled;
    }
}
