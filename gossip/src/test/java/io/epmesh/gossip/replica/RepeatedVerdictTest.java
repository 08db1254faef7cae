package io.epmesh.gossip.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Beat;
import io.epmesh.gossip.Digest;
import io.epmesh.gossip.Finding;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.Verdict;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

/// A peer verifies a dead owner's entries, drops the owner, learns of it again, and gets a
/// different result. The two verifications need different round numbers. Otherwise peers with
/// different results would have equal digests, and never converge.
class RepeatedVerdictTest {
    private static final PeerId ORPHAN = new PeerId(3, 3);
    private static final Beat BEAT = new Beat(5, 1);
    private static final Key NODE = new Key(1, Bytes.utf8("a"));
    private static final long DAY = TimeUnit.DAYS.toNanos(1);

    private final Replica replica =
            new Replica(new PeerId(1, 1), 9, Mappings.EMPTY, new SplittableRandom(1), 0);

    @Test
    void verification_onAnOrphanThatWasReaped_hasAnotherDigest() {
        Digest first = learnAndJudge(Finding.PROVEN, 0);
        replica.tick(DAY, DAY);
        assertThat(replica.heardAt().apply(ORPHAN)).as("reaped").isEmpty();

        assertThat(learnAndJudge(Finding.GONE, DAY)).isNotEqualTo(first);
    }

    private Digest learnAndJudge(Finding finding, long now) {
        OwnerLine line = new OwnerLine(ORPHAN, new Stamp(5, 2), BEAT).with(Mark.SUSPECTED);
        OwnerState state = new OwnerState(line, Map.of(NODE, Bytes.EMPTY), Verdict.NONE);
        replica.received(MessageCodec.encode(new Header(new PeerId(2, 2), BEAT, 1), state), now);
        Digest unjudged = replica.digest();
        replica.judge(ORPHAN, BEAT, HashTreePMap.singleton(NODE, finding));
        assertThat(replica.digest()).isNotEqualTo(unjudged);
        return replica.digest();
    }
}
