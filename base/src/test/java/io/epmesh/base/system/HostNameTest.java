package io.epmesh.base.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class HostNameTest {
    @Test
    void read_withoutProc_isWhatUnameSays(@TempDir Path empty) throws IOException {
        try (BufferedReader uname = new ProcessBuilder("uname", "-n").start().inputReader()) {
            assertThat(HostName.read(empty.resolve("hostname"))).isEqualTo(uname.readLine());
        }
    }
}
