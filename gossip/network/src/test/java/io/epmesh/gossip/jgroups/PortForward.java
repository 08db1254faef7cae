package io.epmesh.gossip.jgroups;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Forwards connections from one address to another, as a container engine or a router does.
final class PortForward implements AutoCloseable {
    private final ServerSocket server;
    private final CompletableFuture<Void> led = new CompletableFuture<>();
    private volatile @Nullable InetSocketAddress target;
    private final AtomicLong connections = new AtomicLong();
    private final Queue<Socket> open = new ConcurrentLinkedQueue<>();

    /// Holds connections until [#lead].
    PortForward() throws IOException {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::accept);
    }

    static PortForward to(InetSocketAddress target) throws IOException {
        PortForward forward = new PortForward();
        forward.lead(target);
        return forward;
    }

    /// Sets where new connections go. Without a target they are accepted, and get no answer.
    void lead(@Nullable InetSocketAddress to) {
        target = to;
        led.complete(null);
    }

    InetSocketAddress address() {
        return (InetSocketAddress) server.getLocalSocketAddress();
    }

    long connections() {
        return connections.get();
    }

    private void accept() {
        led.join();
        while (!server.isClosed()) {
            try {
                Socket from = server.accept();
                open.add(from);
                InetSocketAddress now = target;
                if (now == null) {
                    continue;
                }
                Socket to = new Socket(now.getAddress(), now.getPort());
                open.add(to);
                connections.incrementAndGet();
                Thread.ofVirtual().start(() -> pump(from, to));
                Thread.ofVirtual().start(() -> pump(to, from));
            } catch (IOException refusedOrClosed) {
                open.removeIf(Socket::isClosed);
            }
        }
    }

    private static void pump(Socket from, Socket to) {
        try (from;
                to;
                InputStream in = from.getInputStream()) {
            in.transferTo(to.getOutputStream());
        } catch (IOException ended) {
            // The connection has ended, which is normal.
        }
    }

    @Override
    public void close() {
        try {
            server.close();
            for (Socket each : open) {
                each.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
