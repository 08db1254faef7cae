package io.epmesh.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.history.History;
import io.epmesh.chaos.hosts.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Log timestamps must be corrected even for small clock steps. Otherwise a host whose clock is 7 s
/// behind appears to declare a peer dead before that peer was killed.
@Tag("pure")
class LogWatchTest {
    private static final long SECOND = 1_000_000;
    private static final long NOW = 100 * SECOND + 300_000;

    @Test
    void line_ofAClockThatIsBehind_getsTheMachinesTime(@TempDir Path directory) throws IOException {
        Clock clock = new Clock(directory.resolve("clock"));
        clock.step(-7);

        assertThat(LogWatch.writtenAt(93 * SECOND, List.of(clock.offset()), NOW))
                .isEqualTo(100 * SECOND);
    }

    @Test
    void lines_onBothSidesOfAStep_getTheSameTime() {
        List<Long> possible = List.of(0L, 600L);

        assertThat(LogWatch.writtenAt(100 * SECOND, possible, NOW)).isEqualTo(100 * SECOND);
        assertThat(LogWatch.writtenAt(700 * SECOND, possible, NOW)).isEqualTo(100 * SECOND);
    }

    @Test
    void line_ofAClockThatWasSetToBeforeTheRun_getsTheMachinesTime(@TempDir Path directory)
            throws IOException {
        try (History history = new History(directory.resolve("history"))) {
            long wall = System.currentTimeMillis() + 15_000;
            long now = history.at(wall);

            assertThat(LogWatch.writtenAt(history.at(wall - 154_000), List.of(-154L), now))
                    .isEqualTo(now);
        }
    }
}
