package io.epmesh.gossip.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.mappings.Writes;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.MappingsPull;
import io.epmesh.gossip.wire.Message.OwnersPull;
import io.epmesh.gossip.wire.Message.Part;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.MessageCodec;
import io.epmesh.gossip.wire.Packet;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// A peer repeats its pull five times a second until the answer arrives. If each pull got another
/// copy of a large state, no copy would ever get through a slow link.
class LargeAnswersTest {
    private static final PeerId A = new PeerId(1, 1);
    private static final PeerId B = new PeerId(2, 2);
    private static final Header ASKER = new Header(B, new Heartbeat(1, 9), 1);
    private static final Header RESTARTED = new Header(B, new Heartbeat(2, 1), 1);
    private static final long MIB = 1 << 20;
    private static final long NOW = 5_000_000_000L;

    private final LargeAnswers answers = new LargeAnswers();
    private final Replica a = new Replica(A, 1, Mappings.EMPTY, new SplittableRandom(1), NOW);

    @Test
    void answer_ofOnePart_isSentEachTime() {
        for (int i = 0; i < 5; i++) {
            assertThat(maySend(ASKER, "none", Limits.PART_BYTES, NOW)).isTrue();
        }
    }

    @Test
    void answer_ofManyParts_isNotRepeatedWithinItsTransferTime() {
        assertThat(maySend(ASKER, "none", MIB, NOW)).isTrue();
        assertThat(maySend(ASKER, "none", MIB, NOW + 1_000_000_000)).isFalse();
        assertThat(maySend(ASKER, "none", MIB, NOW + 1_100_000_000)).as("lost").isTrue();
    }

    @Test
    void answer_requesterStateChanged_isSentAtOnce() {
        assertThat(maySend(ASKER, "none", MIB, NOW)).isTrue();
        assertThat(maySend(ASKER, "some", MIB, NOW)).isTrue();
    }

    @Test
    void answer_requesterRestarted_isSentAtOnce() {
        assertThat(maySend(ASKER, "none", MIB, NOW)).isTrue();
        assertThat(maySend(RESTARTED, "none", MIB, NOW)).isTrue();
    }

    @Test
    void answers_beyondTheInFlightLimit_areWithheld() {
        assertThat(maySend(ASKER, "none", 16 * MIB, NOW)).isTrue();
        Header other = new Header(new PeerId(3, 3), new Heartbeat(1, 1), 1);
        assertThat(maySend(other, "none", 30 * MIB, NOW)).isFalse();
        assertThat(maySend(other, "none", 20 * MIB, NOW)).isTrue();
        assertThat(maySend(RESTARTED, "none", 40 * MIB, NOW + 60_000_000_000L)).isTrue();
    }

    @Test
    void answer_largerThanTheInFlightLimit_isSentAlone() {
        assertThat(maySend(ASKER, "none", LargeAnswers.BYTES + 1, NOW)).isTrue();
    }

    @Test
    void entries_askedForRepeatedly_areSentOnce() {
        a.own(many());
        a.ready();
        PeerSummary none =
                new PeerSummary(
                        A,
                        StateVersion.NONE,
                        Set.of(),
                        Heartbeat.NONE,
                        0,
                        0,
                        VerificationResult.NONE);
        int parts = asked(new OwnersPull(false, false, List.of(none)), ASKER);
        assertThat(parts).isGreaterThan(3);
        assertThat(asked(new OwnersPull(false, false, List.of(none)), ASKER)).isZero();
        assertThat(asked(new OwnersPull(true, true, List.of()), ASKER)).isZero();
        assertThat(asked(new OwnersPull(true, true, List.of()), RESTARTED)).isEqualTo(parts);
    }

    /// A large delta arises when many names are registered at once. Each peer repeats its pull
    /// until the delta arrives.
    @Test
    void change_askedForRepeatedly_isSentOnce() {
        a.own(HashTreePMap.singleton(new Key(1, Bytes.utf8("first")), Bytes.EMPTY));
        a.own(many());
        a.ready();
        PeerSummary first =
                new PeerSummary(
                        A,
                        new StateVersion(1, 2),
                        Set.of(),
                        Heartbeat.NONE,
                        0,
                        0,
                        VerificationResult.NONE);
        assertThat(asked(new OwnersPull(false, false, List.of(first)), ASKER)).isGreaterThan(3);
        assertThat(asked(new OwnersPull(false, false, List.of(first)), ASKER)).isZero();
    }

    private static PMap<Key, Bytes> many() {
        PMap<Key, Bytes> many = HashTreePMap.empty();
        for (int i = 0; i < 1_000; i++) {
            many = many.plus(new Key(1, Bytes.utf8("n" + i)), Bytes.wrap(new byte[100]));
        }
        return many;
    }

    @Test
    void mappings_askedForRepeatedly_areSentOnce() {
        for (int i = 0; i < 20; i++) {
            Key key = new Key(3, Bytes.utf8("m" + i));
            Bytes value = Bytes.wrap(new byte[Limits.VALUE_BYTES]);
            a.write(new Writes.Request(i, 1, List.of(MappingChange.put(key, value))));
            a.durable(a.ready().batch().orElseThrow().id());
        }
        a.ready();
        int parts = asked(new MappingsPull(false, List.of(), 0), ASKER);
        assertThat(parts).isGreaterThan(3);
        assertThat(asked(new MappingsPull(false, List.of(), 0), ASKER)).isZero();
        assertThat(asked(new MappingsPull(false, List.of(), 0), RESTARTED)).isEqualTo(parts);
    }

    /// Sends a request, and returns the number of parts in the answer.
    private int asked(Message request, Header asker) {
        a.received(MessageCodec.encode(asker, request), NOW);
        return (int)
                a.ready().packets().stream()
                        .filter(it ->
                                it instanceof Packet.To to
                                        && to.peer().equals(B)
                                        && message(it.bytes()) instanceof Part)
                        .count();
    }

    private static Message message(Bytes bytes) {
        try {
            return MessageCodec.decode(bytes.unsafeArray()).message();
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }

    private boolean maySend(Header asker, Object held, long bytes, long now) {
        return answers.maySend(asker, Optional.of(A), held, bytes, now);
    }
}
