package io.epmesh.epmd.handshake;

import static io.epmesh.base.Waits.HANG;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.tls.MeshKeys;
import io.epmesh.addon.tls.NodeCertificate;
import io.epmesh.addon.tls.TlsFiles;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The handshake of a host that has a node certificate.
final class TlsNodeTest {
    @TempDir private Path directory;

    private NodeCertificate own;

    @BeforeEach
    void certify() throws Exception {
        own = certificate("own");
    }

    @Test
    void ask_nodeOfThisMesh_givesNameAndCertificate() throws Exception {
        try (ServerSocket node = listenWithTls(own)) {
            var _ = serve(node, true);
            assertThat(ask(node, HANG))
                    .isEqualTo(
                            new HandshakeResult.Identified(
                                    "a@h1", OptionalLong.of(7), Optional.of(own.certificate())));
        }
    }

    @Test
    void ask_nameInUse_asksAgainOverTls() throws Exception {
        Optional<SslContext> tls = Optional.of(own.forClient());
        try (ServerSocket node = listenWithTls(own);
                DistributionHandshake handshake = new DistributionHandshake(HANG, () -> tls)) {
            var result = handshake.ask((InetSocketAddress) node.getLocalSocketAddress(), 6);
            try (Socket first = node.accept()) {
                DataInputStream in = new DataInputStream(first.getInputStream());
                in.skipNBytes(in.readInt());
                first.getOutputStream().write("\0\0\0\4snok".getBytes(US_ASCII));
            }
            var _ = serve(node, true);
            assertThat(result).succeedsWithin(HANG).isInstanceOf(HandshakeResult.Identified.class);
        }
    }

    @Test
    void ask_nodeOfAnotherMesh_isEncrypted() throws Exception {
        try (ServerSocket node = listenWithTls(certificate("other"))) {
            var _ = serve(node, true);
            assertThat(ask(node, HANG)).isEqualTo(new HandshakeResult.Encrypted());
        }
    }

    @Test
    void ask_nodeOfAnotherMesh_getsNoAlertToLog() throws Exception {
        try (ServerSocket node = listenWithTls(certificate("other"))) {
            CompletableFuture<String> failure = serve(node, true);
            ask(node, HANG);
            assertThat(failure.get(HANG.toSeconds(), TimeUnit.SECONDS)).doesNotContain("alert");
        }
    }

    @Test
    void ask_withoutCertificate_isEncrypted() throws Exception {
        try (ServerSocket node = listenWithTls(own);
                DistributionHandshake handshake =
                        new DistributionHandshake(HANG, Optional::empty)) {
            var _ = serve(node, true);
            assertThat(handshake.ask((InetSocketAddress) node.getLocalSocketAddress(), 6))
                    .succeedsWithin(HANG)
                    .isEqualTo(new HandshakeResult.Encrypted());
        }
    }

    /// A real node with an allow list disconnects like this, and logs each attempt.
    @Test
    void ask_nodeDisconnectsAfterTls_isEncrypted() throws Exception {
        try (ServerSocket node = listenWithTls(own)) {
            var _ = serve(node, false);
            assertThat(ask(node, HANG)).isEqualTo(new HandshakeResult.Encrypted());
        }
    }

    @Test
    void ask_suspendedNode_onlyAccepts() throws Exception {
        try (ServerSocket node = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(ask(node, Duration.ofMillis(20))).isEqualTo(new HandshakeResult.Accepts());
        }
    }

    /// OTP 25 and older log a crash if the caller has left when they ask for its address.
    @Test
    void checkCookie_acceptedOverTls_delaysClose() throws Exception {
        Cookie cookie = Cookie.read(Files.writeString(directory.resolve("cookie"), "s3cret"));
        var node =
                new HandshakeResult.Identified(
                        "a@h1", OptionalLong.of(7), Optional.of(own.certificate()));
        CompletableFuture<HandshakeResult> end = new CompletableFuture<>();
        CookieHandler handler = new CookieHandler(ProbeName.FOR_COOKIE, node, cookie, end);
        EmbeddedChannel channel = new EmbeddedChannel(handler);
        channel.freezeTime();
        channel.releaseOutbound();
        channel.writeInbound(Unpooled.copiedBuffer("sok", US_ASCII));
        ByteBuf challenge = Unpooled.buffer().writeByte('N').writeZero(8 + 4).writeInt(7);
        channel.writeInbound(challenge.writeShort(4).writeBytes("a@h1".getBytes(US_ASCII)));
        ByteBuf reply = channel.readOutbound();
        byte[] digest = cookie.digest(reply.getInt(HandshakeCodec.TLS_LENGTH_BYTES + 1));
        reply.release();

        channel.writeInbound(Unpooled.buffer().writeByte('a').writeBytes(digest));
        channel.writeInbound(Unpooled.EMPTY_BUFFER); // a distribution keepalive
        assertThat(channel.isOpen()).isTrue();
        assertThat(end).isNotDone();

        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        assertThat(channel.isOpen()).isFalse();
        assertThat(end).isDone();
        assertThat(handler.result()).isEqualTo(CookieResult.ACCEPTED);
    }

    private NodeCertificate certificate(String mesh) throws Exception {
        Path data = Files.createDirectory(directory.resolve(mesh));
        MeshKeys.certify(data, "h1");
        return new TlsFiles(data).read();
    }

    private HandshakeResult ask(ServerSocket node, Duration deadline) throws IOException {
        Optional<SslContext> tls = Optional.of(own.forClient());
        try (DistributionHandshake handshake = new DistributionHandshake(deadline, () -> tls)) {
            return handshake
                    .ask((InetSocketAddress) node.getLocalSocketAddress(), 6)
                    .toCompletableFuture()
                    .join();
        }
    }

    private static ServerSocket listenWithTls(NodeCertificate shown) throws IOException {
        SslContext context =
                SslContextBuilder.forServer(shown.key(), shown.certificate())
                        .sslProvider(SslProvider.JDK)
                        .build();
        return ((JdkSslContext) context)
                .context()
                .getServerSocketFactory()
                .createServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    /// Returns the message of the error with which the connection ends, if it has one.
    private static CompletableFuture<String> serve(ServerSocket node, boolean answers) {
        CompletableFuture<String> failure = new CompletableFuture<>();
        Thread.ofVirtual()
                .start(() -> {
                    try (Socket socket = node.accept()) {
                        DataInputStream in = new DataInputStream(socket.getInputStream());
                        in.skipNBytes(in.readInt());
                        if (answers) {
                            answer(new DataOutputStream(socket.getOutputStream()));
                        }
                    } catch (IOException refusedByTheClient) {
                        failure.complete(refusedByTheClient.toString());
                    }
                });
        return failure;
    }

    private static void answer(DataOutputStream out) throws IOException {
        out.writeInt(3);
        out.write("sok".getBytes(US_ASCII));
        out.writeInt(1 + 8 + 4 + 4 + 2 + 4);
        out.write('N');
        out.write(new byte[8 + 4]);
        out.writeInt(7);
        out.writeUTF("a@h1");
    }
}
