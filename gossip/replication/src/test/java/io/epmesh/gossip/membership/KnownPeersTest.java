package io.epmesh.gossip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.PeerState.Alive;
import io.epmesh.gossip.membership.PeerState.Dead;
import io.epmesh.gossip.membership.PeerState.Left;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class KnownPeersTest {
    private static final long DAY = TimeUnit.DAYS.toNanos(1);
    private static final PeerId A = new PeerId(0, 2);
    private static final Heartbeat HEARTBEAT = new Heartbeat(5, 1);

    private final KnownPeers knownPeers = new KnownPeers(new PeerId(0, 1));

    @Test
    void reap_deadMemberThatWasNotHeardForDays_keepsItForADay() {
        add(A, new Alive(HEARTBEAT), 0);
        knownPeers.reap(9 * DAY);
        knownPeers.merge(A, new Dead(HEARTBEAT), 9 * DAY);

        knownPeers.reap(10 * DAY - DAY / 24);
        assertThat(knownPeers.find(A).map(KnownPeer::heardAt)).contains(0L);
        knownPeers.reap(10 * DAY);
        assertThat(knownPeers.find(A)).isEmpty();
    }

    @Test
    void silentSince_memberThatWasNotHeardForDays_isWhenItWentDown() {
        add(A, new Alive(HEARTBEAT), 0);
        assertThat(knownPeers.find(A).map(KnownPeer::silentSince)).contains(0L);

        knownPeers.merge(A, new Dead(HEARTBEAT), 9 * DAY);
        assertThat(knownPeers.find(A).map(KnownPeer::silentSince)).contains(9 * DAY);
    }

    /// A report may overstate an outage by a minute.
    @Test
    void silentSince_deathThatIsOnlyReported_isNoEarlierThanTheDeath() {
        long minute = TimeUnit.MINUTES.toNanos(1);
        knownPeers.admit(A, new Dead(HEARTBEAT), 0, 10 * minute);
        knownPeers.merge(A, new Dead(HEARTBEAT), 10 * minute);
        assertThat(knownPeers.find(A).map(KnownPeer::silentSince)).contains(minute);

        knownPeers.heard(A, 20 * minute - 1);
        knownPeers.merge(A, new Dead(new Heartbeat(6, 1)), 20 * minute);
        assertThat(knownPeers.find(A).map(KnownPeer::silentSince))
                .as("after a restart and a second death")
                .contains(20 * minute);
    }

    @Test
    void reap_memberThatLeft_keepsItForAWeek() {
        add(A, new Left(HEARTBEAT), 0);

        knownPeers.reap(7 * DAY - 1);
        assertThat(knownPeers.find(A)).isPresent();
        knownPeers.reap(7 * DAY);
        assertThat(knownPeers.find(A)).isEmpty();
    }

    @Test
    void admit_memberThatIsDueToBeReaped_isRefused() {
        assertThat(knownPeers.admit(A, new Dead(HEARTBEAT), 0, DAY)).isFalse();
        assertThat(knownPeers.admit(A, new Left(HEARTBEAT), 0, 7 * DAY)).isFalse();
        assertThat(knownPeers.admit(A, new Alive(HEARTBEAT), 0, 7 * DAY)).isTrue();
    }

    @Test
    void admit_tableFullOfRunningMembers_takesOnlyKnownOnes() {
        fill(new Alive(HEARTBEAT));

        assertThat(knownPeers.admit(A, new Alive(HEARTBEAT), DAY, DAY)).isFalse();
        assertThat(knownPeers.admit(new PeerId(1, 0), new Alive(HEARTBEAT), DAY, DAY)).isTrue();
    }

    /// All peers must drop the same peer. Otherwise two peers that lack different peers would
    /// exchange them forever.
    @Test
    void admit_fullTable_dropsTheMemberThatWasDownLongest() {
        fill(new Left(HEARTBEAT));

        assertThat(knownPeers.admit(A, new Left(HEARTBEAT), -1, DAY)).isFalse();
        assertThat(knownPeers.admit(A, new Left(HEARTBEAT), 1, DAY)).isTrue();
        assertThat(knownPeers.find(new PeerId(1, 0))).isEmpty();
        assertThat(knownPeers.table()).hasSize(Limits.OWNERS);
    }

    private void fill(PeerState state) {
        for (int i = 0; i < Limits.OWNERS; i++) {
            add(new PeerId(1, i), state, i);
        }
    }

    private void add(PeerId id, PeerState state, long at) {
        knownPeers.admit(id, state, at, at);
        knownPeers.merge(id, state, at);
    }
}
