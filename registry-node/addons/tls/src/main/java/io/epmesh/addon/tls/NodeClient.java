package io.epmesh.addon.tls;

import io.epmesh.epmd.handshake.ClientHello;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.Collections;

/// Sets up TLS clients for nodes that may or may not speak TLS.
///
/// A node with TLS logs an alert if it receives clear text, so clients try TLS first. A node
/// without TLS would wait for [ClientHello#BYTES] bytes. So the client's first message is padded
/// beyond that size, with application protocols that a node with TLS ignores. The other kind then
/// disconnects at once, and logs nothing.
public final class NodeClient {
    private static final int PADDING_NAMES = 23;
    private static final int PADDING_NAME_BYTES = 250;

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
        try (Socket socket = new Socket()) {
            socket.connect(node, Math.toIntExact(timeout.toMillis()));
            socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
            try {
                socket.getOutputStream().write(ClientHello.bytes());
                int first = socket.getInputStream().read();
                if (first >= 0 && !ClientHello.isAnswer(first)) {
                    throw new ProtocolException(node + " is not an Erlang node");
                }
                return first >= 0;
            } catch (SocketException resetForTheUnreadRest) {
                return false;
            }
        }
    }
}
