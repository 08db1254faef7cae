package io.epmesh.core.adoption;

import io.epmesh.core.local.SelfDescription;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;

/// A listening socket that names its node in each handshake, or stays silent.
public final class ListeningNode implements AutoCloseable {
    public static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    private final ServerSocket server = new ServerSocket();
    private final Optional<SelfDescription> self;
    private final Thread thread;

    /// Holds the accepted sockets, so that the garbage collector does not close them during the
    /// test.
    private final List<Socket> accepted = new ArrayList<>();

    /// Held while the node must be silent, like a stopped process.
    private final Semaphore thawed = new Semaphore(1);

    private ListeningNode(InetSocketAddress address, Optional<SelfDescription> self)
            throws IOException {
        this.self = self;
        server.setReuseAddress(true);
        server.bind(address);
        this.thread = Thread.ofPlatform().name("listening-node").daemon().start(this::serve);
    }

    public static ListeningNode withDescription(SelfDescription self) throws IOException {
        return at(new InetSocketAddress(LOOPBACK, 0), self);
    }

    public static ListeningNode at(InetSocketAddress address, SelfDescription self)
            throws IOException {
        return new ListeningNode(address, Optional.of(self));
    }

    public static ListeningNode silent() throws IOException {
        return new ListeningNode(new InetSocketAddress(LOOPBACK, 0), Optional.empty());
    }

    private void serve() {
        try {
            while (true) {
                Socket socket = server.accept();
                accepted.add(socket);
                if (self.isPresent()) {
                    thawed.acquireUninterruptibly();
                    thawed.release();
                    socket.getOutputStream().write(challenge(self.get()));
                }
            }
        } catch (IOException closed) {
            // the test is over
        }
    }

    private static byte[] challenge(SelfDescription self) {
        byte[] name = (self.name() + "@" + self.host()).getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(5 + 2 + 19 + name.length)
                .putShort((short) 3)
                .put(new byte[] {'s', 'o', 'k'})
                .putShort((short) (19 + name.length))
                .put((byte) 'N')
                .putLong(0xdf7fbd)
                .putInt(1)
                .putInt((int) self.creation())
                .putShort((short) name.length)
                .put(name)
                .array();
    }

    /// Stops answering until it is thawed.
    public void freeze() {
        thawed.acquireUninterruptibly();
    }

    public void thaw() {
        thawed.release();
    }

    public int port() {
        return server.getLocalPort();
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) server.getLocalSocketAddress();
    }

    /// A record of this node under the name `a`, with neither a socket inode nor a handshake
    /// result.
    public SavedNode remembered() {
        return remembered(port());
    }

    static SavedNode remembered(int port) {
        return new SavedNode(
                new NodeName("a"),
                PortInfo.ofErlangNode(port),
                1_000,
                Instant.ofEpochMilli(5),
                LOOPBACK,
                OptionalLong.empty(),
                Optional.empty(),
                false);
    }

    /// Returns when the kernel no longer lists the socket, that is, when no thread waits on it.
    @Override
    public void close() {
        try {
            server.close();
            thread.join();
            for (Socket socket : accepted) {
                socket.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
