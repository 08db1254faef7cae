package io.epmesh.gossip.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.network.RoundTrip;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.wire.Message.Probe;
import io.epmesh.gossip.wire.Message.Summary;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class RoundTripMeterTest extends MembershipFixture {
    private static final RoundTrip SECOND = new RoundTrip(1_000 * MILLI);

    @Test
    void twoSlowAnswers_raiseOnlyThatMembersEstimate() {
        exchange(A, 1_000);
        assertThat(to(A)).isEqualTo(RoundTrip.FAST);

        exchange(A, 1_200);
        assertThat(to(A)).isEqualTo(SECOND);
        assertThat(to(B)).isEqualTo(RoundTrip.FAST);
    }

    @Test
    void frozenMember_answersManyRequestsLate_keepsItsEstimate() {
        exchange(A, 1);
        now += 10_000 * MILLI;
        for (long millis = 10_000; millis > 9_000; millis -= 200) {
            membership.roundTrips().measured(A, millis * MILLI, now++);
        }

        assertThat(to(A)).isEqualTo(RoundTrip.FAST);
    }

    @Test
    void onePromptAnswer_lowersTheEstimate() {
        slowDown(A);
        probeFrom(A, SECOND);

        exchange(A, 1);

        assertThat(to(A)).isEqualTo(RoundTrip.FAST);
    }

    @Test
    void memberWithoutMeasurement_countsAsTheSlowest() {
        PeerId distant = grow();
        assertThat(to(distant)).isEqualTo(RoundTrip.FAST);

        slowDown(A);

        assertThat(to(distant)).isEqualTo(SECOND);
    }

    @Test
    void deadMember_keepsItsEstimateButIsNotTheSlowest() {
        slowDown(A);

        knownPeers.merge(A, new PeerState.Dead(heartbeat(1)), now);

        assertThat(to(A)).isEqualTo(SECOND);
        assertThat(membership.roundTrips().estimates().slowest()).isEqualTo(RoundTrip.FAST);
    }

    @Test
    void probe_reportsOnlyWhatThisPeerHasMeasured() {
        slowDown(A);
        probeFrom(B, SECOND);
        assertThat(to(B)).isEqualTo(SECOND);

        membership.requestDigest(A, now);
        membership.requestDigest(B, now);
        run(0);

        assertThat(reportedTo(A)).isEqualTo(SECOND);
        assertThat(reportedTo(B)).isEqualTo(RoundTrip.FAST);
    }

    @Test
    void probe_withoutAReport_withdrawsTheEarlierOne() {
        probeFrom(B, SECOND);

        probeFrom(B, RoundTrip.FAST);

        assertThat(to(B)).isEqualTo(RoundTrip.FAST);
    }

    @Test
    void allNeighboursAreSlow_eachOtherMemberIsToldOnce() {
        PeerId distant = grow();
        membership.neighbours().all().forEach(this::slowDown);

        assertThat(reportsTo(distant)).containsExactly(SECOND);
    }

    @Test
    void aNeighbourIsFastAgain_theReportIsWithdrawn() {
        PeerId distant = grow();
        membership.neighbours().all().forEach(this::slowDown);
        assertThat(reportsTo(distant)).containsExactly(SECOND);

        exchange(membership.neighbours().all().iterator().next(), 1);

        assertThat(reportsTo(distant)).containsExactly(RoundTrip.FAST);
    }

    @Test
    void informedMember_becomesANeighbourAndIsProbed_getsNoSeparateWithdrawal() {
        PeerId distant = grow();
        membership.neighbours().all().forEach(this::slowDown);
        assertThat(reportsTo(distant)).containsExactly(SECOND);
        exchange(membership.neighbours().all().iterator().next(), 1);
        membership.neighbours().setDependent(distant, true);

        membership.probe(distant, now);
        run(0);

        assertThat(reportedTo(distant)).isEqualTo(RoundTrip.FAST);
        assertThat(reportsTo(distant)).isEmpty();
    }

    @Test
    void oneNeighbourIsFast_noOtherMemberIsTold() {
        PeerId distant = grow();
        membership.neighbours().all().forEach(this::slowDown);
        exchange(membership.neighbours().all().iterator().next(), 1);

        assertThat(reportsTo(distant)).isEmpty();
    }

    /// What a peer is told in more rounds than the mesh has peers.
    private List<RoundTrip> reportsTo(PeerId knownPeer) {
        List<RoundTrip> reports = new ArrayList<>();
        BiConsumer<PeerId, RoundTrip> collect =
                (to, estimate) -> {
                    if (to.equals(knownPeer)) {
                        reports.add(estimate);
                    }
                };
        for (int i = 0; i < 200; i++) {
            membership.roundTrips().informNext(membership.neighbours().all(), collect);
        }
        return reports;
    }

    private void slowDown(PeerId knownPeer) {
        exchange(knownPeer, 1_000);
        exchange(knownPeer, 1_000);
    }

    private void exchange(PeerId knownPeer, long millis) {
        now += millis * MILLI;
        membership.roundTrips().measured(knownPeer, millis * MILLI, now);
    }

    private void probeFrom(PeerId knownPeer, RoundTrip reported) {
        Probe probe = new Probe(0, false, false, reported);
        membership.probed(knownPeer, new Summary(true, DIGEST, Optional.of(probe)), now);
    }

    private RoundTrip to(PeerId knownPeer) {
        return membership.roundTrips().estimates().to(knownPeer);
    }

    private RoundTrip reportedTo(PeerId knownPeer) {
        return sent.stream()
                .filter(it -> it.to().equals(knownPeer))
                .map(SentMessage::message)
                .filter(it -> it instanceof Summary summary && summary.answerWanted())
                .map(it -> ((Summary) it).probe().orElseThrow().roundTrip())
                .findFirst()
                .orElseThrow();
    }
}
