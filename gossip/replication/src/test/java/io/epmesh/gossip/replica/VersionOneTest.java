package io.epmesh.gossip.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.BroadcastUpdate;
import io.epmesh.gossip.wire.Message.Bundle;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.OwnerDelta;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.Packet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

class VersionOneTest {
    private static final PeerId OLD = new PeerId(2, 2);
    private static final long TICK = 50_000_000L;

    private final Replica replica =
            new Replica(new PeerId(1, 1), 1, Mappings.EMPTY, new SplittableRandom(1), 0);

    @Test
    void oldPeer_getsHeartbeatsTwiceASecondAndUnwrappedUpdates() {
        Set<Heartbeat> heartbeats = new HashSet<>();
        List<Message> messages = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            replica.received(
                    MessageCodec.encode(
                            new Header(OLD, new Heartbeat(1, 1 + i), 1, 1), new Message.Alive()),
                    i * TICK);
            replica.own(HashTreePMap.singleton(new Key(1, Bytes.utf8("n" + i)), Bytes.EMPTY));
            replica.tick(i * TICK, i * TICK);
            for (Packet packet : replica.ready().packets()) {
                var envelope = MessageCodec.decode(packet.bytes().toArray());
                heartbeats.add(envelope.header().heartbeat());
                messages.add(envelope.message());
            }
        }

        assertThat(heartbeats).hasSize(4);
        assertThat(messages)
                .noneMatch(it -> it instanceof BroadcastUpdate || it instanceof Bundle)
                .filteredOn(OwnerDelta.class::isInstance)
                .hasSize(40);
    }
}
