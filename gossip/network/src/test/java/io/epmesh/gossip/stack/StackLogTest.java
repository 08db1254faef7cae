package io.epmesh.gossip.stack;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import org.junit.jupiter.api.Test;

class StackLogTest {
    private final AtomicLong nanos = new AtomicLong();

    @Test
    void warningOfPlugin_outlastsJoining_andEndsWhenNotRepeated() {
        try (StackLog log = new StackLog(nanos::get)) {
            log.publish(failure("Connection refused"));
            log.clear();
            assertThat(log.lastWarning().map(it -> it.text()))
                    .hasValue("JGroups reports: No list: Connection refused");

            nanos.addAndGet(Duration.ofMinutes(1).toNanos());
            assertThat(log.lastWarning()).isEmpty();
        }
    }

    @Test
    void optionsAndIdsOfRequests_areLeftOut() {
        try (StackLog log = new StackLog(nanos::get)) {
            LogRecord line = failure("(403, Request ID: 7A, Extended Request ID: x/y=)");
            line.setMessage("Client[masterUrl=u, headers={}, readTimeout=1]");
            log.publish(line);
            assertThat(log.lastWarning().orElseThrow().text()).endsWith("[masterUrl=u]: (403)");
        }
    }

    private static LogRecord failure(String reason) {
        LogRecord line = new LogRecord(Level.SEVERE, "No list.");
        line.setSourceClassName("org.jgroups.protocols.aws.S3_PING");
        line.setThrown(new IOException(reason));
        return line;
    }
}
