package io.epmesh.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.network.Effect;
import io.netty.buffer.Unpooled;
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

    /// 500 slow cables of 4 MiB each would end the peer.
    @Test
    void received_allSlowCablesHoldTooMuch_eachWaitsForItsOwnData() {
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
    void close_withHeldData_makesRoomForOthers() {
        Direction first = slow(one);
        first.received(Unpooled.buffer().writeZero(1_000));
        first.close();
        assertThat(held.isFull()).isFalse();
    }
}
