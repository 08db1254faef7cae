package io.epmesh.epmd.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.EpmdServer;
import io.epmesh.epmd.RecordingDirectory;
import io.epmesh.epmd.Servers;
import io.epmesh.epmd.Settings;
import io.epmesh.epmd.Wire;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ReplyDelayTest {
    private static final Duration DELAY = Duration.ofMillis(500);

    @Test
    void connections_acceptedTogether_areDelayedConcurrently() {
        EmbeddedChannel listener = new EmbeddedChannel(new ReplyDelay(DELAY));
        listener.freezeTime();
        for (int i = 0; i < 20; i++) {
            listener.writeInbound(i);
        }

        listener.advanceTimeBy(DELAY.toNanos() - 1, TimeUnit.NANOSECONDS);
        listener.runScheduledPendingTasks();
        assertThat(listener.inboundMessages()).isEmpty();

        listener.advanceTimeBy(1, TimeUnit.NANOSECONDS);
        listener.runScheduledPendingTasks();
        assertThat(listener.inboundMessages()).hasSize(20);
    }

    @Test
    void lookup_isAnsweredNoSoonerThanTheDelay() throws Exception {
        Settings settings = Servers.ANY_PORT.withReplyDelay(DELAY);
        try (EpmdServer server = Servers.start(settings, new RecordingDirectory())) {
            long asked = System.nanoTime();
            try (Wire wire = Wire.to(server)) {
                assertThat(wire.send("0002 7a78").readAll()).isEqualTo("7701");
            }

            assertThat(Duration.ofNanos(System.nanoTime() - asked)).isGreaterThanOrEqualTo(DELAY);
        }
    }
}
