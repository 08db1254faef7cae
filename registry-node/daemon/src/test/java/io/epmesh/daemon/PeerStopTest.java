package io.epmesh.daemon;

import static io.epmesh.base.Waits.HANG_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.addon.relay.CableRequests;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.core.local.Nodes;
import io.epmesh.core.session.RegisteringClient;
import io.epmesh.epmd.client.EpmdResult;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Regression test: a stopping peer closed the relayed connections that had come through its EPMD
/// port long before the others. Its nodes reported the loss over the remaining connections, and
/// OTP's `global` then disconnected the nodes of other hosts from each other.
class PeerStopTest {
    private static final byte[] SEND_NAME = HexFormat.of().parseHex("000a6e000500000004614068");
    private static final byte[] STATUS_OK = {0, 3, 's', 'o', 'k'};

    @Test
    void stop_onceACableHasEnded_noOtherCarriesAByte(@TempDir Path data) throws Exception {
        RunningPeer peer = RunningPeer.start(data, Map.of(ConfigurationKey.RELAY, "module"));
        try (ServerSocket node = new ServerSocket(0, 2, Nodes.LOOPBACK);
                RegisteringClient owner = new RegisteringClient(peer.epmdPort(), "b@here");
                RegisteringClient container = new RegisteringClient(peer.epmdPort(), "a@here")) {
            node.setSoTimeout(HANG_MILLIS);
            owner.register("b@here", node.getLocalPort(), Optional.empty(), Optional.empty());
            assertThat(CableRequests.becomesCableTo(container, "b@here")).isTrue();
            try (Socket first = node.accept();
                    Socket source = CableRequests.connectTo(owner, "b@here");
                    Socket second = node.accept()) {
                pass(SEND_NAME, source, second);
                pass(STATUS_OK, second, source);
                assertThat(peer.epmd().kill()).isEqualTo(new EpmdResult.Killed());
                assertReset(first);
                assertThatThrownBy(
                                () -> {
                                    source.getOutputStream().write(1);
                                    var _ = second.getInputStream().read();
                                })
                        .isInstanceOf(SocketException.class);
                assertReset(container.socket());
            }
        }
        peer.awaitEnd();
    }

    private static void pass(byte[] bytes, Socket from, Socket to) throws IOException {
        from.getOutputStream().write(bytes);
        to.setSoTimeout(HANG_MILLIS);
        assertThat(to.getInputStream().readNBytes(bytes.length)).isEqualTo(bytes);
    }

    private static void assertReset(Socket socket) throws IOException {
        socket.setSoTimeout(HANG_MILLIS);
        assertThatThrownBy(() -> socket.getInputStream().read())
                .isInstanceOf(SocketException.class);
    }
}
