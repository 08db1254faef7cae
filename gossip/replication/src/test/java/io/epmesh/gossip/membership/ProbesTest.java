package io.epmesh.gossip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.PeerState.Alive;
import io.epmesh.gossip.membership.PeerState.Dead;
import io.epmesh.gossip.membership.PeerState.Suspect;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Message.Probe;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.Message.Summary;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProbesTest extends MembershipFixture {
    @Test
    void atRest_probesOneNeighbourAfterTheOther() {
        run(8_000);

        assertThat(receivers(Message.class)).containsExactly(A, B, C, A, B, C);
    }

    @Test
    void neighbour_thatHasProbedThisPeer_comesLast() {
        now += MILLI;
        membership.probed(A, new Summary(true, DIGEST, Optional.empty()), now);
        run(0);

        run(4_000);
        assertThat(receivers(Summary.class)).containsExactly(B, C, A);
    }

    /// If new peers were probed first, a steady stream of them would keep an old neighbour from
    /// being probed.
    @Test
    void newcomers_oneInEachPeriod_doNotDelayTheDeathOfANeighbour() {
        run(4_000);
        silent.add(A);
        for (int i = 0; i < 6; i++) {
            meet(new PeerId(1, i));
            run(1_500);
        }

        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
    }

    @Test
    void silentDependents_oneDueInEachPeriod_doNotDelayTheDeathOfANeighbour() {
        for (int i = 0; i < 3; i++) {
            PeerId dependent = new PeerId(1, i);
            meet(dependent);
            relying.add(dependent);
        }
        relying.addAll(List.of(B, C));
        run(30_000);

        silent.add(A);
        run(8_500);

        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
    }

    @Test
    void silentMember_isPingedThenProbedIndirectlyThenSuspectedThenDead() {
        probeUnreachable(A);
        run(499);
        assertThat(receivers(Ping.class)).isEmpty();
        run(500);
        assertThat(receivers(Ping.class)).containsExactly(A);
        run(1_000);
        assertThat(receivers(Ping.class)).containsOnly(A, B, C);
        assertThat(knownPeers.state(A)).isInstanceOf(Alive.class);
        run(100);
        assertThat(knownPeers.state(A)).isInstanceOf(Suspect.class);
        assertThat(receivers(Report.class)).contains(B, C);
        run(1_900);
        assertThat(knownPeers.state(A)).isInstanceOf(Suspect.class);
        run(1);
        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
    }

    @Test
    void slowMember_causesNoIndirectProbeAndNoEarlierProbe_andIsSuspectedLate() {
        slow.add(A);
        membership.probe(A, now);

        run(10_000);
        assertThat(receivers(Ping.class)).containsOnly(A);
        assertThat(receivers(Summary.class)).hasSizeLessThan(9);
        assertThat(membership.neighbours().all()).contains(A);
        assertThat(knownPeers.state(A)).isInstanceOf(Alive.class);
        run(4_000);
        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
    }

    @Test
    void probe_whileItsConnectionOpens_doesNotTimeOut() {
        connecting.add(A);
        membership.probe(A, now);

        run(30_000);

        assertThat(knownPeers.state(A)).isInstanceOf(Alive.class);
        assertThat(receivers(Ping.class)).containsOnly(A);
    }

    @Test
    void multiplier_risesWithEachSlowMember_andFallsWithPromptAnswers() {
        slow.addAll(List.of(A, B, C));
        run(7_000);
        assertThat(membership.statistics().healthMultiplier()).isEqualTo(4);

        slow.clear();
        List.of(A, B, C).forEach(this::meet);
        run(4_500);
        assertThat(membership.statistics().healthMultiplier()).isOne();
    }

    @Test
    void busyPeer_whoseProbeFails_keepsItsPeriod() {
        grow();
        now += 2_000 * MILLI;
        for (int i = 0; i < 8; i++) {
            answer(B, new Probe(0, false, false));
        }
        List<PeerId> neighbours = List.copyOf(membership.neighbours().all());
        slow.addAll(knownPeers.table().keySet());
        probeUnreachable(neighbours.getFirst());

        run(15_000);

        assertThat(membership.neighbours().unreachable()).contains(neighbours.getFirst());
        assertThat(Set.copyOf(receivers(Summary.class))).hasSizeLessThan(12);
    }

    @Test
    void verify_afterATimeout_probesOnlyANeighbour() {
        PeerId far = grow();
        PeerId near = List.copyOf(membership.neighbours().all()).getLast();
        run(600);

        membership.verify(far, now);
        membership.verify(near, now);
        run(0);

        assertThat(receivers(Summary.class)).containsExactly(near);
    }

    @Test
    void disconnected_repeatedly_doesNotDelayFailureDetection() {
        silent.add(A);
        for (int i = 0; i < 40; i++) {
            membership.disconnected(A, now);
            run(100);
        }

        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
    }

    @Test
    void member_reachableOnlyIndirectly_staysAliveButIsNotANeighbour() {
        probeUnreachable(A);
        run(1_100);
        tell(B, A, 2, 0);
        run(5_000);

        assertThat(knownPeers.state(A)).isInstanceOf(Alive.class);
        assertThat(membership.neighbours().all()).containsOnly(B, C);
        silent.clear();
        run(10_000);
        assertThat(membership.neighbours().all()).contains(A);
    }

    @Test
    void unreachableMember_afterAnotherDied_isProbedAgain() {
        probeUnreachable(A);
        run(1_100);
        tell(B, A, 2, 0);

        knownPeers.merge(B, new Dead(heartbeat(1)), now);
        run(4_300);
        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
    }

    @Test
    void unreachableMember_whenItsIndirectProberFails_isProbedAtOnce() {
        probeUnreachable(A);
        run(1_100);
        tell(B, A, 2, 0);

        probeUnreachable(B);
        run(5_700);

        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
    }

    @Test
    void heartbeat_fromBeforeTheProbe_refutesOnlyForAMoment() {
        probeUnreachable(A);
        run(2_100);
        tell(B, A, 4, 9_000);
        run(2_500);

        assertThat(knownPeers.state(A)).isEqualTo(new Dead(heartbeat(4)));
    }

    @Test
    void refused_shortensProbeAndSuspicion() {
        silent.add(A);
        membership.refused(A, 5, now);
        run(250);
        membership.refused(A, 5, now);
        run(50);
        assertThat(marks(A)).contains(Mark.SUSPECTED, Mark.REFUSED);
        assertThat(knownPeers.state(A)).isInstanceOf(Suspect.class);
        run(300);
        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
    }

    @Test
    void refused_butIndirectProbeSucceeds_memberStaysAlive() {
        silent.add(A);
        membership.refused(A, 5, now);
        run(200);
        tell(B, A, 2, 20);
        membership.refused(A, 5, now);
        run(5_000);

        assertThat(knownPeers.state(A)).isInstanceOf(Alive.class);
    }

    @Test
    void refused_byAMemberThatIsNotANeighbour_isLeftToItsNeighbours() {
        PeerId far = grow();
        membership.refused(far, 5, now);
        run(1_000);

        assertThat(receivers(Message.class)).doesNotContain(far);
    }

    @Test
    void peer_thatIsCutOff_findsAllMembersDead() {
        grow();
        silent.addAll(knownPeers.table().keySet());
        run(15_000);

        assertThat(knownPeers.isAlone()).isTrue();
    }

    @Test
    void lateAnswers_stretchAllTimeouts() {
        now += 1_000 * MILLI;
        for (int i = 0; i < 40; i++) {
            answer(B, new Probe(0, false, false));
        }

        probeUnreachable(A);
        tell(B, C, 1, 0, Mark.SUSPECTED);
        run(1_900);
        assertThat(receivers(Ping.class)).isEmpty();
        assertThat(knownPeers.state(C)).isInstanceOf(Suspect.class);
    }

    /// A stall is noticed by the first message after it, and again by the late tick.
    @Test
    void stall_extendsAProbeByItsLengthOnce() {
        probeUnreachable(A);
        run(1_000);
        long due = now + membership.nextTickIn(now);
        now += 60_000 * MILLI;
        membership.wake(now);
        membership.tick(due, now);

        run(2_900);
        assertThat(knownPeers.state(A)).isInstanceOf(Suspect.class);
        run(1_100); // the stall has also doubled some timeouts
        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
    }

    /// The first thing that a resumed peer notices is usually that its connections have ended.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stall_beforeAProbe_doesNotExtendIt(boolean isRefused) {
        silent.add(A);
        now += 60_000 * MILLI;
        if (isRefused) {
            membership.refused(A, 5, now);
        } else {
            membership.disconnected(A, now);
        }

        run(6_100); // the stall has doubled the first timeouts

        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
    }

    @Test
    void stall_untilAMemberIsHeard_marksItAsUnsure() {
        run(5_000);
        assertThat(marks(A)).isEmpty();
        now += 60_000 * MILLI;
        membership.wake(now);
        assertThat(marks(A)).containsOnly(Mark.UNSURE);
        membership.heard(A, heartbeat(1), now);
        assertThat(marks(A)).isEmpty();
    }

    @Test
    void pinged_twiceForOneHeartbeat_raisesItOnce() {
        membership.pinged(A, new Ping(SELF, heartbeat(1)), now);
        membership.pinged(B, new Ping(SELF, heartbeat(1)), now);
        run(0);

        assertThat(receivers(Message.Alive.class)).containsExactly(A, B);
        assertThat(membership.heartbeat()).isEqualTo(heartbeat(2));
    }

    @Test
    void pinged_forAnother_asksItAndReportsItsHeartbeatOnce() {
        membership.pinged(A, new Ping(B, heartbeat(1)), now);
        run(50);
        assertThat(receivers(Ping.class)).containsExactly(B);
        membership.heard(B, heartbeat(2), now);
        run(50);
        assertThat(receivers(Report.class)).containsExactly(A);
        membership.heard(B, heartbeat(3), now);
        run(50);
        assertThat(receivers(Report.class)).isEmpty();
    }

    @Test
    void pinged_forAnotherThatAnswersLongAfterTheProbe_reportsNothing() {
        membership.pinged(A, new Ping(B, heartbeat(1)), now);
        run(4_100);

        membership.heard(B, heartbeat(2), now);
        run(50);

        assertThat(receivers(Report.class)).isEmpty();
    }

    /// A refused connection to an older incarnation must not speed up suspicion. It happens when
    /// the original of a cloned host closes its port to take a new id.
    @Test
    void refused_byAnOlderIncarnation_doesNotSpeedUpSuspicion() {
        silent.add(A);
        membership.refused(A, 4, now);
        run(1_000);

        assertThat(knownPeers.state(A)).isInstanceOf(Alive.class);
    }
}
