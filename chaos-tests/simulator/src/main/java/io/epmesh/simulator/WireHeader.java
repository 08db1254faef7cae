package io.epmesh.simulator;

import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import java.nio.ByteBuffer;

/// The header of every gossip message, as drawn in `docs/internals/gossip-protocol.md`. It is read
/// without the replica's own codec.
///
/// @param sender the peer that sent the message
/// @param heartbeat the sender's newest heartbeat
/// @param stateVersion the state version of the sender's own entries
record WireHeader(PeerId sender, Heartbeat heartbeat, StateVersion stateVersion) {
    private static final int SENDER_AT = 4;

    static WireHeader of(byte[] message) {
        ByteBuffer in = ByteBuffer.wrap(message).position(SENDER_AT);
        PeerId sender = new PeerId(in.getLong(), in.getLong());
        Heartbeat heartbeat = new Heartbeat(in.getLong(), in.getLong());
        return new WireHeader(
                sender, heartbeat, new StateVersion(heartbeat.incarnation(), in.getLong()));
    }
}
