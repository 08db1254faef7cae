package io.epmesh.addon.relay.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.rules.Effect;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DirectionTest {
    private static final Effect SLOW = new Effect.Slow(Duration.ofMinutes(1), Duration.ZERO);

    private final HeldBytes held = new HeldBytes(1_000);
    private final EmbeddedChannel one = new EmbeddedChannel();
    private final EmbeddedChannel two = new EmbeddedChannel();
    private final EmbeddedChannel receiver = new EmbeddedChannel();

    private Direction slow(EmbeddedChannel from) {
        Direction direction = new Direction(from, SLOW, held, () -> {});
        direction.connect(receiver);
        direction.allow();
        return direction;
    }

    /// Without a shared limit, 500 delayed cables with 4 MiB each would exhaust the peer's memory.
    @Test
    void received_memoryLimitReached_pausesOnlyCablesWithBufferedData() {
        Direction first = slow(one);
        Direction second = slow(two);
        first.received(Unpooled.buffer().writeZero(1_000));
        assertThat(one.config().isAutoRead()).isFalse();
        assertThat(two.config().isAutoRead()).as("it holds nothing").isTrue();
        second.received(Unpooled.buffer().writeZero(1));
        assertThat(two.config().isAutoRead()).isFalse();

        first.effect(Effect.open());
        assertThat(one.config().isAutoRead()).isTrue();
        second.pump();
        assertThat(two.config().isAutoRead()).isTrue();
    }

    @Test
    void received_recordsOfOneRead_leaveInOneWrite() {
        Direction direction = new Direction(one, Effect.open(), new HeldBytes(64 << 20), () -> {});
        direction.connect(receiver);
        direction.allow();

        for (int i = 0; i < 8; i++) {
            direction.received(Unpooled.wrappedBuffer(new byte[16 << 10]));
        }
        assertThat(receiver.outboundMessages()).isEmpty();
        direction.flush();

        assertThat(receiver.outboundMessages()).hasSize(8);
        assertThat(one.config().isAutoRead()).isTrue();
    }

    @Test
    void close_withHeldData_makesRoomForOthers() {
        Direction first = slow(one);
        first.received(Unpooled.buffer().writeZero(1_000));
        first.close();
        assertThat(held.isFull()).isFalse();
    }

    @Test
    void pump_whenAHeaderFillsTheTrunk_keepsFramesWhole() {
        Direction direction = slow(one);
        receiver.config().setWriteBufferWaterMark(new WriteBufferWaterMark(1, 2));
        receiver.pipeline()
                .addLast(
                        new TrunkFrames(),
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelWritabilityChanged(ChannelHandlerContext context) {
                                direction.pump();
                            }
                        });
        direction.received(Unpooled.buffer().writeZero(5_000));
        direction.received(Unpooled.buffer().writeZero(6_000));
        direction.effect(Effect.open());
        assertThat(receiver.outboundMessages())
                .map(it -> ((ByteBuf) it).readableBytes())
                .containsExactly(4, 5_000, 4, 6_000);
        receiver.finishAndReleaseAll();
    }
}
