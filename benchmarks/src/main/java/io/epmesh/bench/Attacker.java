package io.epmesh.bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/// The kinds of unauthenticated client that attack a gossip port. Each client has its own source
/// address, and keeps reconnecting.
enum Attacker {
    /// Connects and says nothing.
    SILENT(100, 1) {
        @Override
        void visit(Socket socket, AttackMaterial material) throws IOException {
            awaitEnd(socket);
        }
    },
    /// Sends the start of a TLS greeting, one byte every 200 ms.
    DRIPPING(100, 2) {
        @Override
        void visit(Socket socket, AttackMaterial material)
                throws IOException, InterruptedException {
            OutputStream out = socket.getOutputStream();
            for (byte each : TLS_START) {
                out.write(each);
                Thread.sleep(200);
            }
            awaitEnd(socket);
        }
    },
    /// Sends random bytes.
    GARBAGE(20, 3) {
        @Override
        void visit(Socket socket, AttackMaterial material) throws IOException {
            byte[] garbage = new byte[64 * 1_024];
            ThreadLocalRandom.current().nextBytes(garbage);
            socket.getOutputStream().write(garbage);
            awaitEnd(socket);
        }
    },
    /// Sends JGroups frames that claim to hold more than fits in memory, alone or after what looks
    /// like a hello.
    CRAFTED(20, 4) {
        @Override
        void visit(Socket socket, AttackMaterial material) throws IOException {
            OutputStream out = socket.getOutputStream();
            if (ThreadLocalRandom.current().nextBoolean()) {
                out.write(new byte[] {'E', 'P', 'M', 'G', 1});
                out.write(new byte[35]);
            }
            out.write(OVERSIZED_FRAME);
            awaitEnd(socket);
        }
    },
    /// Replays what one peer has sent to another.
    REPLAYING(20, 5) {
        @Override
        void visit(Socket socket, AttackMaterial material) throws IOException {
            List<byte[]> recorded = material.recorded();
            if (!recorded.isEmpty()) {
                int any = ThreadLocalRandom.current().nextInt(recorded.size());
                socket.getOutputStream().write(recorded.get(any));
            }
            awaitEnd(socket);
        }
    },
    /// Speaks TLS with a certificate of another mesh, and then sends the same frame as `CRAFTED`.
    FOREIGN(20, 6) {
        @Override
        void visit(Socket socket, AttackMaterial material) throws IOException {
            try (SSLSocket tls =
                    (SSLSocket)
                            material.foreign()
                                    .getSocketFactory()
                                    .createSocket(socket, "m", 1, true)) {
                tls.startHandshake();
                tls.getOutputStream().write(OVERSIZED_FRAME);
                awaitEnd(tls);
            }
        }
    };

    /// Start of a TLS record with a ClientHello, and of the ClientHello.
    private static final byte[] TLS_START = {22, 3, 1, 2, 0, 1, 0, 1, (byte) 0xfc, 3, 3, 7, 7, 7};

    /// Start of a list of messages that claims to hold 2 billion of them.
    private static final byte[] OVERSIZED_FRAME = {
        0,
        0,
        0,
        36,
        0x29,
        0x47,
        1,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0x7f,
        (byte) 0xff,
        (byte) 0xff,
        (byte) 0xff,
        0x7f,
        (byte) 0xff,
        (byte) 0xff,
        (byte) 0xff,
        0x7f,
        (byte) 0xff,
        (byte) 0xff,
        (byte) 0xff,
        0,
        0,
        0,
        0
    };

    private static final int TIMEOUT_MILLIS = 10_000;
    private static final long PAUSE_MILLIS = 20;

    /// The material available to attackers.
    ///
    /// @param recorded captured bytes of connections between peers
    /// @param foreign a TLS identity that the mesh does not trust
    record AttackMaterial(List<byte[]> recorded, SSLContext foreign) {}

    private final int count;
    private final int network;

    /// @param network the second byte of the source addresses of this kind of client
    Attacker(int count, int network) {
        this.count = count;
        this.network = network;
    }

    /// The number of concurrent clients of this kind.
    int count() {
        return count;
    }

    /// Performs the attack on one connection.
    abstract void visit(Socket socket, AttackMaterial material)
            throws IOException, InterruptedException;

    /// Connects again and again until interrupted.
    ///
    /// @param number the client's index within its kind, which determines its source address
    void attackRepeatedly(int number, InetSocketAddress target, AttackMaterial material) {
        try {
            InetAddress from =
                    InetAddress.getByAddress(
                            new byte[] {127, (byte) network, (byte) (number >>> 8), (byte) number});
            while (true) {
                try (Socket socket = new Socket()) {
                    socket.setSoTimeout(TIMEOUT_MILLIS);
                    socket.bind(new InetSocketAddress(from, 0));
                    socket.connect(target, TIMEOUT_MILLIS);
                    visit(socket, material);
                } catch (IOException thrownOut) {
                    // Being disconnected is expected. Reconnect after the pause.
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new IllegalStateException("four bytes always are an address", e);
        }
    }

    private static void awaitEnd(Socket socket) throws IOException {
        InputStream in = socket.getInputStream();
        byte[] buffer = new byte[1_024];
        while (in.read(buffer) >= 0) {}
    }
}
