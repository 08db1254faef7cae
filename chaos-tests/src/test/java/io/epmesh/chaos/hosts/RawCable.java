package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.HANG_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Arrays;

/// Both sockets of a relayed connection (a cable). They have exchanged the first messages of a
/// distribution handshake, after which the relay forwards arbitrary bytes.
public record RawCable(Socket source, Socket target) implements AutoCloseable {
    static final byte[] SEND_NAME = {0, 10, 'n', 0, 5, 0, 0, 0, 4, 'a', '@', 'h'};
    private static final byte[] STATUS_OK = {0, 3, 's', 'o', 'k'};

    /// Connects from the calling thread's host.
    public static Socket dial(String address, int port) throws IOException {
        Socket socket = new Socket();
        socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), port), HANG_MILLIS);
        socket.setSoTimeout(HANG_MILLIS);
        return socket;
    }

    /// Exchanges the first handshake messages. Discards connections with which a peer probes the
    /// node for its name.
    ///
    /// @param source a connection to `node` through a relay
    /// @throws SocketTimeoutException if the connection does not reach `node`
    public static RawCable join(Socket source, ServerSocket node) throws IOException {
        source.setSoTimeout(HANG_MILLIS);
        node.setSoTimeout(HANG_MILLIS);
        source.getOutputStream().write(SEND_NAME);
        Socket target = node.accept();
        while (!Arrays.equals(target.getInputStream().readNBytes(SEND_NAME.length), SEND_NAME)) {
            target.close();
            target = node.accept();
        }
        target.setSoTimeout(HANG_MILLIS);
        target.getOutputStream().write(STATUS_OK);
        assertThat(source.getInputStream().readNBytes(STATUS_OK.length)).isEqualTo(STATUS_OK);
        return new RawCable(source, target);
    }

    @Override
    public void close() throws IOException {
        source.close();
        target.close();
    }
}
