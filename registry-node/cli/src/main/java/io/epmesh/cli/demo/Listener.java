package io.epmesh.cli.demo;

import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/// A TCP server that handles each connection on its own virtual thread.
final class Listener implements Closeable {
    private static final System.Logger LOG = System.getLogger(Listener.class.getName());

    private final ServerSocket server;

    /// Serves one connection, which is closed afterwards.
    interface Handler {
        void handle(Socket client) throws IOException;
    }

    /// @param port the port to listen on, or 0 for any free port
    Listener(InetAddress address, int port) throws IOException {
        try {
            server = new ServerSocket(port, 0, address);
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen at %s:%d: %s"
                            .formatted(address.getHostAddress(), port, e.getMessage()),
                    e);
        }
    }

    int port() {
        return server.getLocalPort();
    }

    void serve(Handler handler) {
        Thread.ofVirtual().name("demo-accept").start(() -> accept(handler));
    }

    private void accept(Handler handler) {
        try {
            while (true) {
                Socket client = server.accept();
                Thread.ofVirtual().name("demo-client").start(() -> handle(handler, client));
            }
        } catch (IOException e) {
            if (!server.isClosed()) {
                LOG.log(Level.WARNING, "demo: port {0} failed: {1}", "" + port(), e);
            }
        }
    }

    private static void handle(Handler handler, Socket client) {
        try (client) {
            handler.handle(client);
        } catch (IOException _) {
            // Expected after a cut or when a peer is killed. The client reports the failure.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
