package io.epmesh.names.cuts;

import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.Mapping.Candidate;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.names.NodePattern;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// All orders for cables that a peer knows, and since when. Owned by one thread.
///
/// ```
/// remove-wins   if several orders for a pair were given without knowledge of each other, a fix
///               counts, or else the winner of the mapping. A later order replaces all it saw.
/// age           of an order: since it became known here, or since it was given by the wall clock,
///               whichever is longer. In doubt a cable is open.
/// stale         orders can be removed: a cut that was known here for its whole duration, and a fix
///               after a day. A cut from a partition that lasted longer may then come back.
/// ```
public final class KnownCuts {
    /// The most pairs with an order in the mesh, including fixes. Further orders of this host are
    /// refused.
    public static final int LIMIT = 10_000;

    private static final Duration FIX_RETENTION = Duration.ofDays(1);

    /// A wall clock may be wrong. It makes an order stale only this long after its end, and only if
    /// the order was known here for [#MIN_KNOWN].
    private static final Duration WALL_GRACE = Duration.ofDays(1);

    private static final Duration MIN_KNOWN = Duration.ofHours(1);

    private final Map<Key, Mapping> byKey = new TreeMap<>();

    /// Invariant: has exactly the dots of `byKey`.
    private final Map<Dot, Long> knownSince = new HashMap<>();

    /// An instant on both the monotonic and the wall clock.
    ///
    /// @param nanos of a monotonic clock
    /// @param wallMillis since 1970
    public record Time(long nanos, long wallMillis) {}

    public KnownCuts() {}

    /// Reads the current values of some keys.
    ///
    /// @param keys that may have changed, of any kind
    public void take(Snapshot snapshot, Collection<Key> keys, Time now) {
        for (Key key : keys) {
            if (key.kind() == NodePair.KIND) {
                Mapping before = byKey.remove(key);
                Mapping after = snapshot.mappings().get(key);
                if (after != null) {
                    byKey.put(key, after);
                    after.candidates().forEach(c -> knownSince.putIfAbsent(c.dot(), now.nanos()));
                }
                if (before != null) {
                    before.candidates().stream()
                            .filter(c -> after == null || !after.candidates().contains(c))
                            .forEach(c -> knownSince.remove(c.dot()));
                }
            }
        }
    }

    /// {@return number of pairs with an order, including fixes}
    public int size() {
        return byKey.size();
    }

    /// Whether there is an order for a pair, even if it is a fix or has ended.
    public boolean has(NodePair pair) {
        return byKey.containsKey(pair.key());
    }

    /// {@return the orders that apply now}
    public EffectiveCuts table(Time now) {
        List<CutEntry> entries = new ArrayList<>();
        byKey.values()
                .forEach(mapping ->
                        NodePair.of(mapping.key())
                                .flatMap(pair -> entry(pair, mapping, now))
                                .ifPresent(entries::add));
        Map<NodePattern, Long> groups = new HashMap<>();
        for (CutEntry entry : entries) {
            entry.pair()
                    .isolated()
                    .ifPresent(side ->
                            origin(entry.pair()).ifPresent(it -> groups.put(side, it.id())));
        }
        return new EffectiveCuts(entries, groups);
    }

    private Optional<CableOrder.Origin> origin(NodePair pair) {
        return Optional.ofNullable(byKey.get(pair.key())).flatMap(it -> origin(it.winner()));
    }

    private static Optional<CableOrder.Origin> origin(Candidate candidate) {
        return CableOrder.decode(candidate.value()).flatMap(CableOrder::origin);
    }

    /// {@return the changes that remove a peer's held orders whose sessions have ended}
    ///
    /// @param holding the ids of the requests whose sessions are still open
    public List<MappingChange> released(PeerId self, Set<Long> holding) {
        List<MappingChange> released = new ArrayList<>();
        for (Mapping mapping : byKey.values()) {
            Set<Dot> ended =
                    mapping.candidates().stream()
                            .filter(it ->
                                    origin(it)
                                            .filter(by ->
                                                    by.holder().equals(Optional.of(self))
                                                            && !holding.contains(by.id()))
                                            .isPresent())
                            .map(Candidate::dot)
                            .collect(Collectors.toSet());
            if (!ended.isEmpty()) {
                released.add(MappingChange.end(mapping.key(), ended));
            }
        }
        return released;
    }

    /// {@return the fix of a pair, if it is recent}
    public Optional<CableOrder> fix(NodePair pair) {
        Mapping mapping = byKey.get(pair.key());
        return mapping == null
                ? Optional.empty()
                : mapping.candidates().stream()
                        .flatMap(candidate -> CableOrder.decode(candidate.value()).stream())
                        .filter(CableOrder::isFix)
                        .findFirst();
    }

    /// {@return the changes that remove stale orders}
    public List<MappingChange> stale(Time now) {
        List<MappingChange> stale = new ArrayList<>();
        for (Mapping mapping : byKey.values()) {
            List<Candidate> counting = counting(mapping);
            if (!counting.isEmpty() && counting.stream().allMatch(one -> isStale(one, now))) {
                Set<Dot> dots =
                        mapping.candidates().stream()
                                .map(Candidate::dot)
                                .collect(Collectors.toSet());
                stale.add(MappingChange.end(mapping.key(), dots));
            }
        }
        return stale;
    }

    /// The fixes, or the winner if there are none. Empty if an order cannot be read: it comes from
    /// a later version, and may be a fix.
    private static List<Candidate> counting(Mapping mapping) {
        List<Candidate> fixes = new ArrayList<>();
        for (Candidate candidate : mapping.candidates()) {
            Optional<CableOrder> order = CableOrder.decode(candidate.value());
            if (order.isEmpty()) {
                return List.of();
            }
            if (order.get().isFix()) {
                fixes.add(candidate);
            }
        }
        return fixes.isEmpty() ? List.of(mapping.winner()) : fixes;
    }

    private Optional<CutEntry> entry(NodePair pair, Mapping mapping, Time now) {
        List<Candidate> counting = counting(mapping);
        if (counting.isEmpty()) {
            return Optional.empty();
        }
        Candidate winner = counting.getFirst();
        CableOrder order = CableOrder.decode(winner.value()).orElseThrow();
        if (order.isFix()) {
            return Optional.empty();
        }
        Duration known = known(winner, now);
        Duration wallAge = wallAge(winner, now);
        Duration age = known.compareTo(wallAge) >= 0 ? known : wallAge;
        Optional<Duration> remaining = order.lasts().map(lasts -> lasts.minus(age));
        return remaining.isPresent() && !remaining.get().isPositive()
                ? Optional.empty()
                : Optional.of(
                        new CutEntry(
                                pair,
                                order.lowToHigh(),
                                order.highToLow(),
                                remaining,
                                order.writer(),
                                Instant.ofEpochMilli(winner.wallMillis())));
    }

    private boolean isStale(Candidate candidate, Time now) {
        Optional<Duration> kept =
                CableOrder.decode(candidate.value())
                        .flatMap(order ->
                                order.isFix() ? Optional.of(FIX_RETENTION) : order.lasts());
        return kept.isPresent()
                && (known(candidate, now).compareTo(kept.get()) >= 0
                        || (known(candidate, now).compareTo(MIN_KNOWN) >= 0
                                && wallAge(candidate, now).compareTo(kept.get().plus(WALL_GRACE))
                                        >= 0));
    }

    private Duration known(Candidate candidate, Time now) {
        Long since = knownSince.get(candidate.dot());
        if (since == null) {
            throw new IllegalStateException("never seen: " + candidate);
        }
        return Duration.ofNanos(now.nanos() - since);
    }

    private static Duration wallAge(Candidate candidate, Time now) {
        return Duration.ofMillis(now.wallMillis() - candidate.wallMillis());
    }
}
