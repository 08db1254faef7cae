package io.epmesh.gossip.wire;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Part;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PartsTest {
    private static final Header SENDER = new Header(new PeerId(0, 1), new Heartbeat(7, 1), 1);
    private static final Bytes MEBIBYTE = Bytes.wrap(new byte[1 << 20]);
    private static final long NOW = 1_000_000_000_000L;

    private final Parts parts = new Parts();
    private final byte[] message = new byte[100_000];

    PartsTest() {
        new Random(1).nextBytes(message);
    }

    @Test
    void split_largeMessage_givesPartsWithinTheLimit() {
        List<Part> split = parts.split(message);
        assertThat(split).hasSize(4).allMatch(part -> part.count() == 4);
        assertThat(split).allMatch(part -> part.slice().length() <= Limits.PART_BYTES);
        assertThat(parts.split(message).getFirst().stream())
                .isNotEqualTo(split.getFirst().stream());
    }

    @Test
    void collect_inAnyOrder_givesTheMessageWithItsLastPart() {
        for (int seed = 0; seed < 20; seed++) {
            List<Part> split = new ArrayList<>(parts.split(message));
            Collections.shuffle(split, new Random(seed));
            for (Part part : split.subList(0, 3)) {
                assertThat(parts.collect(SENDER, part, NOW)).isEmpty();
            }
            assertThat(parts.collect(SENDER, split.getLast(), NOW)).contains(message);
        }
    }

    @Test
    void collect_doubledParts_countOnce() {
        List<Part> split = parts.split(message);
        for (Part part : split.subList(0, 3)) {
            assertThat(parts.collect(SENDER, part, NOW)).isEmpty();
            assertThat(parts.collect(SENDER, part, NOW)).isEmpty();
        }
        assertThat(parts.collect(SENDER, split.getLast(), NOW)).contains(message);
    }

    @Test
    void collect_partsOfTwoSenders_areKeptApart() {
        List<Part> split = parts.split(message);
        Header other = new Header(new PeerId(0, 2), new Heartbeat(7, 1), 1);
        Header restarted = new Header(SENDER.sender(), new Heartbeat(8, 1), 1);
        for (Part part : split.subList(0, 3)) {
            parts.collect(SENDER, part, NOW);
        }
        assertThat(parts.collect(other, split.getLast(), NOW)).isEmpty();
        assertThat(parts.collect(restarted, split.getLast(), NOW)).isEmpty();
        assertThat(parts.collect(SENDER, split.getLast(), NOW)).contains(message);
    }

    @Test
    void collect_messageInOnePart_isWhole() {
        assertThat(parts.collect(SENDER, new Part(1, 0, 1, Bytes.utf8("x")), NOW))
                .contains("x".getBytes(UTF_8));
    }

    @Test
    void expire_partMissingForFiveSeconds_startsAgain() {
        List<Part> split = parts.split(message);
        for (Part part : split.subList(0, 3)) {
            parts.collect(SENDER, part, NOW);
        }
        parts.expire(NOW + Parts.TIMEOUT_NANOS - 1);
        assertThat(parts.collect(SENDER, split.getLast(), NOW)).as("in time").isPresent();
        for (Part part : split.subList(0, 3)) {
            parts.collect(SENDER, part, NOW);
        }
        parts.expire(NOW + Parts.TIMEOUT_NANOS);
        assertThat(parts.collect(SENDER, split.getLast(), NOW)).as("too late").isEmpty();
    }

    /// The timeout applies between parts, since a whole large message takes longer over a slow
    /// link.
    @Test
    void expire_partsStillArriving_keepsTheMessage() {
        List<Part> split = parts.split(message);
        long now = NOW;
        for (Part part : split.subList(0, 3)) {
            assertThat(parts.collect(SENDER, part, now)).isEmpty();
            now += Parts.TIMEOUT_NANOS - 1;
            parts.expire(now);
        }
        parts.collect(SENDER, new Part(77, 0, 2, Bytes.utf8("another")), now);
        assertThat(parts.collect(SENDER, split.getLast(), now)).contains(message);
    }

    @Test
    void collect_anotherCount_isMalformed() {
        parts.collect(SENDER, new Part(1, 0, 3, Bytes.utf8("x")), NOW);
        assertThatThrownBy(() -> parts.collect(SENDER, new Part(1, 1, 4, Bytes.utf8("x")), NOW))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("parts: 4 (expected: 3)");
    }

    @Test
    void collect_messageBeyondItsLimit_isMalformed() {
        int limit = Limits.MESSAGE_BYTES >> 20;
        for (int i = 0; i < limit; i++) {
            parts.collect(SENDER, new Part(1, i, limit + 2, MEBIBYTE), NOW);
        }
        assertThatThrownBy(
                        () -> parts.collect(SENDER, new Part(1, limit, limit + 2, MEBIBYTE), NOW))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("message in parts");
    }

    @Test
    void collect_allMessagesBeyondTheLimit_isMalformedUntilSomeExpire() {
        int limit = (Limits.REASSEMBLY_BYTES >> 20) - 1; // one MiB less, for the missing parts
        for (int i = 0; i < limit; i++) {
            parts.collect(SENDER, new Part(i, 0, 2, MEBIBYTE), NOW);
        }
        assertThatThrownBy(() -> parts.collect(SENDER, new Part(limit, 0, 2, MEBIBYTE), NOW))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("held");
        parts.expire(NOW + Parts.TIMEOUT_NANOS);
        assertThat(parts.collect(SENDER, new Part(limit, 0, 2, MEBIBYTE), NOW)).isEmpty();
    }

    /// Each message claims to have very many parts, and only one empty part arrives.
    @Test
    void collect_manyMessagesOfManyPartsThatNeverCome_isMalformedBeforeMemoryIsFull() {
        int count = Limits.MESSAGE_BYTES / 1_024;
        int fit = Limits.REASSEMBLY_BYTES / (8 * count);
        for (int i = 0; i < fit; i++) {
            parts.collect(SENDER, new Part(i, 0, count, Bytes.EMPTY), NOW);
        }
        assertThatThrownBy(() -> parts.collect(SENDER, new Part(fit, 0, count, Bytes.EMPTY), NOW))
                .isInstanceOf(MalformedException.class)
                .hasMessageContaining("held");
    }
}
