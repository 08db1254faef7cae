package io.epmesh.api.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DivergenceTimesTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Set<String> SPLIT = Set.of("a", "b");

    private DivergenceTimes divergence = DivergenceTimes.NONE;

    @Test
    void checks_allAgree_recordNoPeriod() {
        check(true, 1);
        check(true, 2);
        assertThat(divergence.summary()).isEqualTo(DivergenceTimes.Summary.NONE);
    }

    @Test
    void period_lastsFromFirstDifferenceToFirstAgreement() {
        check(true, 1);
        check(false, 2);
        check(false, 3);
        assertThat(divergence.summary().differing()).contains(Duration.ofSeconds(1));
        check(true, 4);
        assertThat(divergence.summary().differing()).isEmpty();
        assertThat(divergence.summary().last()).contains(Duration.ofSeconds(2));
    }

    @Test
    void period_endsDuringLongGap_isDiscarded() {
        check(false, 1);
        check(true, 60);
        assertThat(divergence.summary()).isEqualTo(DivergenceTimes.Summary.NONE);
    }

    /// In a busy mesh, any check may see a change that is still propagating.
    @Test
    void differences_farApart_areSeparatePeriods() {
        check(false, 1);
        check(false, 30);
        assertThat(divergence.summary().differing()).contains(Duration.ZERO);
    }

    @Test
    void sameDifference_withinAMinute_isOnePeriod() {
        divergence = divergence.checked(false, SPLIT, 0).checked(false, SPLIT, 60 * SECOND);
        assertThat(divergence.summary().differing()).contains(Duration.ofMinutes(1));
        divergence = divergence.checked(false, SPLIT, 121 * SECOND);
        assertThat(divergence.summary().differing()).contains(Duration.ZERO);
    }

    /// The late peer must have answered in between. Otherwise it would have been declared dead, and
    /// no longer be queried.
    @Test
    void peerThatIsLateTwice_startsSeparatePeriods() {
        divergence = divergence.checked(false, Set.of("a"), 0);
        divergence = divergence.checked(false, Set.of("a"), 30 * SECOND);
        assertThat(divergence.summary().differing()).contains(Duration.ZERO);
    }

    @Test
    void period_checkedAtDashboardInterval_isMeasured() {
        check(false, 1);
        check(false, 4);
        check(true, 8);
        assertThat(divergence.summary().last()).contains(Duration.ofSeconds(7));
    }

    @Test
    void p99_isOfTheNewestHundred() {
        long now = 0;
        for (int i = 1; i <= 150; i++) {
            divergence = divergence.checked(false, SPLIT, now);
            now += i == 150 || i <= 50 ? SECOND : SECOND / 10;
            divergence = divergence.checked(true, Set.of("a"), now);
        }
        assertThat(divergence.summary().count()).isEqualTo(100);
        assertThat(divergence.summary().last()).contains(Duration.ofSeconds(1));
        assertThat(divergence.summary().p99()).contains(Duration.ofMillis(100));
    }

    /// Records a check. Each disagreement gets digests that no earlier check had.
    private void check(boolean agree, long seconds) {
        divergence =
                divergence.checked(
                        agree,
                        agree ? Set.of("a") : Set.of("a", "at " + seconds),
                        seconds * SECOND);
    }
}
