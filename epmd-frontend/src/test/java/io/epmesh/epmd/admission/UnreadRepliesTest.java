package io.epmesh.epmd.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class UnreadRepliesTest {
    private final RequestCounters counters = new RequestCounters();
    private final UnreadReplies unread = new UnreadReplies(2_999, counters);

    /// Adds a channel whose client has read none of the given number of bytes.
    private EmbeddedChannel addWaiting(int bytes) {
        EmbeddedChannel channel = new EmbeddedChannel();
        unread.add(channel.write(Unpooled.buffer().writeZero(bytes)), bytes);
        return channel;
    }

    @Test
    void add_overTheLimit_closesOldestConnection() {
        EmbeddedChannel first = addWaiting(1_000);
        EmbeddedChannel second = addWaiting(1_000);
        assertThat(unread.bytes()).isEqualTo(2_000);

        EmbeddedChannel third = addWaiting(1_000);

        assertThat(first.isOpen()).isFalse();
        assertThat(second.isOpen()).isTrue();
        assertThat(third.isOpen()).isTrue();
        assertThat(unread.bytes()).isEqualTo(2_000);
        assertThat(counters.statistics().turnedAway()).isEqualTo(1);
        second.close().syncUninterruptibly();
        third.close().syncUninterruptibly();
        assertThat(unread.bytes()).isZero();
    }

    @Test
    void add_singleOversizedReply_isKept() {
        EmbeddedChannel only = addWaiting(10_000);
        assertThat(only.isOpen()).isTrue();
        only.close().syncUninterruptibly();
    }

    @Test
    void add_replyFullySent_countsNoBytes() {
        EmbeddedChannel channel = new EmbeddedChannel();
        unread.add(channel.writeAndFlush(Unpooled.EMPTY_BUFFER), 1_000);
        assertThat(unread.bytes()).isZero();
        channel.close().syncUninterruptibly();
        unread.add(channel.writeAndFlush(Unpooled.EMPTY_BUFFER), 1_000);
        assertThat(unread.bytes()).isZero();
    }
}
