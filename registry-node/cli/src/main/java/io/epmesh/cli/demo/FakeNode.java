package io.epmesh.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.addon.dns.hosts.Inetrc;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.HostsLine;
import io.epmesh.epmd.client.AliveConnection;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Replaces a node if Erlang is not installed, and runs until the program ends. Like a real node,
/// it finds others through its peer's hosts file and EPMD. The handshake stops once both sides have
/// sent their names.
///
/// ```
/// send_name        'N' flags:64 creation:32 nameLength:16 name
/// send_status      "sok"
/// send_challenge   'N' flags:64 challenge:32 creation:32 nameLength:16 name
/// ```
///
/// @param registration the name stays registered while this connection is open
/// @param connections kept open like a node's, so that there is something to cut
record FakeNode(
        String name, Host host, Optional<AliveConnection> registration, List<Socket> connections)
        implements Node {
    private static final int FLAGS_BYTES = 8;
    private static final int CHALLENGE_BYTES = 4;

    /// Listens on a free port, and registers it with the host's peer.
    static FakeNode registered(String name, Host host) throws IOException, DemoException {
        Listener listener = new Listener(host.address(), 0);
        EpmdResult.OfAlive result =
                epmd(Addresses.LOOPBACK_V4, host)
                        .alive(shortName(name), PortInfo.ofErlangNode(listener.port()));
        if (!(result instanceof EpmdResult.Registered(AliveConnection connection))) {
            throw new DemoException("%s cannot register: %s".formatted(name, result));
        }
        FakeNode node = new FakeNode(name, host, Optional.of(connection), new ArrayList<>());
        listener.serve(node::acceptHandshake);
        return node;
    }

    /// Listens on the host's port without registering.
    static FakeNode unregistered(String name, Host host) throws IOException {
        FakeNode node = new FakeNode(name, host, Optional.empty(), new ArrayList<>());
        new Listener(host.address(), host.port()).serve(node::acceptHandshake);
        return node;
    }

    @Override
    public Ping ping(Node other) throws IOException {
        String input = "connect " + other.name();
        Optional<InetAddress> address =
                resolve(other.name().substring(other.name().indexOf('@') + 1));
        if (address.isEmpty()) {
            return new Ping(input, "failed: unknown host", false);
        }
        EpmdResult.OfLookup result = epmd(address.get(), host).lookup(shortName(other.name()));
        if (!(result instanceof EpmdResult.Found found)) {
            return new Ping(input, "failed: EPMD gave no port: " + result, false);
        }
        try {
            Socket socket = new Socket(address.get(), found.info().port());
            connections.add(socket);
            Frames.write(socket, nameMessage(FLAGS_BYTES));
            var _ = Frames.read(socket);
            boolean isOther = new String(Frames.read(socket), UTF_8).endsWith(other.name());
            return new Ping(input, isOther ? "connected" : "failed: another node", isOther);
        } catch (EOFException | SocketException _) {
            return new Ping(input, "failed: connection refused or reset", false);
        }
    }

    private void acceptHandshake(Socket client) throws IOException {
        var _ = Frames.read(client);
        Frames.write(client, "sok".getBytes(UTF_8));
        Frames.write(client, nameMessage(FLAGS_BYTES + CHALLENGE_BYTES));
        client.setSoTimeout(0);
        client.getInputStream().transferTo(OutputStream.nullOutputStream());
    }

    /// Builds `send_name` or `send_challenge`, which differ only in their length before the
    /// creation.
    ///
    /// @param zeros the number of bytes between the tag and the creation
    private byte[] nameMessage(int zeros) {
        byte[] bytes = name.getBytes(UTF_8);
        return ByteBuffer.allocate(1 + zeros + 4 + 2 + bytes.length)
                .put((byte) 'N')
                .put(new byte[zeros])
                .putInt(registration.map(it -> (int) it.creation()).orElse(0))
                .putShort((short) bytes.length)
                .put(bytes)
                .array();
    }

    private Optional<InetAddress> resolve(String other) {
        return HostsLine.read(host.file("data").resolve(Inetrc.FORWARD_HOSTS_FILE_NAME)).stream()
                .filter(line -> line.names().contains(other))
                .map(HostsLine::address)
                .findFirst();
    }

    private static EpmdClient epmd(InetAddress address, Host source) {
        return new EpmdClient(new InetSocketAddress(address, source.port()), Sandbox.STEP_TIMEOUT);
    }

    private static NodeName shortName(String name) {
        return new NodeName(name.substring(0, name.indexOf('@')));
    }
}
