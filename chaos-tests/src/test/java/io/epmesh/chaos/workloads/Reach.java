package io.epmesh.chaos.workloads;

import io.epmesh.chaos.history.Outcome;
import io.epmesh.chaos.hosts.Containers;
import io.epmesh.chaos.hosts.EpmdClient;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Namespace;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/// Connects to a node named `…@mesh` as an Erlang node would. It looks the node up at the loopback
/// address of the host name `mesh`, connects to the relay's listener, and performs the distribution
/// handshake up to the challenge. A simulated node sends its port as the challenge, which shows
/// which node answered.
///
/// The handshake uses the name of the host's first node. The calling thread must be in the host's
/// network.
final class Reach {
    private static final String MESH = "127.77.0.1";
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final long FLAGS = 0x4_07df_7fbdL;

    private Reach() {}

    /// Tries once to connect, and records a `reach` operation with the `port` of the node that
    /// answered.
    ///
    /// @param cycle the number of the cycle just healed if the mesh has converged, otherwise `""`
    static void probe(Clients clients, Host host, String node, String cycle) {
        String from = clients.node(host);
        long start = clients.history().now();
        Outcome outcome = Outcome.OK;
        String port = "0";
        String error = "";
        try {
            port = "" + challenge(from, node);
        } catch (IOException e) {
            outcome = Outcome.FAIL;
            error = e.toString();
        }
        clients.history()
                .add(
                        host.name() + "/reacher",
                        "reach",
                        outcome,
                        start,
                        Map.of(
                                "node",
                                node,
                                "from",
                                from,
                                "at",
                                host.name(),
                                "port",
                                port,
                                "cycle",
                                cycle,
                                "error",
                                error));
    }

    private static int challenge(String from, String node) throws IOException {
        String shortName = node.substring(0, node.indexOf('@'));
        int port = EpmdClient.lookup(MESH, shortName, Containers.REQUEST_TIMEOUT).port();
        if (port == 0) {
            throw new IOException("not found");
        }
        Namespace.renew();
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(InetAddress.ofLiteral(MESH), port), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            byte[] name = from.getBytes(StandardCharsets.US_ASCII);
            out.writeShort(1 + 8 + 4 + 2 + name.length);
            out.writeByte('N');
            out.writeLong(FLAGS);
            out.writeInt(1);
            out.writeShort(name.length);
            out.write(name);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            String status =
                    new String(in.readNBytes(in.readUnsignedShort()), StandardCharsets.UTF_8);
            int length = in.readUnsignedShort();
            if (!status.equals("sok") || length < 13 || in.readUnsignedByte() != 'N') {
                throw new ProtocolException("status %s, then %d bytes".formatted(status, length));
            }
            in.skipNBytes(8);
            return in.readInt();
        }
    }
}
