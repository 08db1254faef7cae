package io.epmesh.base.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientUserTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    @BeforeEach
    void needsLinux() {
        assumeTrue(ClientUser.isSupported(), "skipped: this system does not reveal users");
    }

    @Test
    @SuppressWarnings("try") // the test closes the client early
    void of_ownConnection_isKnownOnlyWhileItIsAcceptedAndOpen() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK);
                Socket client = new Socket(LOOPBACK, server.getLocalPort())) {
            SocketAddress from = client.getLocalSocketAddress();
            SocketAddress to = server.getLocalSocketAddress();
            assertThat(ClientUser.of(from, to)).isEqualTo(ClientUser.UNKNOWN);

            try (Socket _ = server.accept()) {
                assertThat(ClientUser.of(from, to)).isEqualTo(ClientUser.ROOT_OR_OWN);

                client.shutdownOutput(); // as nc -N does after its request
                assertThat(ClientUser.of(from, to)).isEqualTo(ClientUser.ROOT_OR_OWN);

                client.close(); // Linux reports a closed socket as root's
                assertThat(ClientUser.of(from, to)).isEqualTo(ClientUser.UNKNOWN);
            }
        }
    }

    @Tag("integration")
    @ParameterizedTest
    @CsvSource({"0, ROOT_OR_OWN", "65533, OTHER"})
    void of_anotherProcess_hasItsUser(int user, ClientUser expected) throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "needs root, to change users");
        try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
            String read = "read </dev/tcp/127.0.0.1/" + server.getLocalPort();
            Process client =
                    new ProcessBuilder("setpriv", "--reuid=" + user, "bash", "-c", read).start();
            try (Socket accepted = server.accept()) {
                var from = (InetSocketAddress) accepted.getRemoteSocketAddress();
                var to = (InetSocketAddress) accepted.getLocalSocketAddress();

                assertThat(ClientUser.of(from, to)).isEqualTo(expected);
                assertThat(TcpTable.connected(from, to).map(SocketDiagnostics.Entry::user))
                        .contains(user);
            } finally {
                client.destroyForcibly().waitFor();
            }
        }
    }
}
