package io.epmesh.gossip.stack;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.jgroups.Address;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;

class ReviewPaceTest {
    private static final Set<Address> VIEW = Set.of(new UUID(0, 1));

    private final ReviewPace pace = new ReviewPace();

    @Test
    void isDue_settled_atTheTenthTurn_andUntilSettledAgain() {
        assertThat(pace.isDue(VIEW, false)).isTrue();
        pace.settled(VIEW);
        for (int turn = 1; turn <= 12; turn++) {
            assertThat(pace.isDue(VIEW, false)).isEqualTo(turn >= 10);
        }
    }

    @Test
    void isDue_newViewOrWarning_atOnce() {
        pace.settled(VIEW);
        assertThat(pace.isDue(Set.of(new UUID(0, 2)), false)).isTrue();
        pace.settled(VIEW);
        assertThat(pace.isDue(VIEW, true)).isTrue();
        assertThat(pace.isDue(VIEW, false)).isTrue();
    }
}
