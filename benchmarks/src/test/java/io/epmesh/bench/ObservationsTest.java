package io.epmesh.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.bench.Observation.State;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ObservationsTest {
    /// A timeout long enough that only a hung test reaches it.
    private static final Duration HANG = Duration.ofMinutes(2);

    private static final Set<State> UP = EnumSet.of(State.UP);

    private final Observations observations = new Observations();

    @Test
    void last_allHostsSeeTheName_returnsTimeOfSlowestHost() throws Exception {
        observations.add(new Observation(1, "a", State.ORPHANED, 10));
        observations.add(new Observation(1, "a", State.UP, 20));
        observations.add(new Observation(2, "b", State.UP, 25));
        observations.add(new Observation(1, "a", State.UP, 30));
        observations.add(new Observation(2, "a", State.UP, 15));

        assertThat(observations.last(Set.of(1, 2), "a", UP, HANG)).hasValue(20);
        assertThat(observations.firstNanos()).isEqualTo(15);
    }

    @Test
    void last_oneHostSeesNothing_returnsEmpty() throws Exception {
        observations.add(new Observation(1, "a", State.UP, 20));

        assertThat(observations.last(Set.of(1, 2), "a", UP, Duration.ofMillis(1))).isEmpty();
    }

    @Test
    void awaitAllUp_allHostsSeeAllNames_returnsTimeOfLastUpdate() throws Exception {
        observations.add(new Observation(1, "a", State.UP, 10));
        observations.add(new Observation(1, "b", State.UP, 20));
        observations.add(new Observation(2, "b", State.UP, 30));
        observations.add(new Observation(1, "a", State.ORPHANED, 40));
        observations.add(new Observation(2, "a", State.UP, 50));
        observations.add(new Observation(2, "other", State.UP, 60));
        observations.add(new Observation(1, "a", State.UP, 70));

        assertThat(observations.awaitAllUp(Set.of(1, 2), Set.of("a", "b"), HANG)).isEqualTo(70);
    }

    @Test
    void awaitAllUp_oneHostMissesAName_timesOutWithProgress() {
        observations.add(new Observation(1, "a", State.UP, 10));

        assertThatThrownBy(() ->
                        observations.awaitAllUp(Set.of(1, 2), Set.of("a"), Duration.ofMillis(1)))
                .isInstanceOf(TimeoutException.class)
                .hasMessage("only 1 of 2 hosts know all names after 0 s");
    }

    @Test
    void count_drainsTheQueue() {
        observations.add(new Observation(1, "a", State.ORPHANED, 10));
        observations.add(new Observation(1, "a", State.UP, 20));

        assertThat(observations.count(State.ORPHANED)).isEqualTo(1);
        assertThat(observations.count(State.ORPHANED)).isZero();
    }
}
