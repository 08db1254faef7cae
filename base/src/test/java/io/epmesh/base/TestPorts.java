package io.epmesh.base;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// Ports for tests that need a number while no socket is bound to it: for a program that starts
/// later or restarts, or for a port that must refuse connections. Other tests bind port 0.
///
/// A port that the system has assigned is not safe for this, because any other socket can get it
/// once it is closed. These ports are below the range from which the system assigns. A process
/// reserves an odd port by holding the UDP port before it until the process ends. The Erlang tests
/// follow the same rule in `epmesh_test_ports`, since they run at the same time.
public final class TestPorts {
    private static final int FIRST = 16_001;
    private static final int COUNT = 4_000;
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    /// Keeps the garbage collector from closing the sockets.
    private static final List<DatagramSocket> RESERVATIONS = new ArrayList<>();

    private TestPorts() {}

    /// Returns a port that is free for TCP and UDP on all addresses, and that no other test gets.
    public static int reserve() {
        // A random start makes it unlikely that a program of an earlier test still uses the port.
        int start = ThreadLocalRandom.current().nextInt(COUNT);
        for (int i = 0; i < COUNT; i++) {
            int port = FIRST + 2 * ((start + i) % COUNT);
            if (tryReserve(port)) {
                return port;
            }
        }
        throw new AssertionError("all %d test ports from %d are in use".formatted(COUNT, FIRST));
    }

    /// Reserves this port, unless it is reserved or in use.
    static synchronized boolean tryReserve(int port) {
        try {
            RESERVATIONS.add(new DatagramSocket(port - 1, LOOPBACK));
            return isFree(port);
        } catch (BindException reserved) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Whether the port can be bound on all addresses.
    static boolean isFree(int port) throws IOException {
        try (Socket tcp = new Socket();
                DatagramSocket _ = new DatagramSocket(port)) {
            tcp.bind(new InetSocketAddress(port));
            return true;
        } catch (BindException inUse) {
            return false;
        }
    }
}
