package io.epmesh.base.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux has sock_diag")
class SocketDiagnosticsTest {
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void query_ownSockets_agreesWithTheTablesInProc(String literal) throws IOException {
        InetAddress loopback = InetAddress.ofLiteral(literal);
        assumeTrue(OwnAddresses.interfaceOf(loopback).isPresent(), "this host lacks " + literal);
        try (ServerSocket server = new ServerSocket(0, 1, loopback);
                Socket client = new Socket(loopback, server.getLocalPort())) {
            var from = (InetSocketAddress) client.getLocalSocketAddress();
            var to = (InetSocketAddress) client.getRemoteSocketAddress();

            SocketDiagnostics.Entry connected = SocketDiagnostics.connected(from, to).orElseThrow();
            SocketDiagnostics.Entry listening = SocketDiagnostics.listening(to).orElseThrow();

            assertThat(TcpTable.inode(from.getPort(), to.getPort())).contains(connected.inode());
            assertThat(ListeningSockets.read(Set.of(to.getPort())).orElseThrow().inodes())
                    .contains(listening.inode());
            assertThat(connected.hasSameCreator(listening)).isTrue();
            assertThat(SocketDiagnostics.connected(to, new InetSocketAddress(loopback, 1)))
                    .as("the kernel answers with the listener")
                    .isEmpty();
        }
    }
}
