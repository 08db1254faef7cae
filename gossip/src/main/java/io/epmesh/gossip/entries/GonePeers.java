package io.epmesh.gossip.entries;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.Rings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/// Peers that are gone. One of them is tried now and then, which lets partitions heal, and those
/// that stay away are forgotten. Owned by the gossip thread.
final class GonePeers {
    /// The longest pause between two attempts in a small mesh. Each may open two connections, so in
    /// a large one, where many peers try, the pause is longer.
    private static final long TRY_NANOS = 1_500_000_000L;

    private static final long SHORTEST_NANOS = TRY_NANOS / 3;

    /// If many are gone and few are left, these try all of them within this time, unless that needs
    /// shorter pauses.
    private static final long ROUND_NANOS = 5_000_000_000L;

    /// An orphan's entries are dropped after a day of silence.
    static final long KEEP_NANOS = 24 * 3_600_000_000_000L;

    /// How long to remember that an owner left. All peers have long dropped its entries by then, so
    /// none can bring them back, even if its clock stood still for days.
    static final long FORGOTTEN_NANOS = 7 * KEEP_NANOS;

    private final Owners owners;
    private final RandomGenerator random;

    /// Those that have not been tried in this round.
    private final List<PeerId> untried = new ArrayList<>();

    /// How many there were at the start of the round.
    private int missing;

    private long triedAt;

    GonePeers(Owners owners, RandomGenerator random, long now) {
        this.owners = owners;
        this.random = random;
        this.triedAt = now - TRY_NANOS;
    }

    /// The one to try now, if it is time. Each has its turn, since the only one that would answer
    /// may be among many that never will.
    Optional<Owner> due(long now) {
        if (now - triedAt < pause()) {
            return Optional.empty();
        }
        triedAt = now;
        age(now);
        untried.removeIf(id -> owners.find(id).filter(Owner::isMissing).isEmpty());
        if (untried.isEmpty()) {
            owners.all().stream().filter(Owner::isMissing).map(Owner::id).forEach(untried::add);
            Collections.shuffle(untried, random);
            missing = untried.size();
        }
        return untried.isEmpty() ? Optional.empty() : owners.find(untried.removeLast());
    }

    /// How long until the next attempt.
    long dueIn(long now) {
        return missing == 0 ? Long.MAX_VALUE : triedAt + pause() - now;
    }

    private long pause() {
        int running = owners.running().size();
        long longest = Math.max(1, running / Rings.EVERYBODY) * TRY_NANOS;
        long inTurn = ROUND_NANOS * running / Math.max(1, missing);
        return Math.clamp(inTurn, SHORTEST_NANOS, longest);
    }

    private void age(long now) {
        for (Owner owner : List.copyOf(owners.all())) {
            if (owner.isOrphaned() && owner.silentNanos(now) > KEEP_NANOS) {
                owners.forget(owner);
            } else if (!owner.isLiving()
                    && !owner.isOrphaned()
                    && owner.silentNanos(now) >= FORGOTTEN_NANOS) {
                owners.drop(owner);
            }
        }
    }
}
