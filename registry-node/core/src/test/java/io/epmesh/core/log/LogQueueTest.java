package io.epmesh.core.log;

import static io.epmesh.base.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests a log whose output nobody reads. If threads wrote it themselves, Ctrl-S in a terminal or a
/// hanging log driver would block them, and other hosts would show the peer as orphaned.
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class LogQueueTest {
    private final Pipe pipe = new Pipe();
    private final LogQueue log = new LogQueue(pipe, new Plain());

    @Test
    void publish_nobodyReads_dropsAndSaysSo() {
        for (int i = 0; i < LogQueue.MAX_LINES + 100; i++) {
            say("line " + i);
        }
        long dropped = log.dropped();
        assertThat(dropped).isBetween(99L, 100L); // the writer may already hold one line

        pipe.read.countDown();
        awaitText("dropped");
        say("later");
        awaitText("later");

        assertThat(pipe.text().lines())
                .hasSize(LogQueue.MAX_LINES + 102 - (int) dropped)
                .startsWith("line 0", "line 1")
                .contains(
                        "log: dropped " + dropped + " lines because nobody read the output",
                        "later");
    }

    @Test
    void publish_longLines_areBoundedTogether() {
        String trace = "x".repeat((int) LogQueue.MAX_CHARACTERS / 4);
        for (int i = 0; i < 10; i++) {
            say(trace);
        }
        assertThat(log.dropped()).isEqualTo(7);
        pipe.read.countDown();
    }

    @Test
    void flush_nobodyReads_stillReturns() {
        say("last words");
        log.flush();
        assertThat(pipe.text()).isEmpty();
        pipe.read.countDown();
        awaitText("last words\n");
    }

    private void awaitText(String text) {
        await("the log has " + text).until(() -> pipe.text().contains(text));
    }

    private void say(String text) {
        log.publish(new LogRecord(Level.INFO, text));
    }

    /// An output that blocks until a test lets it go on.
    private static final class Pipe extends OutputStream {
        final CountDownLatch read = new CountDownLatch(1);
        private final ByteArrayOutputStream taken = new ByteArrayOutputStream();

        @Override
        public void write(int each) {
            write(new byte[] {(byte) each}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            try {
                read.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            taken.write(bytes, offset, length);
        }

        String text() {
            return taken.toString(StandardCharsets.UTF_8);
        }
    }

    private static final class Plain extends Formatter {
        @Override
        public String format(LogRecord entry) {
            return entry.getMessage() + "\n";
        }
    }
}
