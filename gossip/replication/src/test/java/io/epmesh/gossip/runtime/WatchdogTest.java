package io.epmesh.gossip.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WatchdogTest {
    private final Watchdog watchdog = new Watchdog();
    private final ThreadProgress progress = new ThreadProgress();
    private final List<LogRecord> logged = new ArrayList<>();
    private final Logger logger = Logger.getLogger(Watchdog.class.getName());
    private final Handler handler =
            new Handler() {
                @Override
                public void publish(LogRecord record) {
                    logged.add(record);
                }

                @Override
                public void flush() {}

                @Override
                public void close() {}
            };

    @BeforeEach
    void listen() {
        logger.addHandler(handler);
        watchdog.watch(Thread.currentThread(), progress);
    }

    @AfterEach
    void unlisten() {
        logger.removeHandler(handler);
    }

    @Test
    void task_thatDoesNotEnd_isLoggedOnceWithItsStack() {
        progress.working();
        check(Watchdog.STALL_SECONDS);
        assertThat(watchdog.stallCount()).isZero();
        check(1);
        assertThat(watchdog.stallCount()).isEqualTo(1);
        assertThat(logged)
                .singleElement()
                .satisfies(record -> {
                    assertThat(record.getLevel()).isEqualTo(Level.SEVERE);
                    assertThat(record.getParameters()).contains(Thread.currentThread().getName());
                    assertThat(String.valueOf(record.getParameters()[2])).contains("WatchdogTest");
                });
        check(60);
        assertThat(watchdog.stallCount()).isEqualTo(1);
        assertThat(logged).hasSize(1);
    }

    @Test
    void task_thatEndsLate_isLoggedAndWatchedAgain() {
        progress.working();
        check(Watchdog.STALL_SECONDS + 3);
        progress.waiting();
        check(1);
        assertThat(logged).hasSize(2);
        assertThat(logged.getLast().getLevel()).isEqualTo(Level.INFO);
        progress.working();
        check(Watchdog.STALL_SECONDS + 1);
        assertThat(watchdog.stallCount()).isEqualTo(2);
    }

    @Test
    void work_afterWork_isNotAStall() {
        for (int i = 0; i < 3 * Watchdog.STALL_SECONDS; i++) {
            progress.working();
            check(1);
            progress.waiting();
        }
        assertThat(watchdog.stallCount()).isZero();
    }

    @Test
    void waiting_isNotAStall() {
        progress.working();
        progress.waiting();
        check(60);
        assertThat(watchdog.stallCount()).isZero();
        assertThat(logged).isEmpty();
    }

    private void check(int seconds) {
        for (int i = 0; i < seconds; i++) {
            watchdog.check();
        }
    }
}
