package io.epmesh.addon.relay.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.base.Waits;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;

/// Stand-ins for Erlang nodes: sockets, and the first message of a handshake.
final class Nodes {
    static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private static final int SILENCE_MILLIS = 150;

    /// A node's answer to a greeting.
    static final String STATUS_OK = "\0\3sok";

    static final Gatekeeper ANY_TLS =
            new RecordingGatekeeper(CompletableFuture.completedFuture(true));

    private Nodes() {}

    /// The listening socket of a node.
    static ServerSocket listening() throws IOException {
        ServerSocket server = new ServerSocket(0, 50, LOOPBACK);
        server.setSoTimeout(Waits.HANG_MILLIS);
        return server;
    }

    static InetSocketAddress address(ServerSocket server) {
        return new InetSocketAddress(LOOPBACK, server.getLocalPort());
    }

    static Socket connect(int port) throws IOException {
        Socket socket = new Socket(LOOPBACK, port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(Waits.HANG_MILLIS);
        return socket;
    }

    static Socket accept(ServerSocket server) throws IOException {
        Socket socket = server.accept();
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(Waits.HANG_MILLIS);
        return socket;
    }

    /// The first message of a node of OTP 23 or newer.
    static byte[] greeting(String name, long flags) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        return message(out -> {
            out.writeShort(1 + 8 + 4 + 2 + text.length);
            out.writeByte('N');
            out.writeLong(flags);
            out.writeInt(17);
            out.writeShort(text.length);
            out.write(text);
        });
    }

    static byte[] greeting(String name) {
        return greeting(name, 0x4);
    }

    /// The first message of an older node.
    static byte[] oldGreeting(String name) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        return message(out -> {
            out.writeShort(1 + 2 + 4 + text.length);
            out.writeByte('n');
            out.writeShort(5);
            out.writeInt(0x4);
            out.write(text);
        });
    }

    /// The shape of the first record of a TLS client.
    static byte[] clientHello() {
        return new byte[] {22, 3, 1, 0, 5, 1, 2, 3, 4, 5};
    }

    /// Exchanges the first messages over a joined cable, which then carries any bytes.
    static void shakeHands(Socket source, Socket target) throws IOException {
        byte[] greeting = greeting("a@h1");
        send(source, greeting);
        assertThat(target.getInputStream().readNBytes(greeting.length)).isEqualTo(greeting);
        answer(target, source);
    }

    /// Answers a greeting that has arrived.
    static void answer(Socket target, Socket source) throws IOException {
        send(target, STATUS_OK);
        assertThat(read(source, STATUS_OK.length())).isEqualTo(STATUS_OK);
    }

    /// Checks that a reset comes next, and no byte.
    static void assertReset(Socket socket) {
        assertThatThrownBy(() -> socket.getInputStream().read())
                .isInstanceOf(SocketException.class);
    }

    /// Checks that a new connection is reset, which may happen before connecting has returned.
    static void assertReset(Callable<Socket> connect) {
        assertThatThrownBy(
                        () -> {
                            try (Socket socket = connect.call()) {
                                socket.getInputStream().read();
                            }
                        })
                .isInstanceOf(SocketException.class)
                .hasMessageContaining("reset");
    }

    private interface Writing {
        void to(DataOutputStream out) throws IOException;
    }

    private static byte[] message(Writing writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writing.to(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static void send(Socket socket, byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    static void send(Socket socket, String text) throws IOException {
        send(socket, text.getBytes(StandardCharsets.UTF_8));
    }

    static String read(Socket socket, int length) throws IOException {
        byte[] bytes = socket.getInputStream().readNBytes(length);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /// Waits for the result.
    static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(Waits.HANG_MILLIS, TimeUnit.MILLISECONDS);
    }

    /// Checks that nothing arrives for a while: no byte, no end and no reset.
    static void assertSilent(Socket socket) throws IOException {
        socket.setSoTimeout(SILENCE_MILLIS);
        assertThatThrownBy(() -> socket.getInputStream().read())
                .isInstanceOf(SocketTimeoutException.class);
        socket.setSoTimeout(Waits.HANG_MILLIS);
    }

    /// Checks that nobody connects for a while.
    static void assertSilent(ServerSocket server) throws IOException {
        server.setSoTimeout(SILENCE_MILLIS);
        assertThatThrownBy(() -> server.accept()).isInstanceOf(SocketTimeoutException.class);
        server.setSoTimeout(Waits.HANG_MILLIS);
    }

    /// Polls in the caller's thread.
    static ConditionFactory await(String what) {
        return Waits.await().alias(what).pollInSameThread().dontCatchUncaughtExceptions();
    }
}
