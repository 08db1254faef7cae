package io.epmesh.addon.relay.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.epmesh.names.NodePattern;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RuleRequestTest {
    private static final Sides SIDES =
            Sides.parse(List.of("a@h1", "b@h1"), List.of("c@h2", "d@h2", "c@h2"));

    @Test
    void values_twoSides_hasOneValuePerPair() {
        RuleRequest request = request(Effect.stall(), false);
        assertThat(request.values("h1", new RuleId(1), Optional.empty())).hasSize(4);
        assertThat(SIDES.pairs()).hasSize(4);
        assertThat(SIDES).hasToString("a@h1,b@h1 | c@h2,d@h2");
    }

    @Test
    void sides_overlapping_areRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Sides.parse(List.of("a@h1", "b@h1"), List.of("c@h2", "h1")))
                .withMessage(
                        "sides overlap: a node could match both a@h1 and *@h1 (expected: no node"
                                + " in both)");
    }

    @Test
    void sides_oneNodeTwice_selectNothing_andMakeNoRule() {
        Sides same = Sides.parse(List.of("a@h1"), List.of("a@h1"));
        assertThat(same.pairs()).isEmpty();
        for (Effect effect :
                List.of(Effect.stall(), new Effect.Slow(Duration.ofMillis(1), Duration.ZERO))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> new RuleRequest(same, effect, false, Optional.empty()))
                    .withMessageStartingWith("sides overlap");
        }
    }

    @Test
    void sides_oneIncludesTheOther_standsForTheRest() {
        List<String> all = List.of("a@h1", "b@h1", "c@h1");
        assertThat(Sides.parse(List.of("b@h1"), all)).hasToString("b@h1 | a@h1,c@h1");
        assertThat(Sides.parse(all, List.of("c@h1", "a@h1"))).hasToString("b@h1 | c@h1,a@h1");
        assertThatIllegalArgumentException()
                .as("neither side includes the other")
                .isThrownBy(() -> Sides.parse(List.of("a@h1", "d@h1"), all))
                .withMessageStartingWith("sides overlap");
    }

    @Test
    void partition_emptyGroups_areDropped_unlessNoNodeRemains() {
        assertThat(Partition.parse(List.of(List.of("a@h1"), List.of(), List.of("b@h1"))))
                .hasToString("a@h1 | b@h1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Partition.parse(List.of(List.of(), List.of())))
                .withMessageStartingWith("groups: no node");
    }

    @Test
    void sides_emptyOrTooLarge_areRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Sides.parse(List.of(), List.of("h1")))
                .withMessageStartingWith("sides: the first has no node");
        List<NodePattern> many =
                IntStream.range(0, 1_001)
                        .boxed()
                        .map(i -> NodePattern.parse("n" + i + "@h1"))
                        .toList();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Sides(many, List.of(NodePattern.parse("h2"))))
                .withMessageStartingWith("pairs: ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"-5m", "10", "m", "1.5ms", "1,5h", "10  m", "", "forever", "9999999999s"})
    void lasts_malformed_isRefused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RuleRequest.lasts(text))
                .withMessageStartingWith("for: '" + text + "' (expected: 100ms..365d");
    }

    @Test
    void lasts_wellFormed_isRead() {
        assertThat(RuleRequest.lasts("ever")).isEmpty();
        assertThat(RuleRequest.lasts("90s")).contains(Duration.ofSeconds(90));
        assertThat(RuleRequest.lasts("2h")).contains(Duration.ofHours(2));
        assertThat(RuleRequest.lasts("1d")).contains(Duration.ofDays(1));
    }

    @Test
    void delay_withASpaceOrAsZero_isRead_andAnErrorNamesItsField() {
        assertThat(RuleRequest.delay("latency", "50ms")).isEqualTo(Duration.ofMillis(50));
        assertThat(RuleRequest.delay("latency", "50 ms")).isEqualTo(Duration.ofMillis(50));
        assertThat(RuleRequest.delay("latency", "0")).isZero();
        assertThat(Bandwidth.parse("500 kB/s")).isEqualTo(new Bandwidth(500_000));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RuleRequest.delay("jitter", "50"))
                .withMessageStartingWith("jitter: '50' (expected: ");
    }

    @Test
    void request_outOfRange_isRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> request(Effect.reset(), true));
        assertThatIllegalArgumentException().isThrownBy(() -> request(Effect.open(), false));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> request(new Effect.Slow(Duration.ZERO, Duration.ZERO), false));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Effect.Slow(Duration.ofSeconds(61), Duration.ZERO));
        for (Duration lasts : List.of(Duration.ZERO, Duration.ofMillis(99), Duration.ofDays(366))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() ->
                            new RuleRequest(SIDES, Effect.stall(), false, Optional.of(lasts)));
        }
    }

    private static RuleRequest request(Effect effect, boolean oneWay) {
        return new RuleRequest(SIDES, effect, oneWay, Optional.empty());
    }
}
