package io.epmesh.addon.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.api.disk.DataModes;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// If a peer is not in the group of the directory `tls`, correcting that directory's mode clears
/// its set-group-ID bit. The next certificate must still get the nodes' group, or no node could
/// read it.
@Tag("integration")
class TlsGroupTest {
    private static final int NODES = 54_321;

    @Test
    void certificate_modeFixedByPeerOutsideTheGroup_keepsTheGroup(@TempDir Path data)
            throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        Path tls = Files.createDirectory(data.resolve("tls"));
        Files.setAttribute(tls, "unix:gid", NODES);
        Files.setAttribute(tls, "unix:mode", 02777);

        Process peer =
                new ProcessBuilder(
                                "setpriv",
                                "--bounding-set=-fsetid,-chown",
                                "--inh-caps=-all",
                                System.getProperty("java.home") + "/bin/java",
                                "-cp",
                                System.getProperty("java.class.path"),
                                TlsGroupTest.class.getName(),
                                data.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(peer.getInputStream().readAllBytes(), UTF_8);

        assertThat(peer.waitFor()).as(output).isZero();
        assertThat(DataModes.excesses(data)).isEmpty();
        assertThat(Files.getAttribute(tls.resolve("node.pem"), "unix:gid")).isEqualTo(NODES);
    }

    static void main(String[] arguments) throws Exception {
        Path data = Path.of(arguments[0]);
        try (DataModes modes = new DataModes(data, _ -> {})) {
            modes.fix();
        }
        MeshKeys.certify(data, "h1");
    }
}
