package io.epmesh.gossip.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Bundle;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Poll;
import io.epmesh.gossip.wire.Message.PollAnswer;
import io.epmesh.gossip.wire.Message.Summary;
import io.epmesh.gossip.wire.MessageCodec;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The answers to a poll must not circle if their path has become a loop.
class PollsTest {
    private static final PeerId SELF = new PeerId(1, 1);
    private static final PeerId ORIGIN = new PeerId(2, 2);
    private static final PeerId A = new PeerId(3, 3);
    private static final PeerId B = new PeerId(4, 4);

    private final Replica replica =
            new Replica(SELF, 1, Mappings.EMPTY, new SplittableRandom(1), 0);

    @Test
    void answer_thatComesAgain_isNotForwardedAgain() {
        receive(A, new Poll(ORIGIN, 7, List.of(B)));

        assertThat(receive(B, answer(B, 7))).containsExactly(answer(B, 7));
        assertThat(receive(B, answer(B, 7))).isEmpty();
    }

    @Test
    void ownAnswer_thatComesBack_isNotForwarded() {
        List<Message> own = receive(A, new Poll(ORIGIN, 7, List.of(SELF)));

        assertThat(own).hasSize(1);
        assertThat(receive(B, own.getFirst())).isEmpty();
    }

    @Test
    void answers_ofOtherMembersOrToOtherPolls_areForwarded() {
        receive(ORIGIN, new Poll(ORIGIN, 7, List.of(A, B)));
        receive(ORIGIN, new Poll(ORIGIN, 8, List.of(A, B)));

        for (PollAnswer answer : List.of(answer(A, 7), answer(B, 7), answer(B, 8))) {
            assertThat(receive(B, answer)).containsExactly(answer);
        }
    }

    private PollAnswer answer(PeerId knownPeer, long nonce) {
        var summary = new Summary(false, replica.digest(), Optional.of(nonce), Optional.empty());
        return new PollAnswer(ORIGIN, knownPeer, summary);
    }

    /// Returns the answers that the message makes the replica send.
    private List<Message> receive(PeerId sender, Message message) {
        replica.received(
                MessageCodec.encode(new Header(sender, new Heartbeat(1, 1), 1), message), 0);
        return replica.ready().packets().stream()
                .map(packet -> MessageCodec.decode(packet.bytes().toArray()).message())
                .flatMap(it -> it instanceof Bundle all ? all.messages().stream() : Stream.of(it))
                .filter(PollAnswer.class::isInstance)
                .toList();
    }
}
