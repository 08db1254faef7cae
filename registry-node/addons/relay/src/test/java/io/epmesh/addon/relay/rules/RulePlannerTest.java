package io.epmesh.addon.relay.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.MappingChange;
import io.epmesh.names.FullName;
import io.epmesh.names.MeshState;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RulePlannerTest {
    private static final Effect SLOW = new Effect.Slow(Duration.ofMillis(5), Duration.ZERO);

    private final RuleStore store = new RuleStore();

    @Test
    void fix_withBroaderRules_removesExactRuleAndReportsOthers() {
        add(sides("h1", "h2"), SLOW);
        add(sides("a@h1", "b@h2,c@h3"), SLOW);
        add(sides("a@h1", "b@h2"), Effect.stall());

        RulePlanner.Plan plan = store.fix(sides("b@h2", "a@h1"));

        assertThat(plan.removed()).isOne();
        assertThat(plan.remaining())
                .map(Rule::toString)
                .containsExactly(
                        "*@h1 | *@h2: slow 5 ms", "a@h1 | b@h2 and 1 more pair: slow 5 ms");
    }

    @Test
    void fix_partOfAHostOrOfAnIsolatedSide_removesNothing() {
        add(sides("h1", "h2"), Effect.stall());
        add(sides("c@h3,d@h3", "*"), Effect.stall());

        assertThat(store.fix(sides("a@h1", "h2")).removed()).isZero();
        assertThat(store.fix(sides("c@h3", "*")).removed()).isZero();
        assertThat(store.effect("c@h3", "d@h3")).isEqualTo(Effect.open());
    }

    @Test
    void fix_byOtherNamesOfTheNodes_endsTheirRule() {
        store.mesh.describe(1, "10.0.0.1", "h1");
        store.mesh.describe(2, "10.0.0.2", "h2", "10.0.0.2");
        store.mesh.register(1, MeshState.assumed("a@h1", 1));
        add(sides("a@127.0.0.1", "b@10.0.0.2"), Effect.stall());

        assertThat(store.fix(sides("a@h1", "h2")).removed()).isOne();
    }

    @Test
    void fix_pairWithoutARule_isStoredSinceItMayBeCutElsewhere() {
        Sides sides = sides("x@h7", "y@h8");

        assertThat(store.fix(sides).changes())
                .containsExactly(
                        MappingChange.put(
                                sides.pairs().getFirst().key(), PairValue.fix("h1").encode()));
    }

    @Test
    void partition_replacingAnother_neverOpensWhatBothCut() {
        add(Partition.parse(List.of(List.of("a@h1", "c@h3"), List.of("b@h2"))), Effect.stall());
        store.history.clear();

        add(Partition.parse(List.of(List.of("h1"), List.of("h2", "h3"))), Effect.stall());

        assertThat(store.history)
                .map(it ->
                        it.effect(
                                FullName.parse("a@h1"),
                                FullName.parse("b@h2"),
                                store.mesh.table(1)))
                .containsOnly(Effect.stall());
        assertThat(store.effect("b@h2", "c@h3")).isEqualTo(Effect.open());
    }

    /// Uses the two formats in which earlier releases stored a cut: without an origin, and with an
    /// origin that lacks the `form` field.
    @ParameterizedTest
    @ValueSource(strings = {"", "01" + "00000000000000ff" + "00"})
    void end_ruleOfAnEarlierRelease_endsAllItsPairs(String origin) {
        Bytes value =
                Bytes.copyOf(
                        HexFormat.of()
                                .parseHex(
                                        "020000000000000000".repeat(2)
                                                + "00".repeat(8)
                                                + "00026831"
                                                + origin));
        store.write(
                sides("a@h1,b@h1", "c@h2").pairs().stream()
                        .map(it -> MappingChange.put(it.key(), value))
                        .toList());
        RuleId stored = store.history.getLast().rules().getFirst().id();
        add(sides("a@h1", "c@h2"), SLOW);
        assertThat(store.effect("a@h1", "c@h2")).isEqualTo(Effect.stall());

        store.write(store.planner().end(stored).changes());

        assertThat(store.effect("a@h1", "c@h2")).isEqualTo(SLOW);
        assertThat(store.effect("b@h1", "c@h2")).isEqualTo(Effect.open());
    }

    private void add(Links links, Effect effect) {
        store.add(new RuleRequest(links, effect, false, Optional.empty()));
    }

    private static Sides sides(String left, String right) {
        return Sides.parse(List.of(left.split(",")), List.of(right.split(",")));
    }
}
