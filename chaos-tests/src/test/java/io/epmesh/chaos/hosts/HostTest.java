package io.epmesh.chaos.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
@Tag("pure")
final class HostTest {
    private final AtomicBoolean ran = new AtomicBoolean();

    @TempDir private Path directory;

    @Test
    void callIfRunning_hostIsOff_runsNothing() {
        assertThat(host(directory.resolve("missing")).callIfRunning(this::run)).isEmpty();
        assertThat(ran).isFalse();
    }

    @Test
    void call_hostIsOff_fails() {
        assertThatThrownBy(() -> host(directory.resolve("missing")).call(this::run))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("on h1: no namespace");
        assertThat(ran).isFalse();
    }

    @Test
    void callIfRunning_networkCannotBeEntered_fails() throws IOException {
        Host host = host(Files.createFile(directory.resolve("no-namespace")));

        assertThatThrownBy(() -> host.callIfRunning(this::run))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("setns");
        assertThat(ran).isFalse();
    }

    private boolean run() {
        return ran.getAndSet(true);
    }

    private Host host(Path network) {
        return new Host(new NetworkOnly(network), "h1", "192.0.2.1", directory);
    }

    private record NetworkOnly(Path network) implements Entry {
        @Override
        public List<String> command(List<String> command) {
            throw new UnsupportedOperationException();
        }

        @Override
        public ProcessHandle inside(Process launcher) {
            throw new UnsupportedOperationException();
        }
    }
}
