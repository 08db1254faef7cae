package io.epmesh.gossip.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NameServersTest {
    @TempDir Path directory;

    @Test
    void url_ofEachKindOfLine_namesTheValidServersInOrder() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("resolv.conf"),
                        """
                        # nameserver 192.0.2.9
                        search example.test
                        nameserver\t192.0.2.1# first
                        nameserver typo
                        nameserver fe80::1%gone0
                        nameserver 2001:db8::1
                        nameserver fe80::1%7
                        nameserver 127.0.0.1:8600
                        """);
        assertThat(NameServers.url(file).split(" ", -1))
                .containsExactly(
                        "dns://192.0.2.1",
                        "dns://[2001:db8:0:0:0:0:0:1]",
                        "dns://[fe80:0:0:0:0:0:0:1%7]",
                        "dns://127.0.0.1:8600");
    }

    @Test
    void url_withoutTheFile_isTheLocalHost() throws IOException {
        assertThat(NameServers.url(directory.resolve("missing"))).isEqualTo("dns://localhost");
    }
}
