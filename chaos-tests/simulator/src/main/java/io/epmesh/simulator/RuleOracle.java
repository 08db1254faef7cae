package io.epmesh.simulator;

import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.NodePair;
import io.epmesh.addon.relay.rules.PairValue;
import io.epmesh.addon.relay.rules.RuleTable;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.wire.MappingWrite;
import io.epmesh.gossip.wire.MappingWrite.Put;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Records every rule and fix of any peer, with what that peer knew at the time. It derives from
/// this which rules hold, and which ones a new rule or a sweep may remove.
final class RuleOracle {
    /// How long temporary rules last.
    static final Duration BRIEF = Duration.ofSeconds(2);

    private final Map<Key, List<Given>> byKey = new HashMap<>();

    /// One write, with the version vector that its writer had at the time.
    private record Given(MappingWrite write, Map<WriterId, Long> known, long at) {
        boolean knew(Dot dot) {
            return known.getOrDefault(dot.writer(), 0L) >= dot.counter()
                    || (dot.writer().equals(write.dot().writer())
                            && dot.counter() < write.dot().counter());
        }

        /// Whether this write cancels a put. A fix cancels all puts that its writer knew, and any
        /// other write cancels the puts that it lists as superseded.
        boolean ends(Put put) {
            return (write instanceof Put own && value(own).isFix())
                    ? knew(put.dot())
                    : write.superseded().contains(put.dot());
        }
    }

    void staged(Writes.Batch batch, Mappings known, long now) {
        Map<WriterId, Long> counters = Map.of();
        for (MappingWrite write : batch.writes()) {
            if (write.key().kind() == NodePair.KIND) {
                counters = counters.isEmpty() ? known.counters() : counters;

                byKey.computeIfAbsent(write.key(), _ -> new ArrayList<>())
                        .add(new Given(write, counters, now));
            }
        }
    }

    /// Checks that a sweep removes only expired rules. A simulation is too short for a fix to
    /// expire.
    void checkSweep(List<MappingChange> sweep, long now) {
        for (MappingChange change : sweep) {
            for (Given given : byKey.getOrDefault(change.key(), List.of())) {
                if (given.write() instanceof Put put
                        && names(change, put)
                        && (isPermanent(put) || now - given.at() < BRIEF.toNanos())) {
                    throw new Violation(Invariant.FIX_WINS, "a sweep removed %s too early", put);
                }
            }
        }
    }

    /// Checks which puts a new rule supersedes: the fixes that its peer knows, the rules that those
    /// fixes cancel, and rules for the same links. Other permanent rules must stay.
    void checkRule(List<MappingChange> rule, Mappings known) {
        Set<Link> links = new HashSet<>();
        rule.forEach(it ->
                links.add(Link.of(it.key(), it.value().flatMap(PairValue::decode).orElseThrow())));
        Map<Optional<PairValue.Origin>, Set<Link>> others = new HashMap<>();
        for (Key key : byKey.keySet()) {
            for (Put put : inForce(held(key, known))) {
                others.computeIfAbsent(value(put).origin(), _ -> new HashSet<>())
                        .add(Link.of(key, value(put)));
            }
        }
        for (MappingChange change : rule) {
            List<Put> held = held(change.key(), known);
            for (Put put : held) {
                boolean ends =
                        inForce(held).isEmpty() || links.equals(others.get(value(put).origin()));
                if (isPermanent(put) && names(change, put) != ends) {
                    throw new Violation(
                            Invariant.FIX_WINS,
                            "%s must %s %s",
                            change,
                            ends ? "end" : "leave",
                            put);
                }
            }
        }
    }

    private record Link(Key key, boolean isUpOpen, boolean isDownOpen) {
        static Link of(Key key, PairValue value) {
            return new Link(
                    key,
                    value.lowToHigh() instanceof Effect.Open,
                    value.highToLow() instanceof Effect.Open);
        }
    }

    /// Checks that a peer shows every permanent rule that is not superseded, unless the peer knows
    /// a later or concurrent fix.
    ///
    /// @param known the mappings that the peer knows
    void check(Object observer, Mappings known, RuleTable table) {
        Map<WriterId, Long> counters = known.counters();
        byKey.forEach((key, all) -> {
            List<Given> here =
                    all.stream()
                            .filter(given ->
                                    counters.getOrDefault(given.write().dot().writer(), 0L)
                                            >= given.write().dot().counter())
                            .toList();
            NodePair pair = NodePair.of(key).orElseThrow();
            List<Put> inForce =
                    inForce(
                            puts(here)
                                    .filter(put -> here.stream().noneMatch(it -> it.ends(put)))
                                    .toList());
            List<String> expected =
                    inForce.stream()
                            .filter(RuleOracle::isPermanent)
                            .map(RuleOracle::value)
                            .map(it -> it.lowToHigh() + "/" + it.highToLow())
                            .sorted()
                            .toList();
            List<String> shown =
                    table.at(pair).stream()
                            .filter(it -> it.remaining().isEmpty())
                            .map(it -> it.lowToHigh() + "/" + it.highToLow())
                            .sorted()
                            .toList();
            if (!shown.equals(expected) || table.at(pair).size() > inForce.size()) {
                throw new Violation(
                        Invariant.FIX_WINS,
                        "%s shows %s for %s (expected: %s)",
                        observer,
                        table.at(pair),
                        pair,
                        expected);
            }
        });
    }

    /// The puts that a peer holds under a key. [Observer] checks that these are the right ones.
    private List<Put> held(Key key, Mappings known) {
        List<Dot> dots =
                Optional.ofNullable(known.byKey().get(key)).stream()
                        .flatMap(it -> it.candidates().stream())
                        .map(Mapping.Candidate::dot)
                        .toList();
        return puts(byKey.getOrDefault(key, List.of()))
                .filter(it -> dots.contains(it.dot()))
                .toList();
    }

    private static Stream<Put> puts(List<Given> all) {
        return all.stream().map(Given::write).filter(Put.class::isInstance).map(Put.class::cast);
    }

    private static List<Put> inForce(List<Put> livePuts) {
        return livePuts.stream().anyMatch(put -> value(put).isFix()) ? List.of() : livePuts;
    }

    private static boolean names(MappingChange change, Put put) {
        return change.only().map(it -> it.contains(put.dot())).orElse(true);
    }

    private static boolean isPermanent(Put put) {
        return value(put).lasts().isEmpty();
    }

    private static PairValue value(Put put) {
        return PairValue.decode(put.value()).orElseThrow();
    }
}
