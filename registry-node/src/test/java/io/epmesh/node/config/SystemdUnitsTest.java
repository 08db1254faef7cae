package io.epmesh.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What can be checked about the package's units without systemd. `packaging/test/units` runs them.
class SystemdUnitsTest {
    @TempDir private Path root;

    /// Its socket takes connections meanwhile, and nodes give up after ten seconds.
    @Test
    void service_doesNotWaitForTheNetworkToBeOnline() throws IOException {
        assertThat(Files.readAllLines(Path.of("../packaging/systemd/epmesh.service")))
                .noneMatch(line -> line.matches("\\w+=.*network-online.*"));
    }

    @Tag("integration")
    @Test
    void restrict_copiesOnlyARestrictedSocket() throws Exception {
        assertThat(dropIn()).isEmpty();
        write("lib/systemd/system/epmd.socket", "[Socket]\nListenStream=4369\nBindIPv6Only=both");
        assertThat(dropIn()).isEmpty();
        write(
                "etc/systemd/system/epmd.socket.d/a b.conf",
                "[Socket]\nListenStream=\n ListenStream = 127.0.0.1:4369\n#ListenStream=1");
        assertThat(dropIn()).endsWith("ListenStream=", "ListenStream=127.0.0.1:4369");
        write("run/systemd/system/epmd.socket.d/z.conf", "[Socket]\nIPAddressDeny=any");
        assertThat(dropIn()).endsWith("ListenStream=127.0.0.1:4369", "IPAddressDeny=any");
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name + "/..").normalize());
        Files.writeString(root.resolve(name), text);
    }

    private List<String> dropIn() throws Exception {
        Process script = new ProcessBuilder("../packaging/debian/restrict", "" + root).start();
        try (BufferedReader output = script.inputReader()) {
            List<String> lines = output.lines().toList();
            assertThat(script.waitFor()).isZero();
            return lines;
        }
    }
}
