package io.epmesh.core.mesh;

import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Key;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.pcollections.PMap;

/// Turns this peer's probes of the nodes of one unreachable peer into a verification: the gossiped
/// map from each node to its check result. Used by one round of probes at a time.
///
/// One elected peer, the verifier, probes all the nodes. A node that it cannot reach may be healthy
/// behind a bad network path, so the verifier first only omits that node from the verification,
/// which keeps the node listed. Other peers, the witnesses, probe the nodes that are omitted or
/// marked `GONE`, and add those that answer. The verifier marks a node `GONE` if no witness has
/// added it in time. This needs no extra message type.
final class OrphanCheckResults {
    /// How long the verifier waits for witnesses. A witness needs up to 3 s until its next round,
    /// and 2 s for that round.
    static final long WITNESS_NANOS = 5_500_000_000L;

    /// A node that is `GONE` is still probed in every round for this long, in case it comes back.
    private static final long RECENT_NANOS = 30_000_000_000L;

    /// The interval at which all nodes are probed, also those that have been `GONE` for longer.
    private static final long FULL_ROUND_NANOS = 60_000_000_000L;

    /// The result of probing one node.
    enum Probe {
        PROVEN,
        ACCEPTS,
        /// Its port is closed, or another node has it.
        REFUSED,
        UNREACHABLE
    }

    /// When each node was omitted from the verification. For a node that never had a check result,
    /// `orphanedAt` applies.
    private final Map<Key, Long> leftOutAt = new HashMap<>();

    private final long orphanedAt;

    /// The nodes that have refused a probe. Only the first refusal marks a node `GONE` at once. If
    /// a witness then reaches the node, the refusal came from a firewall, and the name must not
    /// flap with each round.
    private final Set<Key> refused = new HashSet<>();

    /// When this peer first saw that each node is `GONE`.
    private final Map<Key, Long> goneAt = new HashMap<>();

    private long fullRoundAt;

    OrphanCheckResults(long orphanedAt) {
        this.orphanedAt = orphanedAt;
        this.fullRoundAt = orphanedAt;
    }

    /// Begins a round, and returns the nodes that it leaves out because they are long gone.
    Set<Key> skippedInRound(PMap<Key, EntryCheckResult> verification, long now) {
        goneAt.keySet().removeIf(node -> verification.get(node) != EntryCheckResult.GONE);
        verification.forEach((node, result) -> {
            if (result == EntryCheckResult.GONE) {
                goneAt.putIfAbsent(node, now);
            }
        });
        if (now - fullRoundAt >= FULL_ROUND_NANOS) {
            fullRoundAt = now;
            return Set.of();
        }
        Set<Key> skipped = new HashSet<>(goneAt.keySet());
        skipped.removeIf(node -> now - goneAt.getOrDefault(node, now) < RECENT_NANOS);
        return Set.copyOf(skipped);
    }

    /// Whether witnesses probe a node.
    static boolean needsWitness(PMap<Key, EntryCheckResult> verification, Key node) {
        return verification.getOrDefault(node, EntryCheckResult.GONE) == EntryCheckResult.GONE;
    }

    /// The verification that a witness publishes: the current one plus the nodes that answered.
    static PMap<Key, EntryCheckResult> ofWitness(
            PMap<Key, EntryCheckResult> verification, Map<Key, Probe> probes) {
        PMap<Key, EntryCheckResult> next = verification;
        for (Map.Entry<Key, Probe> probe : probes.entrySet()) {
            next =
                    switch (probe.getValue()) {
                        case PROVEN -> next.plus(probe.getKey(), EntryCheckResult.PROVEN);
                        case ACCEPTS -> next.plus(probe.getKey(), EntryCheckResult.ACCEPTS);
                        case REFUSED, UNREACHABLE -> next;
                    };
        }
        return next;
    }

    /// The verification that the verifier publishes after a round of probes.
    PMap<Key, EntryCheckResult> ofVerifier(
            PMap<Key, EntryCheckResult> verification, Map<Key, Probe> probes, long now) {
        PMap<Key, EntryCheckResult> next = ofWitness(verification, probes);
        for (Map.Entry<Key, Probe> probe : probes.entrySet()) {
            Key node = probe.getKey();
            next =
                    switch (probe.getValue()) {
                        case PROVEN, ACCEPTS -> next;
                        case REFUSED ->
                                refused.add(node)
                                        ? next.plus(node, EntryCheckResult.GONE)
                                        : unreachable(next, node, now);
                        case UNREACHABLE -> unreachable(next, node, now);
                    };
        }
        return next;
    }

    private PMap<Key, EntryCheckResult> unreachable(
            PMap<Key, EntryCheckResult> verification, Key node, long now) {
        if (!needsWitness(verification, node)) {
            leftOutAt.put(node, now);
            return verification.minus(node);
        }
        return now - leftOutAt.getOrDefault(node, orphanedAt) >= WITNESS_NANOS
                ? verification.plus(node, EntryCheckResult.GONE)
                : verification;
    }
}
