package io.epmesh.addon.relay.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.rules.KnownRules.Time;
import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.Mapping.Candidate;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.WriterId;
import io.epmesh.names.FullName;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.NodePattern;
import io.epmesh.names.table.NameTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

class KnownRulesTest {
    private static final long WALL = 1_700_000_000_000L;
    private static final NodePair PAIR =
            NodePair.of(NodePattern.parse("a@h1"), NodePattern.parse("b@h2"));
    private static final FullName A = FullName.parse("a@h1");
    private static final FullName B = FullName.parse("b@h2");

    private final KnownRules knownRules = new KnownRules();
    private PMap<Key, Mapping> mappings = HashTreePMap.empty();
    private long writers;

    @Test
    void table_concurrentFix_cancelsEvenANewerCut() {
        store(PAIR.key(), put(100, cut("ever")), put(50, PairValue.fix("h2")));
        assertThat(table(0).entries()).isEmpty();
        store(PAIR.key(), put(100, cut("ever")));
        assertThat(effect(A, B)).isEqualTo(Effect.stall());
        assertThat(effect(B, A)).isEqualTo(Effect.stall());
    }

    @Test
    void table_concurrentCuts_addUp() {
        store(
                PAIR.key(),
                put(100, value(slow(50), slow(50), "ever")),
                put(50, value(Effect.stall(), Effect.open(), "ever")));
        assertThat(effect(A, B)).isEqualTo(Effect.stall());
        assertThat(effect(B, A)).isEqualTo(slow(50));
    }

    @Test
    void table_undecodableValue_disablesRuleAndIsKept() {
        store(PAIR.key(), put(100, cut("ever")), put(50, Bytes.utf8("?")));
        assertThat(table(0).entries()).isEmpty();
        assertThat(stale(1_000_000)).isEmpty();
    }

    @Test
    void table_timedCut_expiresByMonotonicOrWallClock() {
        store(PAIR.key(), put(0, cut("10m")));
        assertThat(table(599).entries().getFirst().remaining()).contains(Duration.ofSeconds(1));
        assertThat(table(600).entries()).isEmpty();
        assertThat(knownRules.table(new Time(0, WALL + 599_000)).entries()).hasSize(1);
        assertThat(knownRules.table(new Time(0, WALL + 600_000)).entries()).isEmpty();
        assertThat(knownRules.table(new Time(seconds(600), WALL - 86_400_000)).entries()).isEmpty();
        store(PAIR.key(), put(0, cut("ever")));
        assertThat(table(100_000_000).entries()).hasSize(1);
    }

    @Test
    void table_laterCut_countsFromItsOwnBeginning() {
        store(PAIR.key(), put(0, cut("10m")));
        take(seconds(300));
        store(PAIR.key(), put(300_000, cut("10m")), seconds(300));
        assertThat(knownRules.table(new Time(seconds(899), WALL + 899_000)).entries()).hasSize(1);
        assertThat(knownRules.table(new Time(seconds(900), WALL + 900_000)).entries()).isEmpty();
    }

    @Test
    void table_unrelatedOrMalformedKeys_areIgnored() {
        store(new Key(NodeMapping.KIND, Bytes.utf8("a@h1 b@h2")), put(0, cut("ever")));
        store(new Key(NodePair.KIND, Bytes.utf8("nonsense")), put(0, cut("ever")));
        assertThat(table(0).entries()).isEmpty();
        assertThat(knownRules.size()).isEqualTo(1);
    }

    @Test
    void effect_severalRules_mostSevereWins() {
        store(PAIR.key(), put(0, value(slow(50), slow(50), "ever")));
        store(pair("h1", "*@h2").key(), put(0, value(slow(70), Effect.open(), "ever")));
        assertThat(effect(A, B)).isEqualTo(slow(70));
        assertThat(effect(B, A)).isEqualTo(slow(50));
        store(pair("a@*", "b*@h2").key(), put(0, cut("ever")));
        assertThat(effect(A, B)).isEqualTo(Effect.stall());
        store(pair("?@h1", "h2").key(), put(0, value(Effect.reset(), Effect.reset(), "ever")));
        assertThat(effect(A, B)).isEqualTo(Effect.reset());
        assertThat(effect(A, FullName.parse("c@h3"))).isEqualTo(Effect.open());
    }

    @Test
    void effect_oneWayRule_affectsOnlyLeftToRight() {
        for (String[] direction : new String[][] {{"a@h1", "b@h2"}, {"b@h2", "a@h1"}}) {
            RuleRequest request =
                    new RuleRequest(
                            Sides.parse(List.of(direction[0]), List.of(direction[1])),
                            Effect.stall(),
                            true,
                            Optional.empty());
            request.values("h1", new RuleId(1), Optional.empty())
                    .forEach((pair, value) -> store(pair.key(), put(0, value)));
            FullName from = FullName.parse(direction[0]);
            FullName to = FullName.parse(direction[1]);
            assertThat(effect(from, to)).isEqualTo(Effect.stall());
            assertThat(effect(to, from)).isEqualTo(Effect.open());
        }
    }

    @Test
    void stale_cutKnownForItsWholeDuration_isRemoved() {
        Candidate cut = put(0, cut("10m"));
        store(PAIR.key(), cut);
        assertThat(stale(599)).isEmpty();
        assertThat(stale(600)).containsExactly(MappingChange.end(PAIR.key(), Set.of(cut.dot())));
        // A wall clock that is ahead ends the cut here, but must not remove it for the others.
        assertThat(knownRules.stale(new Time(0, WALL + 3_600_000))).isEmpty();
        assertThat(knownRules.stale(new Time(seconds(3_600), WALL))).hasSize(1);
    }

    @Test
    void stale_fixAfterADay_isRemovedWithConcurrentCuts() {
        Candidate cut = put(0, cut("ever"));
        Candidate fix = put(1, PairValue.fix("h2"));
        store(PAIR.key(), cut, fix);
        assertThat(stale(86_399)).isEmpty();
        assertThat(stale(86_400))
                .containsExactly(MappingChange.end(PAIR.key(), Set.of(cut.dot(), fix.dot())));
        store(PAIR.key(), cut);
        assertThat(stale(86_400_000)).as("for ever").isEmpty();
    }

    @Test
    void stale_afterARestart_goesByTheWallClockADayLater() {
        store(PAIR.key(), put(0, cut("10h")));
        assertThat(knownRules.stale(new Time(seconds(3_599), WALL + 1_000_000_000))).isEmpty();
        assertThat(knownRules.stale(new Time(seconds(3_600), WALL + 122_399_000))).isEmpty();
        assertThat(knownRules.stale(new Time(seconds(3_600), WALL + 122_400_000))).hasSize(1);
    }

    @Test
    void effect_concurrentFixOfOneIsolatedNode_keepsItsGroupTogether() {
        new RuleRequest(
                        Sides.parse(List.of("a@h1", "b@h2"), List.of("*")),
                        Effect.stall(),
                        false,
                        Optional.empty())
                .values("h1", new RuleId(1), Optional.empty())
                .forEach((pair, value) -> {
                    if (pair.high().matches(A)) {
                        store(pair.key(), put(0, value), put(1, PairValue.fix("h2")));
                    } else {
                        store(pair.key(), put(0, value));
                    }
                });

        assertThat(effect(A, B)).isEqualTo(Effect.open());
        assertThat(effect(B, FullName.parse("c@h3"))).isEqualTo(Effect.stall());
    }

    @Test
    void nextEnd_isThatOfTheShortestRule() {
        store(PAIR.key(), put(0, cut("100ms")), put(0, cut("2s")), put(0, cut("ever")));

        assertThat(knownRules.nextEnd(new Time(0, WALL))).contains(Duration.ofMillis(100));
        assertThat(knownRules.nextEnd(new Time(seconds(2), WALL))).isEmpty();
    }

    private Effect effect(FullName from, FullName to) {
        return table(0).effect(from, to, NameTable.empty(MeshState.id(1)));
    }

    private static NodePair pair(String one, String other) {
        return NodePair.of(NodePattern.parse(one), NodePattern.parse(other));
    }

    private static Effect slow(int millis) {
        return new Effect.Slow(Duration.ofMillis(millis), Duration.ZERO);
    }

    private static PairValue cut(String lasts) {
        return value(Effect.stall(), Effect.stall(), lasts);
    }

    private static PairValue value(Effect up, Effect down, String lasts) {
        return new PairValue(up, down, RuleRequest.lasts(lasts), "h1");
    }

    private Candidate put(long millis, PairValue value) {
        return put(millis, value.encode());
    }

    private Candidate put(long millis, Bytes value) {
        return new Candidate(new Dot(new WriterId(1, ++writers), 1), WALL + millis, value);
    }

    private void store(Key key, Candidate... candidates) {
        mappings = mappings.plus(key, new Mapping(key, List.of(candidates)));
        knownRules.update(snapshot(), List.of(key), new Time(0, WALL));
    }

    private void store(Key key, Candidate candidate, long nanos) {
        mappings = mappings.plus(key, new Mapping(key, List.of(candidate)));
        knownRules.update(snapshot(), List.of(key), new Time(nanos, WALL));
    }

    private void take(long nanos) {
        knownRules.update(snapshot(), new ArrayList<>(mappings.keySet()), new Time(nanos, WALL));
    }

    private Snapshot snapshot() {
        return new Snapshot(MeshState.id(1), HashTreePMap.empty(), mappings);
    }

    /// The cuts this many seconds after all were first seen; the wall clock stands still.
    private RuleTable table(long seconds) {
        return knownRules.table(new Time(seconds(seconds), WALL));
    }

    private List<MappingChange> stale(long seconds) {
        return knownRules.stale(new Time(seconds(seconds), WALL));
    }

    private static long seconds(long seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }
}
