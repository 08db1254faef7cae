package io.epmesh.base.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.TestPorts;
import io.epmesh.base.system.ListeningSockets.Listener;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ListeningSocketsTest {
    private static final String HEADING =
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid\n";
    private static final String REST = " 00000000:00000000 00:00000000 00000000     0        0 ";

    @TempDir private Path directory;

    private ListeningSockets read(String tcp, String tcp6) throws IOException {
        Files.writeString(directory.resolve("tcp"), HEADING + tcp);
        Files.writeString(directory.resolve("tcp6"), HEADING + tcp6);
        return ListeningSockets.read(
                        directory, IntStream.range(0, 65_536).boxed().collect(Collectors.toSet()))
                .orElseThrow();
    }

    @Test
    void read_tables_findsListenersOfBothFamilies() throws IOException {
        Assumptions.assumeTrue(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN);
        ListeningSockets sockets =
                read(
                        "   0: 0100007F:1111 00000000:0000 0A"
                                + REST
                                + "501 1 ffff 100 0 0 10 0\n"
                                + "   1: 0200000A:1112 00000000:0000 0A"
                                + REST
                                + "502 1 ffff\n"
                                + "   2: 0100007F:1113 0100007F:9999 01"
                                + REST
                                + "503 1 ffff\n",
                        "   0: 00000000000000000000000001000000:1111"
                                + " 00000000000000000000000000000000:0000 0A"
                                + REST
                                + "504 1 ffff 100 0 0 10 0\n");
        assertThat(sockets.at(0x1111))
                .containsExactly(
                        new Listener(InetAddress.ofLiteral("127.0.0.1"), 501),
                        new Listener(InetAddress.ofLiteral("::1"), 504));
        assertThat(sockets.soleInodeAt(0x1111)).isEmpty();
        assertThat(sockets.at(0x1112))
                .containsExactly(new Listener(InetAddress.ofLiteral("10.0.0.2"), 502));
        assertThat(sockets.soleInodeAt(0x1112)).hasValue(502);
        assertThat(sockets.at(0x1113)).isEmpty();
        assertThat(sockets.at(0x1111)).extracting(Listener::inode).contains(504L);
        assertThat(sockets.at(0x1112)).extracting(Listener::inode).doesNotContain(504L);
    }

    @Test
    void read_listenerAfterConnections_isFound() throws IOException {
        String connection = "0: 0100007F:1113 0100007F:9999 01" + REST + "503 1\n";
        String listener = "1: 00000000:1111 00000000:0000 0A" + REST + "501 1\n";

        assertThat(read(connection + listener, "").soleInodeAt(0x1111)).hasValue(501);
        assertThat(read(connection.repeat(1_000) + listener, "").soleInodeAt(0x1111)).hasValue(501);
    }

    @Test
    void read_repeatedRow_isOneSocket() throws IOException {
        String row = ": 00000000:1111 00000000:0000 0A" + REST + "501 1\n";

        assertThat(read("0" + row + "1" + row, "").soleInodeAt(0x1111)).hasValue(501);
    }

    @Test
    void read_noTables_isEmpty() {
        assertThat(
                        ListeningSockets.read(
                                directory,
                                IntStream.range(0, 65_536).boxed().collect(Collectors.toSet())))
                .isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void read_thisMachine_distinguishesASocketFromItsSuccessorOnThePort() throws IOException {
        long first;
        int port = TestPorts.reserve();
        try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            first = inode(port);
        }
        assertThat(ListeningSockets.read(Set.of(port)).orElseThrow().at(port)).isEmpty();
        try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(inode(port)).isNotEqualTo(first);
        }
    }

    private static long inode(int port) {
        List<Listener> listeners = ListeningSockets.read(Set.of(port)).orElseThrow().at(port);
        assertThat(listeners).hasSize(1);
        return listeners.getFirst().inode();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void read_otherPorts_areNotKept() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(ListeningSockets.read(Set.of(1)).orElseThrow().at(other.getLocalPort()))
                    .isEmpty();
        }
    }
}
