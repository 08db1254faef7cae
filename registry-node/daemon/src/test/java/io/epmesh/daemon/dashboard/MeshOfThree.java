package io.epmesh.daemon.dashboard;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static io.epmesh.base.Waits.HANG_MILLIS;

import io.epmesh.addon.relay.CableRequests;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.core.session.RegisteringClient;
import io.epmesh.daemon.RunningPeer;
import io.epmesh.epmd.client.AliveConnection;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Peers on the hosts h1, h2 and h3, and nodes that listen but say nothing.
final class MeshOfThree implements AutoCloseable {
    private static final Pattern GOSSIP =
            Pattern.compile("\"gossipAddress\":\"([^\"]+:[1-9]\\d*)\"");

    /// A node's answer to [#hello]. A cable carries nothing else before it.
    private static final byte[] STATUS_OK = {0, 3, 's', 'o', 'k'};

    private final Path directory;
    private final Map<ConfigurationKey, String> common;
    private final List<RunningPeer> peers = new ArrayList<>();
    private final List<AliveConnection> nodes = new ArrayList<>();
    private final Map<String, ServerSocket> listeners = new HashMap<>();
    private final Socket closed = new Socket();

    /// Unique to this process, because peers keep dialling a stopped member, and a test in another
    /// process may have taken its port.
    private final String meshName = "test" + ProcessHandle.current().pid();

    /// Peers with relays.
    MeshOfThree(Path directory) throws Exception {
        this(directory, Map.of(ConfigurationKey.RELAY, "all"));
    }

    /// Starts peers with DNS and without relays. Such peers probe mapped addresses, so tests must
    /// map only loopback addresses.
    static MeshOfThree plain(Path directory) throws Exception {
        return new MeshOfThree(directory, Map.of(ConfigurationKey.DNS, "127.0.0.1:0"));
    }

    private MeshOfThree(Path directory, Map<ConfigurationKey, String> common) throws Exception {
        this.common = common;
        this.directory = directory;
        for (String host : List.of("h1", "h2", "h3")) {
            peers.add(another(host, Map.of()));
        }
    }

    /// @param number 0 for h1
    RunningPeer peer(int number) {
        return peers.get(number);
    }

    /// Starts a peer that joins the mesh. The caller must stop it.
    RunningPeer another(String host, Map<ConfigurationKey, String> settings) throws Exception {
        Map<ConfigurationKey, String> all = new HashMap<>(common);
        all.put(ConfigurationKey.MESH_NAME, meshName);
        all.put(ConfigurationKey.HOST_NAME, host);
        all.put(ConfigurationKey.GOSSIP_ADDRESS, "127.0.0.1");
        all.put(ConfigurationKey.JOIN, peers.isEmpty() ? "none" : gossipAddress(peers.getFirst()));
        all.putAll(settings);
        return RunningPeer.start(
                Files.createDirectories(directory.resolve(host)), all, MeshOfThree::deadline);
    }

    /// Keeps the real handshake timeout, and lengthens all others. The fake nodes never give their
    /// names, so a lookup waits until the handshake times out.
    private static Duration deadline(Duration usual) {
        return usual.equals(DistributionHandshake.DEFAULT_DEADLINE) ? usual : HANG;
    }

    private static String gossipAddress(RunningPeer peer) {
        Matcher found = GOSSIP.matcher("");
        await("the gossip port is bound").until(() -> found.reset(peers(peer)).find());

        return found.group(1);
    }

    private static String peers(RunningPeer peer) {
        try {
            return peer.get("/api/v1/peers");
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /// Registers a node with the peer of its host, and listens on its port from now on.
    void register(String node) throws IOException {
        register(node, peerOf(node));
    }

    /// @param peer one that [#another] has started
    void register(String node, RunningPeer peer) throws IOException {
        String[] parts = node.split("@", 2);
        ServerSocket listener = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
        listener.setSoTimeout(HANG_MILLIS);
        listeners.put(node, listener);
        EpmdResult.OfAlive alive =
                peer.epmd()
                        .alive(
                                new NodeName(parts[0]),
                                PortInfo.ofErlangNode(listener.getLocalPort()));
        nodes.add(((EpmdResult.Registered) alive).connection());
    }

    /// A port on loopback that refuses connections, and that no other program can take.
    int closedPort() throws IOException {
        if (!closed.isBound()) {
            closed.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
        }
        return closed.getLocalPort();
    }

    /// @param name of a host or of one of its nodes
    RunningPeer peerOf(String name) {
        return peers.get(name.charAt(name.length() - 1) - '1');
    }

    /// Connects two nodes through the relays of their hosts.
    Connection connect(String source, String target) throws IOException {
        ServerSocket listener = listeners.get(target);
        if (listener == null) {
            throw new IllegalArgumentException(target);
        }
        await("%s knows %s".formatted(source, target)).until(() -> knows(source, target));

        RegisteringClient client = new RegisteringClient(peerOf(source).epmdPort(), source);
        Socket near = CableRequests.connectTo(client, target);
        return new Connection(client::close, near, shakeHands(source, near, listener));
    }

    /// Connects two ordinary nodes. The source asks the EPMD port of the target's host, and gives
    /// its name in the handshake.
    Connection dial(String source, String target) throws IOException {
        return dial(source, target, peerOf(target));
    }

    /// @param peer of the target
    Connection dial(String source, String target, RunningPeer peer) throws IOException {
        ServerSocket listener = Objects.requireNonNull(listeners.get(target));
        NodeName name = new NodeName(target.substring(0, target.indexOf('@')));
        EpmdResult.Found found = (EpmdResult.Found) peer.epmd().lookup(name);
        Socket near = new Socket(InetAddress.ofLiteral("127.0.0.1"), found.info().port());
        return new Connection(() -> {}, near, shakeHands(source, near, listener));
    }

    /// Returns the target's end of the connection.
    private static Socket shakeHands(String source, Socket near, ServerSocket target)
            throws IOException {
        byte[] hello = hello(source);
        near.getOutputStream().write(hello);
        Socket far = accept(target, hello);
        far.getOutputStream().write(STATUS_OK);
        near.setSoTimeout(HANG_MILLIS);
        near.getInputStream().skipNBytes(STATUS_OK.length);
        return far;
    }

    /// The first message of a node of OTP 23 or newer.
    private static byte[] hello(String node) {
        byte[] name = node.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(2 + 1 + 8 + 4 + 2 + name.length)
                .putShort((short) (1 + 8 + 4 + 2 + name.length))
                .put((byte) 'N')
                .putLong(4)
                .putInt(17)
                .putShort((short) name.length)
                .put(name)
                .array();
    }

    private static Socket accept(ServerSocket listener, byte[] first) throws IOException {
        while (true) {
            Socket far = listener.accept();
            far.setSoTimeout(HANG_MILLIS);
            try {
                if (Arrays.equals(far.getInputStream().readNBytes(first.length), first)) {
                    return far;
                }
            } catch (SocketTimeoutException another) {
                // this was the peer, asking the node for its name
            }
            far.close();
        }
    }

    private boolean knows(String source, String target) {
        try {
            return peerOf(source).get("/api/v1/names").contains('"' + target + '"');
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /// A connection through a cable.
    record Connection(Closeable client, Socket near, Socket far) implements AutoCloseable {
        /// Whether a byte arrives, even one that was held back.
        boolean carries() {
            return arrives(HANG_MILLIS);
        }

        /// Whether no byte arrives within a second.
        boolean isSilent() {
            return !arrives(1_000);
        }

        private boolean arrives(int millis) {
            try {
                near.getOutputStream().write(1);
                far.setSoTimeout(millis);
                return far.getInputStream().read() == 1;
            } catch (SocketTimeoutException stalled) {
                return false;
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public void close() throws IOException {
            near.close();
            far.close();
            client.close();
        }
    }

    @Override
    public void close() throws IOException {
        for (AliveConnection node : nodes) {
            node.close();
        }
        for (ServerSocket listener : listeners.values()) {
            listener.close();
        }
        closed.close();
        for (RunningPeer peer : peers) {
            peer.close();
        }
    }
}
