package io.epmesh.gossip.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.LiveWrite;
import io.epmesh.gossip.wire.Message.MappingsState;
import io.epmesh.gossip.wire.Message.WriterState;
import io.epmesh.gossip.wire.MessageCodec;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// A peer pulls mappings, crashes, loses the end of its journal, and gets the answer after its
/// restart. It must ignore that answer, which has only the writers that differed before the crash.
/// Otherwise a put that one of these writers removed could arrive later and be shown, although its
/// removal counts as known.
class LateAnswerTest {
    private static final PeerId SELF = new PeerId(1, 1);
    private static final Header OTHER = new Header(new PeerId(2, 2), new Heartbeat(1, 5), 1);
    private static final WriterId WRITER = new WriterId(7, 7);
    private static final List<WriterState> STATES =
            List.of(
                    new WriterState(
                            WRITER,
                            1,
                            List.of(
                                    new LiveWrite(
                                            1, 5, new Key(3, Bytes.utf8("a@h")), Bytes.utf8("v"))),
                            List.of()));

    private final Replica replica =
            new Replica(SELF, 9, Mappings.EMPTY, new SplittableRandom(1), 0);

    @Test
    void mappingsState_pulledByThisIncarnation_isApplied() {
        replica.received(MessageCodec.encode(OTHER, new MappingsState(9, STATES)), 0);
        assertThat(replica.mappings().counters()).containsEntry(WRITER, 1L);
    }

    @Test
    void mappingsState_pulledByAnEarlierIncarnation_isDropped() {
        replica.received(MessageCodec.encode(OTHER, new MappingsState(8, STATES)), 0);
        assertThat(replica.mappings().counters()).isEmpty();
    }
}
