package io.epmesh.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private long now;
    private final Progress progress =
            new Progress(
                    new Terminal(
                            new PrintStream(out, true, UTF_8),
                            new PrintStream(OutputStream.nullOutputStream(), true, UTF_8),
                            Map.of(),
                            new Timing(it -> it, () -> now, _ -> {})));

    @Test
    void quickCommand_printsNothing() {
        try (var _ = progress.show(() -> "working")) {
            now += Duration.ofMillis(999).toNanos();
            progress.refresh();
        }
        assertThat(out.size()).isZero();
    }

    @Test
    void afterASecond_showsTheText_andErasesItAtTheEnd() {
        try (var _ = progress.show(() -> "working")) {
            now += Duration.ofSeconds(1).toNanos();
            progress.refresh();
        }
        progress.refresh();
        assertThat(out.toString(UTF_8)).isEqualTo("\r\033[Kworking\r\033[K");
    }
}
