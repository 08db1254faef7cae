package io.epmesh.gossip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.PeerState.Alive;
import io.epmesh.gossip.membership.PeerState.Dead;
import io.epmesh.gossip.membership.PeerState.Suspect;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Ping;
import io.epmesh.gossip.wire.Message.Report;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SuspicionsTest extends MembershipFixture {
    @Test
    void suspicion_isForwardedOnce_andOnlyALaterHeartbeatRefutesIt() {
        tell(B, A, 1, 0, Mark.SUSPECTED);
        run(100);
        assertThat(receivers(Report.class)).containsExactly(A, C);
        tell(C, A, 1, 0, Mark.SUSPECTED);
        membership.heard(A, heartbeat(1), now);
        run(100);
        assertThat(receivers(Report.class)).isEmpty();
        run(1_800);
        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
    }

    @Test
    void suspicion_inALargerMesh_lastsLonger() {
        PeerId far = grow();
        tell(B, far, 1, 0, Mark.SUSPECTED);

        run(3_400);
        assertThat(knownPeers.state(far)).isInstanceOf(Suspect.class);
        run(100);
        assertThat(knownPeers.state(far)).isInstanceOf(Dead.class);
        assertThat(membership.statistics().suspicions()).isOne();
    }

    @Test
    void refutation_isForwarded() {
        tell(B, A, 1, 0, Mark.SUSPECTED);
        run(100);
        tell(C, A, 2, 0);
        run(2_000);

        assertThat(receivers(Report.class)).contains(B).doesNotContain(C);
        assertThat(knownPeers.state(A)).isInstanceOf(Alive.class);
    }

    @Test
    void suspicion_ofAnEarlierHeartbeat_isAnsweredToItsSender() {
        membership.heard(A, heartbeat(9), now);
        tell(B, A, 8, 0, Mark.SUSPECTED);
        run(2_000);

        assertThat(receivers(Report.class)).containsExactly(B);
        assertThat(knownPeers.state(A)).isInstanceOf(Alive.class);
    }

    @Test
    void suspicion_ofAnEarlierHeartbeatAfterAStall_isVerified() {
        PeerId far = grow();
        membership.heard(far, heartbeat(9), now);
        silent.add(far);
        now += 12_000 * MILLI;
        membership.wake(now);

        tell(B, far, 8, 9_000, Mark.SUSPECTED);
        run(7_000);
        assertThat(knownPeers.state(far)).isInstanceOf(Dead.class);
    }

    @Test
    void suspicion_ofThisPeer_isRefutedToAllOnce() {
        tell(B, SELF, 1, 0, Mark.SUSPECTED);
        run(50);
        assertThat(receivers(Report.class)).containsExactly(A, B, C);
        tell(C, SELF, 1, 0, Mark.SUSPECTED);
        run(50);
        assertThat(receivers(Report.class)).containsExactly(C);
        assertThat(membership.heartbeat()).isEqualTo(heartbeat(2));
        assertThat(membership.statistics().refutations()).isOne();
    }

    @Test
    void deadMember_thatSpeaks_isAskedForALaterHeartbeat() {
        knownPeers.merge(A, new Dead(heartbeat(1)), now);
        membership.heard(A, heartbeat(1), now);
        run(0);

        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
        assertThat(sent).containsExactly(new SentMessage(A, new Ping(A, heartbeat(1))));
    }

    @Test
    void deadMember_reportedByAnUnsurePeer_staysDead() {
        knownPeers.merge(A, new Dead(heartbeat(1)), now);
        tell(B, A, 2, 0, Mark.UNSURE);
        assertThat(knownPeers.state(A)).isInstanceOf(Dead.class);
        tell(C, A, 2, 3_600_000);
        assertThat(knownPeers.state(A)).isInstanceOf(Alive.class);
    }

    /// If a later heartbeat were needed, each new peer would turn its seed's `UNSURE` marks into
    /// suspicions.
    @Test
    void unknownMember_reportedByAnUnsurePeer_needsNoLaterHeartbeat() {
        PeerId id = new PeerId(9, 9);
        knownPeers.admit(id, new Alive(heartbeat(1)), now, now);
        tell(B, id, 1, 0, Mark.UNSURE);
        assertThat(knownPeers.state(id)).isInstanceOf(Dead.class);
        tell(C, id, 1, 0);
        assertThat(knownPeers.state(id)).isInstanceOf(Alive.class);
    }

    /// The reported time since a living peer was last heard must be the real time, without a cap.
    @Test
    void member_thatIsNotANeighbour_keepsTheTimeWhenItWasHeard() {
        PeerId far = grow();
        run(60_000);

        assertThat(knownPeers.find(far).orElseThrow().age(now)).isEqualTo(60_000 * MILLI);
    }

    /// If each timer sent its own message, losing many peers would cost a message for each of them.
    @Test
    void suspicions_thatAreRepeated_shareMessages() {
        grow();
        for (int i = 0; i < 50; i++) {
            tell(B, new PeerId(1, i), 1, 0, Mark.SUSPECTED);
            now += MILLI / 4;
        }
        run(100);

        run(900);

        assertThat(receivers(Report.class))
                .hasSizeBetween(1, 2 * membership.neighbours().all().size());
    }

    /// The rounds of these suspicions end 50 ms apart, too far for them to share a tick.
    @Test
    void suspicions_thatBeganOneAfterTheOther_areRepeatedTogether() {
        grow();
        List<PeerId> suspects =
                IntStream.range(0, 50)
                        .mapToObj(i -> new PeerId(1, i))
                        .filter(id -> !membership.neighbours().all().contains(id))
                        .limit(17)
                        .toList();
        for (PeerId id : suspects) {
            tell(B, id, 1, 0, Mark.SUSPECTED);
            run(50);
        }

        run(1_100);

        int repeats = 6; // one in each quarter of a round of 866 ms
        assertThat(receivers(Report.class)).hasSizeLessThanOrEqualTo(3 * repeats);
        assertThat(
                        sent.stream()
                                .map(SentMessage::message)
                                .flatMap(it ->
                                        it instanceof Report report
                                                ? report.summaries().stream()
                                                : Stream.empty())
                                .map(PeerSummary::owner))
                .containsAll(suspects);
    }

    /// If such a peer were dropped at once, this peer would only learn of it again from the others.
    @Test
    void unknownMember_thatAnUnsurePeerHasNotHeardForDays_isKept() {
        PeerId id = new PeerId(9, 9);
        long silence = TimeUnit.DAYS.toMillis(2);
        knownPeers.admit(id, new Alive(heartbeat(1)), now - silence * MILLI, now);
        tell(B, id, 1, silence, Mark.UNSURE);

        run(20_000);

        assertThat(knownPeers.find(id)).isPresent();
    }
}
