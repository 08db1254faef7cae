package io.epmesh.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.core.mesh.HostNamePropagation.Facts;
import io.epmesh.gossip.PeerId;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HostNamePropagationTest {
    private static final PeerId H1 = new PeerId(0, 1);
    private static final PeerId H2 = new PeerId(0, 2);
    private static final Facts JOINED = new Facts(true, Set.of(H1, H2), false);
    private static final Facts RESOLVING = new Facts(true, Set.of(H1, H2), true);

    private Facts facts = new Facts(false, Set.of(), true);

    /// Overflows during each test.
    private long nanos = Long.MAX_VALUE - 1;

    @Test
    void newHost_waitsSixSecondsFromItsJoin() {
        HostNamePropagation propagation = knownTo();
        assertThat(propagation.isOver()).isFalse();
        pass(Duration.ofHours(1));
        assertThat(propagation.isOver()).isFalse();

        facts = JOINED;
        assertEndsInSixSeconds(propagation);
    }

    @Test
    void newHost_slowResolver_waitsSixSecondsFromItsAnswer() {
        HostNamePropagation propagation = knownTo();
        facts = RESOLVING;
        assertThat(propagation.isOver()).isFalse();
        pass(Duration.ofSeconds(20));
        assertThat(propagation.isOver()).isFalse();

        facts = JOINED;
        assertEndsInSixSeconds(propagation);
    }

    @Test
    void newHost_hostsFileNeverComplete_endsAnyway() {
        HostNamePropagation propagation = knownTo();
        facts = RESOLVING;
        assertThat(propagation.isOver()).isFalse();
        pass(Duration.ofSeconds(30));
        assertEndsInSixSeconds(propagation);
    }

    @Test
    void newHost_laterHosts_doNotProlongItsWait() {
        HostNamePropagation propagation = knownTo();
        facts = JOINED;
        assertThat(propagation.isOver()).isFalse();

        facts = new Facts(true, Set.of(H1, H2, new PeerId(0, 3)), true);
        assertEndsInSixSeconds(propagation);
    }

    @Test
    void restart_isOverOnceItHasJoined() {
        HostNamePropagation propagation = knownTo(H2);
        assertThat(propagation.isOver()).isFalse();
        facts = RESOLVING;
        assertThat(propagation.isOver()).isTrue();
    }

    @Test
    void restart_onlyUnknownPeers_waitsLikeANewHost() {
        facts = JOINED;
        assertEndsInSixSeconds(knownTo(new PeerId(0, 9)));
    }

    @Test
    void lonePeer_isOverAtOnce_andStaysSoWhenOthersCome() {
        HostNamePropagation propagation = knownTo();
        facts = new Facts(true, Set.of(), true);
        assertThat(propagation.isOver()).isTrue();
        facts = RESOLVING;
        assertThat(propagation.isOver()).isTrue();
    }

    @Test
    void renamedHost_waitsLikeANewOne_unlessItIsAlone() {
        facts = JOINED;
        HostNamePropagation propagation = knownTo(H1);
        assertThat(propagation.isOver()).isTrue();
        propagation.renamed();
        assertEndsInSixSeconds(propagation);

        facts = new Facts(true, Set.of(), false);
        propagation.renamed();
        assertThat(propagation.isOver()).isTrue();
    }

    private HostNamePropagation knownTo(PeerId... peers) {
        return new HostNamePropagation(Set.of(peers), () -> facts, () -> nanos);
    }

    private void assertEndsInSixSeconds(HostNamePropagation propagation) {
        assertThat(propagation.isOver()).isFalse();
        pass(Duration.ofMillis(5_999));
        assertThat(propagation.isOver()).isFalse();
        pass(Duration.ofMillis(1));
        assertThat(propagation.isOver()).isTrue();
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
    }
}
