package io.epmesh.addon.relay.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DeadlineTest {
    private static final long MILLI = 1_000_000;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private long extraNanos;
    private int delays;

    DeadlineTest() {
        channel.freezeTime();
        channel.pipeline().addLast(new Deadline(2_500 * MILLI, () -> extraNanos, () -> delays++));
    }

    @Test
    void fastLink_closesAtTheTimeoutAndAnnouncesNothing() {
        pass(2_499);
        assertThat(channel.isOpen()).isTrue();

        pass(1);
        assertThat(channel.isOpen()).isFalse();
        assertThat(delays).isZero();
    }

    @Test
    void slowLink_measuredDuringTheWait_extendsIt() {
        pass(2_400);
        extraNanos = 3_000 * MILLI;

        pass(3_099);
        assertThat(channel.isOpen()).isTrue();
        assertThat(delays).isEqualTo(3);

        pass(1);
        assertThat(channel.isOpen()).isFalse();
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
        }
    }
}
