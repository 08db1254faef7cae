package io.epmesh.simulator;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Stamp;
import java.nio.ByteBuffer;

/// The header of every gossip message, as drawn in `docs/internals/gossip-protocol.md`. It is read
/// without the core's own codec.
///
/// @param sender the peer that sent the message
/// @param beat the sender's newest heartbeat
/// @param stamp the state version of the sender's own entries
record WireHeader(PeerId sender, Beat beat, Stamp stamp) {
    private static final int SENDER_AT = 4;

    static WireHeader of(byte[] message) {
        ByteBuffer in = ByteBuffer.wrap(message).position(SENDER_AT);
        PeerId sender = new PeerId(in.getLong(), in.getLong());
        Beat beat = new Beat(in.getLong(), in.getLong());
        return new WireHeader(sender, beat, new Stamp(beat.incarnation(), in.getLong()));
    }
}
