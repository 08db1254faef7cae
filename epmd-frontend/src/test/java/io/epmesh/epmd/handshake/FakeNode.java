package io.epmesh.epmd.handshake;

import static io.epmesh.base.Waits.HANG;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A listening socket that reads one `send_name`, sends the test's answer, and waits for EOF.
public final class FakeNode implements AutoCloseable {
    private final ServerSocket server;
    private final CompletableFuture<byte[]> sendName = new CompletableFuture<>();
    private final CompletableFuture<Boolean> hungUp = new CompletableFuture<>();

    /// @param pieces the answer, written piece by piece
    FakeNode(byte[]... pieces) throws IOException {
        server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().name("fake-node").start(() -> serve(pieces));
    }

    private void serve(byte[]... pieces) {
        try (Socket socket = afterClientHello(server)) {
            socket.setTcpNoDelay(true);
            int length = socket.getInputStream().read() << 8 | socket.getInputStream().read();
            sendName.complete(socket.getInputStream().readNBytes(length));
            for (byte[] piece : pieces) {
                socket.getOutputStream().write(piece);
            }
            hungUp.complete(socket.getInputStream().read() == -1);
        } catch (IOException ended) {
            sendName.completeExceptionally(ended);
            hungUp.completeExceptionally(ended);
        }
    }

    /// Disconnects a client that tries TLS, like a node without it, and accepts the next one.
    public static Socket afterClientHello(ServerSocket server) throws IOException {
        try (Socket first = server.accept()) {
            first.getInputStream().skipNBytes(ClientHello.BYTES);
        }
        return server.accept();
    }

    InetSocketAddress address() {
        return (InetSocketAddress) server.getLocalSocketAddress();
    }

    /// The received `send_name`, without its length.
    byte[] sendName() throws Exception {
        return sendName.get(HANG.toSeconds(), TimeUnit.SECONDS);
    }

    /// Whether the client closed without sending anything after `send_name`.
    boolean hungUp() throws Exception {
        return hungUp.get(HANG.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        try {
            server.close();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
