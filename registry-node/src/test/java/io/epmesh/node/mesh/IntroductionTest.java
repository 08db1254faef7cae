package io.epmesh.node.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.PeerId;
import io.epmesh.node.mesh.Introduction.Facts;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class IntroductionTest {
    private static final PeerId H1 = new PeerId(0, 1);
    private static final PeerId H2 = new PeerId(0, 2);
    private static final Facts JOINED = new Facts(true, Set.of(H1, H2), false);
    private static final Facts RESOLVING = new Facts(true, Set.of(H1, H2), true);

    private Facts facts = new Facts(false, Set.of(), true);

    /// Overflows during each test.
    private long nanos = Long.MAX_VALUE - 1;

    @Test
    void newHost_waitsSixSecondsFromItsJoin() {
        Introduction introduction = knownTo();
        assertThat(introduction.isOver()).isFalse();
        pass(Duration.ofHours(1));
        assertThat(introduction.isOver()).isFalse();

        facts = JOINED;
        assertEndsInSixSeconds(introduction);
    }

    @Test
    void newHost_slowResolver_waitsSixSecondsFromItsAnswer() {
        Introduction introduction = knownTo();
        facts = RESOLVING;
        assertThat(introduction.isOver()).isFalse();
        pass(Duration.ofSeconds(20));
        assertThat(introduction.isOver()).isFalse();

        facts = JOINED;
        assertEndsInSixSeconds(introduction);
    }

    @Test
    void newHost_hostsFileNeverComplete_endsAnyway() {
        Introduction introduction = knownTo();
        facts = RESOLVING;
        assertThat(introduction.isOver()).isFalse();
        pass(Duration.ofSeconds(30));
        assertEndsInSixSeconds(introduction);
    }

    @Test
    void newHost_laterHosts_doNotProlongItsWait() {
        Introduction introduction = knownTo();
        facts = JOINED;
        assertThat(introduction.isOver()).isFalse();

        facts = new Facts(true, Set.of(H1, H2, new PeerId(0, 3)), true);
        assertEndsInSixSeconds(introduction);
    }

    @Test
    void restart_isOverOnceItHasJoined() {
        Introduction introduction = knownTo(H2);
        assertThat(introduction.isOver()).isFalse();
        facts = RESOLVING;
        assertThat(introduction.isOver()).isTrue();
    }

    @Test
    void restart_onlyUnknownPeers_waitsLikeANewHost() {
        facts = JOINED;
        assertEndsInSixSeconds(knownTo(new PeerId(0, 9)));
    }

    @Test
    void lonePeer_isOverAtOnce_andStaysSoWhenOthersCome() {
        Introduction introduction = knownTo();
        facts = new Facts(true, Set.of(), true);
        assertThat(introduction.isOver()).isTrue();
        facts = RESOLVING;
        assertThat(introduction.isOver()).isTrue();
    }

    private Introduction knownTo(PeerId... peers) {
        return new Introduction(Set.of(peers), () -> facts, () -> nanos);
    }

    private void assertEndsInSixSeconds(Introduction introduction) {
        assertThat(introduction.isOver()).isFalse();
        pass(Duration.ofMillis(5_999));
        assertThat(introduction.isOver()).isFalse();
        pass(Duration.ofMillis(1));
        assertThat(introduction.isOver()).isTrue();
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }
}
