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

/// Both ends of a cable that has seen the start of a distribution handshake, and so carries any
/// bytes.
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

    /// Shakes hands, and skips the connections with which a peer asks the node for its name.
    ///
    /// @param source leads to `node` through a relay
    /// @throws SocketTimeoutException if it does not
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
