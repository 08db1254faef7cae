package io.epmesh.gossip.replica;

import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.MessageCodec;

/// Makes replicas meet without a network.
final class Introductions {
    private Introductions() {}

    /// Gives `peer` a first message of `other`, whose incarnation must be 1.
    static void introduce(Replica peer, PeerId other, long now) {
        Message.Header header = new Message.Header(other, new Heartbeat(1, 0), 0);
        peer.received(MessageCodec.encode(header, new Message.Alive()), now);
    }
}
