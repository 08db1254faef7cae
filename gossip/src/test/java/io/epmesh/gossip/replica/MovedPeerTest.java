package io.epmesh.gossip.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Beat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.Packet;
import io.epmesh.gossip.wire.Verdict;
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
        Beat beat = new Beat(1, 1);
        OwnerLine line = new OwnerLine(OTHER, new Stamp(1, 1), Set.of(), beat, 1, 0, Verdict.NONE);
        byte[] state =
                MessageCodec.encode(
                        new Header(OTHER, beat, 1), new OwnerState(line, Map.of(), Verdict.NONE));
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
