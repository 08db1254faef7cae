package io.epmesh.gossip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.MemberState.Alive;
import io.epmesh.gossip.membership.MemberState.Dead;
import io.epmesh.gossip.membership.MemberState.Left;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MembersTest {
    private static final long DAY = TimeUnit.DAYS.toNanos(1);
    private static final PeerId A = new PeerId(0, 2);
    private static final Heartbeat HEARTBEAT = new Heartbeat(5, 1);

    private final Members members = new Members(new PeerId(0, 1));

    @Test
    void reap_deadMemberThatWasNotHeardForDays_keepsItForADay() {
        add(A, new Alive(HEARTBEAT), 0);
        members.reap(9 * DAY);
        members.merge(A, new Dead(HEARTBEAT), 9 * DAY);

        members.reap(10 * DAY - DAY / 24);
        assertThat(members.find(A).map(Member::heardAt)).contains(0L);
        members.reap(10 * DAY);
        assertThat(members.find(A)).isEmpty();
    }

    @Test
    void silentSince_memberThatWasNotHeardForDays_isWhenItWentDown() {
        add(A, new Alive(HEARTBEAT), 0);
        assertThat(members.find(A).map(Member::silentSince)).contains(0L);

        members.merge(A, new Dead(HEARTBEAT), 9 * DAY);
        assertThat(members.find(A).map(Member::silentSince)).contains(9 * DAY);
    }

    /// A report may overstate an outage by a minute.
    @Test
    void silentSince_deathThatIsOnlyReported_isNoEarlierThanTheDeath() {
        long minute = TimeUnit.MINUTES.toNanos(1);
        members.admit(A, new Dead(HEARTBEAT), 0, 10 * minute);
        members.merge(A, new Dead(HEARTBEAT), 10 * minute);
        assertThat(members.find(A).map(Member::silentSince)).contains(minute);

        members.heard(A, 20 * minute - 1);
        members.merge(A, new Dead(new Heartbeat(6, 1)), 20 * minute);
        assertThat(members.find(A).map(Member::silentSince))
                .as("after a restart and a second death")
                .contains(20 * minute);
    }

    @Test
    void reap_memberThatLeft_keepsItForAWeek() {
        add(A, new Left(HEARTBEAT), 0);

        members.reap(7 * DAY - 1);
        assertThat(members.find(A)).isPresent();
        members.reap(7 * DAY);
        assertThat(members.find(A)).isEmpty();
    }

    @Test
    void admit_memberThatIsDueToBeReaped_isRefused() {
        assertThat(members.admit(A, new Dead(HEARTBEAT), 0, DAY)).isFalse();
        assertThat(members.admit(A, new Left(HEARTBEAT), 0, 7 * DAY)).isFalse();
        assertThat(members.admit(A, new Alive(HEARTBEAT), 0, 7 * DAY)).isTrue();
    }

    @Test
    void admit_tableFullOfRunningMembers_takesOnlyKnownOnes() {
        fill(new Alive(HEARTBEAT));

        assertThat(members.admit(A, new Alive(HEARTBEAT), DAY, DAY)).isFalse();
        assertThat(members.admit(new PeerId(1, 0), new Alive(HEARTBEAT), DAY, DAY)).isTrue();
    }

    /// All peers must drop the same member. Otherwise two peers that lack different members would
    /// exchange them forever.
    @Test
    void admit_fullTable_dropsTheMemberThatWasDownLongest() {
        fill(new Left(HEARTBEAT));

        assertThat(members.admit(A, new Left(HEARTBEAT), -1, DAY)).isFalse();
        assertThat(members.admit(A, new Left(HEARTBEAT), 1, DAY)).isTrue();
        assertThat(members.find(new PeerId(1, 0))).isEmpty();
        assertThat(members.table()).hasSize(Limits.OWNERS);
    }

    private void fill(MemberState state) {
        for (int i = 0; i < Limits.OWNERS; i++) {
            add(new PeerId(1, i), state, i);
        }
    }

    private void add(PeerId id, MemberState state, long at) {
        members.admit(id, state, at, at);
        members.merge(id, state, at);
    }
}
