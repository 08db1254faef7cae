package io.epmesh.gossip.stack;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;
import org.jgroups.util.Util;

/// The listening socket of a JGroups stack. JGroups accepts on one thread, where a slow TLS
/// handshake would delay all other clients. So the thread `gossip-accept` starts a virtual thread
/// for each handshake, and JGroups gets only the connections that have authenticated with the mesh
/// key.
final class StackPort extends ServerSocket {
    /// The maximum number of concurrent handshakes. At the limit, a new connection closes the
    /// oldest.
    private static final int MAX_PENDING = 128;

    /// The pause after an error such as too many open files.
    private static final Duration PAUSE = Duration.ofMillis(100);

    private static final System.Logger LOG = System.getLogger(StackPort.class.getName());

    private final StackSockets sockets;
    private final BlockingQueue<StackSocket> pending = new ArrayBlockingQueue<>(MAX_PENDING);

    /// Authenticated connections that wait for [#accept]. An empty element signals that the port is
    /// closed.
    private final BlockingQueue<Optional<StackSocket>> authenticated =
            new ArrayBlockingQueue<>(MAX_PENDING);

    StackPort(StackSockets sockets) throws IOException {
        this.sockets = sockets;
    }

    @Override
    public void bind(SocketAddress address, int backlog) throws IOException {
        super.bind(address, backlog);
        Thread.ofVirtual().name("gossip-accept").start(this::acceptAll);
    }

    private void acceptAll() {
        while (!isClosed()) {
            StackSocket caller = new StackSocket(sockets);
            try {
                implAccept(caller);
                while (!pending.offer(caller)) {
                    Util.close(pending.poll());
                }
                Thread.ofVirtual().name("gossip-tls").start(() -> admit(caller));
            } catch (IOException e) {
                LOG.log(Level.DEBUG, "gossip-stack: cannot accept a connection: {0}", e.toString());
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
        var _ =
                authenticated.offer(
                        Optional.empty()); // if the queue is full, accept() is not blocked
    }

    private void admit(StackSocket caller) {
        try {
            caller.secure(StackSocket.Side.CALLED);
            sockets.admitted(caller.getInetAddress());
            if (!pending.remove(caller) || !authenticated.offer(Optional.of(caller))) {
                caller.close();
            }
        } catch (IOException e) {
            pending.remove(caller);
            Util.close(caller);
            sockets.rejected(caller.getInetAddress(), e);
        }
    }

    @Override
    public Socket accept() throws IOException {
        try {
            return authenticated.take().orElseThrow(() -> new SocketException("Socket closed"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SocketException("interrupted", e);
        }
    }
}
