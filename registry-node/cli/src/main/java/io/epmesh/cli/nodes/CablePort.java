package io.epmesh.cli.nodes;

import io.epmesh.addon.relay.api.CableCalls;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.names.FullName;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;

/// A port on loopback whose connections lead through a peer to one node, so that the usual
/// handshake can probe that node. Its own thread serves one connection at a time.
final class CablePort implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, OwnAddresses.loopback());
    private volatile Optional<MeshClientException> failure = Optional.empty();

    private CablePort() throws IOException {}

    /// @param timeout how long the peer may take to connect the node
    static CablePort open(InetSocketAddress peer, FullName node, Duration timeout)
            throws IOException {
        CablePort port = new CablePort();
        Thread.ofVirtual().name("cable-port").start(() -> port.serve(peer, node, timeout));
        return port;
    }

    InetSocketAddress address() {
        return new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
    }

    /// Throws the reason why a connection that has ended got no cable, if there is one.
    void checkFailure() throws MeshClientException {
        Optional<MeshClientException> found = failure;
        if (found.isPresent()) {
            throw found.get();
        }
    }

    private void serve(InetSocketAddress peer, FullName node, Duration timeout) {
        while (!listener.isClosed()) {
            try (Socket near = listener.accept()) {
                if (failure.isEmpty()) {
                    forward(near, peer, node, timeout);
                }
            } catch (IOException _) {
                // The port was closed, or the connection broke, which the handshake reports.
            }
        }
    }

    private void forward(Socket near, InetSocketAddress peer, FullName node, Duration timeout)
            throws IOException {
        var request =
                new CableCalls.Connect(node.toString(), CableCalls.Mode.PLAIN, Optional.empty());
        try (MeshClient session =
                MeshClient.connect(peer.getAddress().getHostAddress(), peer.getPort(), timeout)) {
            var _ = session.ask(CableCalls.CONNECT, request);
            Socket far = session.asCable();
            Thread.ofVirtual().name("cable-answers").start(() -> copy(far, near));
            copy(near, far);
        } catch (MeshClientException e) {
            failure = Optional.of(e);
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            var _ = from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has reset the connection, and the other learns that from the close.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
