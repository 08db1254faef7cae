package io.epmesh.epmd.handshake;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.function.Consumer;

/// A handshake with a real node that a test takes through its steps, in order to occupy a name.
final class ManualCaller implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;

    /// Connects, and sends `send_name`.
    ManualCaller(InetSocketAddress node, String name) throws IOException {
        socket = new Socket(node.getAddress(), node.getPort());
        socket.setSoTimeout((int) HANG.toMillis());
        in = new DataInputStream(socket.getInputStream());
        send(out -> HandshakeCodec.writeName(out, name, HandshakeCodec.VERSION_WITH_CREATION));
    }

    String status() throws IOException {
        return HandshakeCodec.readStatus(receive());
    }

    /// Completes the handshake, and fails if the node has ended it.
    void prove(Cookie cookie) throws IOException {
        int challenge = HandshakeCodec.readChallenge(receive()).orElseThrow().number();
        send(out -> HandshakeCodec.writeReply(out, 1, cookie.digest(challenge)));
        assertThat(HandshakeCodec.readAck(receive())).isEqualTo(cookie.digest(1));
    }

    /// Whether the node still has the connection, after [#prove].
    boolean isConnected() throws IOException {
        socket.setSoTimeout(1);
        try {
            in.readAllBytes();
            return false;
        } catch (SocketTimeoutException stillOpen) {
            return true;
        }
    }

    private void send(Consumer<ByteBuf> message) throws IOException {
        ByteBuf out = Unpooled.wrappedBuffer(new byte[HandshakeCodec.MESSAGE_LIMIT]).clear();
        message.accept(out);
        socket.getOutputStream().write(ByteBufUtil.getBytes(out));
    }

    private ByteBuf receive() throws IOException {
        return Unpooled.wrappedBuffer(in.readNBytes(in.readUnsignedShort()));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
