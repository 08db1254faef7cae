package io.epmesh.node.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/// Sets up TLS clients for nodes that may or may not speak TLS.
///
/// A node with TLS logs an alert if it receives clear text, so clients try TLS first. A node
/// without TLS reads the first two bytes of the ClientHello as a length, 5,635 (0x1603), and would
/// wait for that many bytes. So the ClientHello is padded beyond that size, with application
/// protocols that a node with TLS ignores. The other kind then disconnects at once, and logs
/// nothing.
public final class NodeClient {
    private static final int PADDING_NAMES = 23;
    private static final int PADDING_NAME_BYTES = 250;

    // Types of TLS records (RFC 8446, section 5.1).
    private static final int ALERT = 21;
    private static final int HANDSHAKE = 22;

    private NodeClient() {}

    static SslContextBuilder builder() {
        return SslContextBuilder.forClient()
                .keyStoreType("JKS") // PKCS #12 would hash its empty password 10,000 times
                .endpointIdentificationAlgorithm("")
                .sessionCacheSize(1)
                .applicationProtocolConfig(
                        new ApplicationProtocolConfig(
                                Protocol.ALPN,
                                SelectorFailureBehavior.NO_ADVERTISE,
                                SelectedListenerFailureBehavior.ACCEPT,
                                Collections.nCopies(
                                        PADDING_NAMES, "-".repeat(PADDING_NAME_BYTES))));
    }

    /// Sends a ClientHello and reads one byte, which needs no certificate. Blocks.
    ///
    /// @param timeout for the connection, and again for the answer
    /// @return false if the node disconnects instead of answering
    /// @throws IOException if it cannot be reached, stays silent, or is another kind of program
    public static boolean speaksTls(InetSocketAddress node, Duration timeout) throws IOException {
        byte[] hello = hello();
        try (Socket socket = new Socket()) {
            socket.connect(node, Math.toIntExact(timeout.toMillis()));
            socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
            try {
                socket.getOutputStream().write(hello);
                return switch (socket.getInputStream().read()) {
                    case -1 -> false;
                    case ALERT, HANDSHAKE -> true;
                    default -> throw new ProtocolException(node + " is not an Erlang node");
                };
            } catch (SocketException resetForTheUnreadRest) {
                return false;
            }
        }
    }

    private static byte[] hello() throws SSLException {
        SSLEngine engine =
                builder().sslProvider(SslProvider.JDK).build().newEngine(ByteBufAllocator.DEFAULT);
        ByteBuffer out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), out);
        return Arrays.copyOf(out.array(), out.position());
    }
}
