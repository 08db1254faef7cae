package io.epmesh.gossip.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Heartbeat;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A monotonic clock may start at any value. Timers must also fire if it is negative, or wraps
/// around.
class NegativeClockTest {
    private static final PeerId OTHER = new PeerId(2, 2);
    private static final long SECOND = 1_000_000_000L;

    @ParameterizedTest
    @ValueSource(longs = {0, -1_000 * SECOND, Long.MIN_VALUE, Long.MAX_VALUE - SECOND})
    void tick_onAnyClock_sendsASummaryEachSecond(long origin) {
        Replica replica =
                new Replica(new PeerId(1, 1), 1, Mappings.EMPTY, new SplittableRandom(1), origin);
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
        replica.received(
                MessageCodec.encode(
                        new Header(OTHER, heartbeat, 1),
                        new OwnerState(peerSummary, Map.of(), VerificationResult.NONE)),
                origin);
        int summaries = 0;
        for (int tick = 0; tick < 60; tick++) {
            replica.tick(origin + tick * SECOND / 20, origin + tick * SECOND / 20);
            for (Packet packet : replica.ready().packets()) {
                if (MessageCodec.decode(packet.bytes().toArray()).message() instanceof Summary) {
                    summaries++;
                }
            }
        }
        assertThat(summaries).isGreaterThanOrEqualTo(3);
    }
}
