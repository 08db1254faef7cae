package io.epmesh.addon.relay.api;

import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.base.system.OwnAddresses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;

/// A loopback port whose connections a peer carries to one node, with [CableCalls#CONNECT]. The
/// Erlang client opens such a port in a container, and with `EPMESH_VIA`. Each connection has its
/// own threads, which write `failure`.
public final class ForwardedPort implements AutoCloseable {
    private final ServerSocket listener;
    private final InetSocketAddress peer;
    private final CableCalls.Connect request;
    private final Duration timeout;
    private volatile Optional<MeshClientException> failure = Optional.empty();

    private ForwardedPort(InetSocketAddress peer, String node, Duration timeout)
            throws IOException {
        this.listener = new ServerSocket(0, 0, OwnAddresses.loopback());
        this.peer = peer;
        this.request = new CableCalls.Connect(node, CableCalls.Mode.PLAIN, Optional.empty());
        this.timeout = timeout;
    }

    /// Starts to accept connections.
    ///
    /// @param timeout how long the peer may take to reach the node
    public static ForwardedPort open(InetSocketAddress peer, String node, Duration timeout)
            throws IOException {
        ForwardedPort port = new ForwardedPort(peer, node, timeout);
        Thread.ofVirtual().name("forwarded-port").start(port::accept);
        return port;
    }

    public InetSocketAddress address() {
        return new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
    }

    /// {@return why a connection did not reach the node} It is set before that connection is
    /// closed. Later connections are then closed at once, so that a probe does not wait twice.
    public Optional<MeshClientException> failure() {
        return failure;
    }

    private void accept() {
        try {
            while (true) {
                Socket caller = listener.accept();
                Thread.ofVirtual().name("forwarded-to-node").start(() -> serve(caller));
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                failure = Optional.of(new MeshClientException.Unreachable(e.toString()));
            }
        }
    }

    private void serve(Socket caller) {
        try (caller) {
            if (failure.isEmpty()) {
                forward(caller);
            }
        } catch (IOException _) {
            // The connection broke, and the caller learns that from the close.
        }
    }

    private void forward(Socket caller) throws IOException {
        try (MeshClient session =
                MeshClient.connect(peer.getAddress().getHostAddress(), peer.getPort(), timeout)) {
            var _ = session.ask(CableCalls.CONNECT, request);
            Socket cable = session.asCable();
            Thread.ofVirtual().name("forwarded-from-node").start(() -> copy(cable, caller));
            copy(caller, cable);
        } catch (MeshClientException e) {
            failure = Optional.of(e);
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            var _ = from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has ended the connection, and the other learns that from the close.
        }
    }

    /// Stops accepting. Open connections continue until one side ends them.
    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
