package io.epmesh.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Checkout;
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

    /// The socket unit already accepts connections while the service waits, and nodes give up
    /// registering after ten seconds.
    @Test
    void service_doesNotWaitForTheNetworkToBeOnline() throws IOException {
        assertThat(Files.readAllLines(Checkout.file("packaging/systemd/epmesh.service")))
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
        assertThat(dropIn())
                .endsWith("ListenStream=", "BindIPv6Only=both", "ListenStream=127.0.0.1:4369");
        write("run/systemd/system/epmd.socket.d/z.conf", "[Socket]\nIPAddressDeny=any");
        assertThat(dropIn()).endsWith("ListenStream=127.0.0.1:4369", "IPAddressDeny=any");
    }

    @Tag("integration")
    @Test
    void restrict_enabledInstances_copiesTheAddressOfEach() throws Exception {
        write("lib/systemd/system/epmd.socket", "[Socket]\nListenStream=4369");
        write("lib/systemd/system/epmd@.socket", "[Socket]\nListenStream=%I:4369");
        assertThat(dropIn()).isEmpty();
        enable("epmd@127.0.0.1.socket");
        enable("epmd@\\x5b::1\\x5d.socket");
        enable("epmd@lan.socket");
        write(
                "etc/systemd/system/epmd@lan.socket.d/a.conf",
                "[Socket]\nListenStream=\nListenStream=10.0.0.1:4369");
        assertThat(dropIn())
                .endsWith(
                        "ListenStream=",
                        "ListenStream=127.0.0.1:4369",
                        "ListenStream=[::1]:4369",
                        "ListenStream=10.0.0.1:4369");
    }

    private void enable(String instance) throws IOException {
        Path wants =
                Files.createDirectories(root.resolve("etc/systemd/system/sockets.target.wants"));
        Files.createSymbolicLink(
                wants.resolve(instance), root.resolve("lib/systemd/system/epmd@.socket"));
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name + "/..").normalize());
        Files.writeString(root.resolve(name), text);
    }

    private List<String> dropIn() throws Exception {
        Process script =
                new ProcessBuilder(
                                Checkout.file("packaging/service/restrict").toString(), "" + root)
                        .start();
        try (BufferedReader output = script.inputReader()) {
            List<String> lines = output.lines().toList();
            assertThat(script.waitFor()).isZero();
            return lines;
        }
    }
}
