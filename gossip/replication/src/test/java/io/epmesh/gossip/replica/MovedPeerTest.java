package io.epmesh.gossip.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.Packet;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

/// A peer may announce its new address before its port is open, so that the update is lost. It must
/// compare digests as soon as it listens again.
class MovedPeerTest {
    private static final PeerId SELF = new PeerId(1, 1);
    private static final PeerId OTHER = new PeerId(2, 2);
    private static final Key KEY = new Key(1, Bytes.utf8("place"));

    private final Replica replica =
            new Replica(SELF, 1, Mappings.EMPTY, new SplittableRandom(1), 0);

    @Test
    void peer_listeningAgain_comparesDigestsAtOnce() throws Exception {
        Heartbeat heartbeat = new Heartbeat(1, 1);
        PeerSummary peerSummary =
                new PeerSummary(
                        OTHER,
                        new StateVersion(1, 1),
                        Set.of(),
                        heartbeat,
                        1,
                        0,
                        VerificationResult.NONE);
        byte[] state =
                MessageCodec.encode(
                        new Header(OTHER, heartbeat, 1),
                        new OwnerState(peerSummary, Map.of(), VerificationResult.NONE));
        replica.received(state, 0);
        replica.tick(1, 1);
        replica.own(HashTreePMap.singleton(KEY, Bytes.utf8("elsewhere")));
        var _ = replica.ready(); // the packets are lost

        replica.listening();
        replica.tick(2, 2);

        assertThat(replica.ready().packets())
                .filteredOn(packet -> packet instanceof Packet.To to && to.peer().equals(OTHER))
                .singleElement()
                .satisfies(packet ->
                        assertThat(MessageCodec.decode(packet.bytes().toArray()).message())
                                .isInstanceOf(Summary.class));
    }
}
