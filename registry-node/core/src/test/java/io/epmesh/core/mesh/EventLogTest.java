package io.epmesh.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.names.events.Event.Draft;
import io.epmesh.names.events.Event.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EventLogTest {
    private static final Logger LOGGER = Logger.getLogger("io.epmesh.core.events");

    private final List<String> lines = new ArrayList<>();
    private final Handler handler =
            new Handler() {
                @Override
                public void publish(LogRecord line) {
                    lines.add(line.getLevel() + " " + new SimpleFormatter().formatMessage(line));
                }

                @Override
                public void flush() {}

                @Override
                public void close() {}
            };
    private final EventLog log = new EventLog(7);

    @BeforeEach
    void listen() {
        LOGGER.setLevel(Level.ALL);
        LOGGER.setUseParentHandlers(false);
        LOGGER.addHandler(handler);
    }

    @AfterEach
    void stop() {
        LOGGER.removeHandler(handler);
        LOGGER.setUseParentHandlers(true);
        LOGGER.setLevel(null);
    }

    @Test
    void add_logsPeersAndStartsAtInfo_andOtherNodeEventsAtDebug() {
        log.add(
                List.of(
                        Draft.of(Kind.PEER_UP).with("host", "h2"),
                        Draft.of(Kind.REGISTERED).with("node", "{0}@h1"),
                        Draft.of(Kind.LISTED).with("node", "b@h2")));
        assertThat(lines)
                .containsExactly(
                        "INFO peer-up host=h2 id=00000007-1",
                        "INFO registered node={0}@h1 id=00000007-2",
                        "FINE listed node=b@h2 id=00000007-3");
    }

    @Test
    void listeners_runAfterTheHistoryIsUpdated_untilRemoved() {
        List<Integer> seen = new ArrayList<>();
        Runnable end = log.onChange(() -> seen.add(log.history().after(Optional.empty()).size()));
        log.add(List.of(Draft.of(Kind.LOST), Draft.of(Kind.LOST)));
        log.add(List.of());
        end.run();
        log.add(List.of(Draft.of(Kind.LOST)));
        assertThat(seen).containsExactly(2);
    }
}
