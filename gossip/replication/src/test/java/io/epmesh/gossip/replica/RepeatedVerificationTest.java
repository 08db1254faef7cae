package io.epmesh.gossip.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Digest;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

/// A peer verifies a dead owner's entries, drops the owner, learns of it again, and gets a
/// different result. The two verifications need different round numbers. Otherwise peers with
/// different results would have equal digests, and never converge.
class RepeatedVerificationTest {
    private static final PeerId ORPHAN = new PeerId(3, 3);
    private static final Heartbeat HEARTBEAT = new Heartbeat(5, 1);
    private static final Key NODE = new Key(1, Bytes.utf8("a"));
    private static final long DAY = TimeUnit.DAYS.toNanos(1);

    private final Replica replica =
            new Replica(new PeerId(1, 1), 9, Mappings.EMPTY, new SplittableRandom(1), 0);

    @Test
    void verification_onAnOrphanThatWasReaped_hasAnotherDigest() {
        Digest first = learnAndVerify(EntryCheckResult.PROVEN, 0);
        replica.tick(DAY, DAY);
        assertThat(replica.heardAt().apply(ORPHAN)).as("reaped").isEmpty();

        assertThat(learnAndVerify(EntryCheckResult.GONE, DAY)).isNotEqualTo(first);
    }

    private Digest learnAndVerify(EntryCheckResult checkResult, long now) {
        PeerSummary peerSummary =
                new PeerSummary(ORPHAN, new StateVersion(5, 2), HEARTBEAT).with(Mark.SUSPECTED);
        OwnerState state =
                new OwnerState(peerSummary, Map.of(NODE, Bytes.EMPTY), VerificationResult.NONE);
        replica.received(
                MessageCodec.encode(new Header(new PeerId(2, 2), HEARTBEAT, 1), state), now);
        Digest unverified = replica.digest();
        replica.publishVerification(ORPHAN, HEARTBEAT, HashTreePMap.singleton(NODE, checkResult));
        assertThat(replica.digest()).isNotEqualTo(unverified);
        return replica.digest();
    }
}
