package io.epmesh.simulator;

import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.wire.MappingWrite;
import io.epmesh.gossip.wire.MappingWrite.Put;
import io.epmesh.names.cuts.CableOrder;
import io.epmesh.names.cuts.CutEntry;
import io.epmesh.names.cuts.EffectiveCuts;
import io.epmesh.names.cuts.NodePair;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Records every cable order of any peer, with what that peer knew at the time. It derives from
/// this which orders hold, not from what the core calls superseded.
final class CutOracle {
    /// How long temporary orders last.
    static final Duration BRIEF = Duration.ofSeconds(2);

    private static final Comparator<Put> WINNER_FIRST =
            Comparator.comparingLong(Put::wallMillis).thenComparing(Put::dot).reversed();

    private final Map<Key, List<Given>> byKey = new HashMap<>();

    /// One write, with the number of writes that its writer knew of each writer.
    private record Given(MappingWrite write, Map<WriterId, Long> known, long at) {
        boolean knew(Dot dot) {
            return known.getOrDefault(dot.writer(), 0L) >= dot.counter()
                    || (dot.writer().equals(write.dot().writer())
                            && dot.counter() < write.dot().counter());
        }

        /// Whether it ends a put. An order ends all puts that it knew, a sweep those that it names.
        boolean ends(Put put) {
            return write instanceof Put ? knew(put.dot()) : write.superseded().contains(put.dot());
        }
    }

    void staged(Writes.Batch batch, Mappings known, long now) {
        Map<WriterId, Long> counters = Map.of();
        for (MappingWrite write : batch.writes()) {
            if (write.key().kind() == NodePair.KIND) {
                counters = counters.isEmpty() ? known.counters() : counters;
                if (write instanceof MappingWrite.Remove sweep) {
                    checkSweep(sweep, now);
                }
                byKey.computeIfAbsent(write.key(), _ -> new ArrayList<>())
                        .add(new Given(write, counters, now));
            }
        }
    }

    /// A sweep removes an expired cut and the orders it overrode. No fix is old enough here.
    private void checkSweep(MappingWrite.Remove sweep, long now) {
        Set<Dot> named = new HashSet<>(sweep.superseded());
        List<Given> ended =
                byKey.getOrDefault(sweep.key(), List.of()).stream()
                        .filter(given -> named.contains(given.write().dot()))
                        .toList();
        for (Given given : ended) {
            if (order((Put) given.write()).isFix()) {
                throw new Violation(Invariant.FIX_WINS, "a sweep removed a fix: %s", given.write());
            }
        }
        boolean isOver =
                ended.stream()
                        .anyMatch(given ->
                                order((Put) given.write()).lasts().isPresent()
                                        && now - given.at() >= BRIEF.toNanos());
        if (!isOver) {
            throw new Violation(Invariant.FIX_WINS, "a sweep removed unexpired orders: %s", ended);
        }
    }

    /// Checks the permanent orders that a peer shows: if it knows a fix that is later than a cut,
    /// or concurrent with it, the pair is open.
    ///
    /// @param known the mappings that the peer knows
    void check(Object observer, Mappings known, EffectiveCuts table) {
        Map<WriterId, Long> counters = known.counters();
        byKey.forEach((key, all) -> {
            List<Given> here =
                    all.stream()
                            .filter(given ->
                                    counters.getOrDefault(given.write().dot().writer(), 0L)
                                            >= given.write().dot().counter())
                            .toList();
            NodePair pair = NodePair.of(key).orElseThrow();
            Optional<CableOrder> expected = standing(here);
            Optional<CutEntry> shown = table.at(pair);
            if (expected.isPresent() && expected.get().lasts().isPresent()) {
                return; // expired, or soon will
            }
            boolean isRight =
                    expected.isEmpty()
                            ? shown.isEmpty()
                            : shown.isPresent()
                                    && shown.get().lowToHigh().equals(expected.get().lowToHigh())
                                    && shown.get().highToLow().equals(expected.get().highToLow());
            if (!isRight) {
                throw new Violation(
                        Invariant.FIX_WINS,
                        "%s shows %s for %s (expected: %s)",
                        observer,
                        shown,
                        pair,
                        expected);
            }
        });
    }

    /// The order that holds; empty if the pair is open.
    private static Optional<CableOrder> standing(List<Given> all) {
        List<Put> standing = new ArrayList<>();
        for (Given given : all) {
            if (given.write() instanceof Put put
                    && all.stream().noneMatch(other -> other.ends(put))) {
                standing.add(put);
            }
        }
        boolean isFixed = standing.stream().anyMatch(put -> order(put).isFix());
        return isFixed
                ? Optional.empty()
                : standing.stream().min(WINNER_FIRST).map(CutOracle::order);
    }

    private static CableOrder order(Put put) {
        return CableOrder.decode(put.value()).orElseThrow();
    }
}
