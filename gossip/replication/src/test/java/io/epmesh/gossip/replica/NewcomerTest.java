package io.epmesh.gossip.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Digest;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Bundle;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.OwnersPull;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.Packet;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Many peers speak to a new peer at once. If it asked each of them for everything, it would get
/// the state of the whole mesh dozens of times.
class NewcomerTest {
    private static final long MILLI = 1_000_000;
    private static final int MEMBERS = 20;
    private static final List<PeerSummary> SUMMARIES =
            IntStream.rangeClosed(1, MEMBERS).mapToObj(NewcomerTest::peerSummary).toList();

    private final Replica newcomer =
            new Replica(new PeerId(1, 1), 9, Mappings.EMPTY, new SplittableRandom(1), 0);
    private long now;

    private static PeerSummary peerSummary(int knownPeer) {
        return new PeerSummary(
                new PeerId(2, knownPeer),
                new StateVersion(1, 3),
                Set.of(),
                new Heartbeat(1, 5),
                3,
                0,
                VerificationResult.NONE);
    }

    private void hear(int knownPeer, Message message) {
        Header header = new Header(new PeerId(2, knownPeer), new Heartbeat(1, 5), 3);
        newcomer.received(MessageCodec.encode(header, message), now);
    }

    private List<Message> sent() {
        List<Message> sent = new ArrayList<>();
        for (Packet packet : newcomer.ready().packets()) {
            sent.add(MessageCodec.decode(packet.bytes().toArray()).message());
        }
        return sent.stream()
                .flatMap(each ->
                        each instanceof Bundle bundle
                                ? bundle.messages().stream()
                                : Stream.of(each))
                .toList();
    }

    private List<OwnersPull> pulls() {
        return sent().stream()
                .filter(OwnersPull.class::isInstance)
                .map(OwnersPull.class::cast)
                .toList();
    }

    @Test
    void newcomer_asksOneMemberForEverything_andLaterComparesAgain() throws Exception {
        for (int knownPeer = 1; knownPeer <= MEMBERS; knownPeer++) {
            hear(knownPeer, new Summary(false, new Digest(1, 1), Optional.empty()));
        }
        assertThat(pulls()).filteredOn(OwnersPull::all).hasSize(1);
        now += 250 * MILLI;
        newcomer.tick(now, now);
        assertThat(sent()).filteredOn(Summary.class::isInstance).isNotEmpty();
    }

    @Test
    void newcomer_afterFirstEntries_hasCaughtUpOnlyWhenDigestsMatch() {
        hear(1, new OwnerState(peerSummary(1), Map.of(), VerificationResult.NONE));
        hear(1, new Summary(false, new Digest(1, 1), Optional.empty()));
        assertThat(newcomer.hasCaughtUp()).isFalse();
        hear(1, new Summary(false, newcomer.digest(), Optional.empty()));
        assertThat(newcomer.hasCaughtUp()).isTrue();
    }

    @Test
    void newcomer_inAMeshThatNeverRests_hasCaughtUpAfterSomeSeconds() {
        hear(1, new Summary(false, new Digest(1, 1), Optional.empty()));
        now += CatchUp.LIMIT_NANOS;
        hear(1, new OwnerState(peerSummary(1), Map.of(), VerificationResult.NONE));
        hear(1, new Summary(false, new Digest(2, 1), Optional.empty()));
        assertThat(newcomer.hasCaughtUp()).as("the time counts from the first entries").isFalse();
        now += CatchUp.LIMIT_NANOS;
        hear(1, new Summary(false, new Digest(3, 1), Optional.empty()));
        assertThat(newcomer.hasCaughtUp()).isTrue();
    }

    @Test
    void newcomer_thatIsAskedByMany_asksBackForEachOwnerOnce() throws Exception {
        for (int knownPeer = 1; knownPeer <= MEMBERS; knownPeer++) {
            hear(knownPeer, new OwnersPull(true, true, SUMMARIES));
        }
        assertThat(pulls().stream().mapToInt(pull -> pull.summaries().size()).sum())
                .isEqualTo(MEMBERS);
    }

    /// Pulling from each owner directly would need a new connection to each.
    @Test
    void newcomer_thatGetsNoAnswer_asksOneMemberForAllOwners() throws Exception {
        hear(1, new OwnersPull(true, true, SUMMARIES));
        assertThat(pulls()).hasSize(1);
        now += 250 * MILLI;
        newcomer.tick(now, now);
        assertThat(pulls())
                .hasSize(1)
                .first()
                .satisfies(pull -> assertThat(pull.summaries()).hasSize(MEMBERS));
    }

    /// In a large mesh some update is always in flight, and a full pull is costly because it has a
    /// summary of every peer.
    @Test
    void memberOfALargeMesh_asksForEverythingOnlyIfADifferenceLasts() throws Exception {
        List<PeerSummary> mesh =
                IntStream.rangeClosed(1, 1_500).mapToObj(NewcomerTest::peerSummary).toList();
        hear(1, new OwnersPull(true, true, mesh));
        sent();
        for (Digest another : List.of(new Digest(1, 1), new Digest(2, 1))) {
            hear(2, new Summary(false, another, Optional.empty()));
            assertThat(pulls()).isEmpty();
            now += 500 * MILLI;
            newcomer.tick(now, now);
            assertThat(sent()).filteredOn(Summary.class::isInstance).isNotEmpty();
        }
        hear(2, new Summary(false, new Digest(2, 1), Optional.empty()));
        assertThat(pulls()).filteredOn(OwnersPull::all).hasSize(1);
    }

    /// Nobody reports on a healthy peer, so a long silence is no reason to dial it.
    @Test
    void newcomer_thatWaitsForOneOwner_doesNotDialIt() {
        List<PeerSummary> mesh =
                IntStream.rangeClosed(1, 200).mapToObj(NewcomerTest::peerSummary).toList();
        mesh.forEach(peerSummary ->
                hear(1, new OwnerState(peerSummary, Map.of(), VerificationResult.NONE)));
        PeerId far = new PeerId(3, 1);
        PeerSummary unheard =
                new PeerSummary(
                        far,
                        new StateVersion(1, 3),
                        Set.of(),
                        new Heartbeat(1, 5),
                        3,
                        60_000,
                        VerificationResult.NONE);
        hear(1, new Report(List.of(unheard)));

        for (; now < 2_000 * MILLI; now += 250 * MILLI) {
            newcomer.tick(now, now);
        }

        assertThat(newcomer.ready().packets())
                .noneMatch(packet -> packet instanceof Packet.To to && to.peer().equals(far));
    }
}
