package io.epmesh.addon.relay;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.base.Waits.HANG_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.epmesh.addon.relay.Route.ViaRelay;
import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.Endpoint;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.proxy.RelayLimits;
import io.epmesh.addon.relay.proxy.Relays;
import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.core.lookup.Lookup;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.core.lookup.Resolvers;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.names.FullName;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Tests two peers with relays, h1 and h2, and the node `x` on h2. Both hosts are this one, so the
/// system chooses the ports of the relays.
class PeerRelayTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final InetAddress MESH = InetAddress.ofLiteral("127.77.0.1");

    @TempDir private Path temp;

    private final MeshState mesh = new MeshState();
    private final List<PeerRelay> running = new ArrayList<>();
    private final Map<Integer, RelayResolver> resolvers = new HashMap<>();
    private final List<Socket> open = new ArrayList<>();
    private ServerSocket x;

    @BeforeEach
    void listen() throws IOException {
        x = new ServerSocket(0, 50, LOOPBACK);
        x.setSoTimeout(HANG_MILLIS);
        mesh.describe(1, "127.0.0.1", "h1");
        mesh.describe(2, "127.0.0.1", "h2");
    }

    @AfterEach
    void close() throws IOException {
        for (Socket socket : open) {
            socket.close();
        }
        running.forEach(PeerRelay::close);
        x.close();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void nodeOfTheMeshHost_isReachedBehindTheRelayOfItsHost() throws Exception {
        mesh.register(2, MeshState.verified("x@mesh", x.getLocalPort()));
        PeerRelay h1 = start(1, Map.of(ConfigurationKey.MESH_HOST, "mesh"));
        start(2, Map.of(ConfigurationKey.MESH_HOST, "mesh"));

        ViaRelay target = (ViaRelay) atMeshAddress("x");
        assertReached(port(h1.open(target, MESH)), MESH);

        MeshCables cables = cablesOfAll(h1.control());
        assertThat(cables.cables())
                .extracting(CableEntry::peer, it -> it.cable().source(), it -> it.cable().target())
                .containsExactly(tuple("h1", "a@mesh", "x@mesh"), tuple("h2", "a@mesh", "x@mesh"));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void meshHostLookup_nodeWithAssumedHostPart_isFound() throws Exception {
        mesh.register(2, MeshState.assumed("x@h2", x.getLocalPort()));
        PeerRelay h1 = start(1, Map.of(ConfigurationKey.MESH_HOST, "mesh,mesh.local"));
        start(2, Map.of(ConfigurationKey.MESH_HOST, "mesh"));

        ViaRelay target = (ViaRelay) atMeshAddress("x");
        assertThat(target.node()).isEqualTo(FullName.parse("x@mesh"));
        assertReached(port(h1.open(target, MESH)), MESH);
    }

    @Test
    void meshHostLookup_nodeOfOrdinaryHost_isNotFound() throws Exception {
        mesh.register(2, MeshState.verified("x@h2", x.getLocalPort()));
        start(1, Map.of(ConfigurationKey.MESH_HOST, "mesh"));

        assertThat(atMeshAddress("x")).isEqualTo(Route.UNKNOWN);
        assertThat(atMeshAddress("no node")).isEqualTo(Route.UNKNOWN);
        assertThat(resolverOfH1().meshHostsAt(LOOPBACK)).isEmpty();
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void trunk_betweenRelays_needsTheSameKey() throws Exception {
        mesh.register(2, MeshState.verified("x@mesh", x.getLocalPort()));
        MeshKey theirs = newKey("key");
        TrunkKey key = TrunkKey.of(Optional.of(theirs));
        PeerRelay h1 = start(1, Map.of(ConfigurationKey.MESH_HOST, "mesh"), key);
        start(2, Map.of(ConfigurationKey.MESH_HOST, "mesh"), TrunkKey.of(Optional.of(theirs)));
        ViaRelay target = (ViaRelay) atMeshAddress("x");
        int port = port(h1.open(target, MESH));
        assertReached(port, MESH);

        key.use(newKey("other"));
        try (Socket source = connect(MESH, port)) {
            assertThatThrownBy(() -> source.getInputStream().read())
                    .isInstanceOf(SocketException.class);
        }
        MeshCables cables = get(h1.control().meshCables());
        assertThat(cables.cables()).extracting(CableEntry::peer).doesNotContain("h2");
        assertThat(cables.silent()).containsExactly("h2 (%s)".formatted(MeshState.id(2)));
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void peerWithoutARelay_seesTheCablesOfTheOthers_withTheirKeyOnly() throws Exception {
        mesh.register(2, MeshState.verified("x@mesh", x.getLocalPort()));
        MeshKey theirs = newKey("key");
        PeerRelay h1 =
                start(
                        1,
                        Map.of(ConfigurationKey.MESH_HOST, "mesh"),
                        TrunkKey.of(Optional.of(theirs)));
        start(2, Map.of(ConfigurationKey.MESH_HOST, "mesh"), TrunkKey.of(Optional.of(theirs)));
        ViaRelay target = (ViaRelay) atMeshAddress("x");
        assertReached(port(h1.open(target, MESH)), MESH);
        mesh.describe(3, "127.0.0.1", "h3");

        TrunkKey key = TrunkKey.of(Optional.of(newKey("other")));
        try (PeerRelay off = start(3, Map.of(), key)) {
            CableControl h3 = off.control();
            assertThat(get(h3.meshCables()).silent()).hasSize(2);

            key.use(theirs);
            MeshCables cables = cablesOfAll(h3);
            assertThat(cables.cables()).extracting(CableEntry::peer).containsExactly("h1", "h2");
        }
    }

    @Test
    void open_nodeOfOrphanedPeer_isDialledWithoutTrunk() throws Exception {
        mesh.register(2, MeshState.verified("x@h2", x.getLocalPort()));
        start(2, Map.of(ConfigurationKey.RELAY, "all")).close();
        mesh.phase(2, Phase.ORPHANED);
        PeerRelay h1 = start(1, Map.of(ConfigurationKey.RELAY, "all"));

        ViaRelay target = (ViaRelay) resolverOfH1().connect("x@h2", mesh.table(1));
        assertReached(port(h1.open(target, LOOPBACK)), LOOPBACK);
    }

    @Test
    void endpoint_namedSource_overridesTheHandshakeName() throws Exception {
        mesh.register(2, MeshState.verified("x@h2", x.getLocalPort()));
        PeerRelay h1 = start(1, Map.of(ConfigurationKey.RELAY, "module"));
        Endpoint endpoint = between(h1, "x@h2");
        assertThat(endpoint.address()).isEqualTo("127.0.0.1");
        assertThat(endpoint.port()).isNotEqualTo(x.getLocalPort());
        assertReached(endpoint.port(), LOOPBACK);
        assertThat(get(h1.control().cables()))
                .extracting(it -> it.cable().source())
                .containsExactly("client@h1");
    }

    @Test
    void endpoint_relayOnlyForMeshHost_otherNodesAreDirect() throws Exception {
        mesh.register(2, MeshState.verified("x@h2", 4_711));
        mesh.register(2, MeshState.verified("y@mesh", 4_712));
        PeerRelay h1 = start(1, Map.of(ConfigurationKey.MESH_HOST, "mesh"));
        assertThat(between(h1, "x@h2")).isEqualTo(new Endpoint("127.0.0.1", 4_711));
        assertThat(between(h1, "y@mesh").port()).isNotEqualTo(4_712);
    }

    /// The call must not throw, because an EPMD lookup would log the exception as a bug.
    @Test
    void node_withANameTooLongForACable_getsNoPort() throws Exception {
        PeerRelay h1 = start(1, Map.of(ConfigurationKey.RELAY, "all"));
        String part = "\uD83D\uDE00".repeat(200);
        ViaRelay target =
                new ViaRelay(
                        new FullName(part, part),
                        new Target.Direct(
                                List.of(new InetSocketAddress(LOOPBACK, x.getLocalPort()))),
                        PortInfo.ofErlangNode(1));

        assertThat(get(h1.open(target, LOOPBACK))).isEmpty();
    }

    @Test
    void govern_resetPolicy_resetsMatchingCable() throws Exception {
        mesh.register(2, MeshState.verified("x@h2", x.getLocalPort()));
        PeerRelay h1 = start(1, Map.of(ConfigurationKey.RELAY, "module"));
        get(
                h1.control()
                        .govern((source, target, _) ->
                                source.equals("client@h1") && target.equals("x@h2")
                                        ? Treatment.RESET
                                        : Treatment.OPEN));
        try (Socket source = new Socket(LOOPBACK, between(h1, "x@h2").port())) {
            assertThatThrownBy(() -> source.getInputStream().read())
                    .isInstanceOf(SocketException.class);
        }
    }

    @Test
    void start_relayPortInUse_failsWithAClearMessage() {
        String taken = "" + x.getLocalPort();
        assertThatIOException()
                .isThrownBy(() ->
                        start(
                                1,
                                Map.of(
                                        ConfigurationKey.RELAY,
                                        "all",
                                        ConfigurationKey.RELAY_PORT,
                                        taken)))
                .withMessageMatching(
                        "relay-port: cannot listen on 127.0.0.1:%s: .*in use.* \\(expected: a free port\\)"
                                .formatted(taken));
    }

    private PeerRelay start(int number, Map<ConfigurationKey, String> settings) throws Exception {
        return start(number, settings, TrunkKey.of(Optional.empty()));
    }

    private PeerRelay start(int number, Map<ConfigurationKey, String> settings, TrunkKey key)
            throws Exception {
        Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
        flags.put(ConfigurationKey.HOST_NAME, "h" + number);
        flags.put(ConfigurationKey.RELAY_PORT, "0");
        flags.putAll(settings);
        HostFacts facts =
                new HostFacts(
                        List.of("h" + number),
                        List.of(),
                        Map.of("mesh", List.of(MESH), "mesh.local", List.of(MESH)),
                        temp);
        Configuration configuration =
                Configuration.of(Sources.read(flags, Optional.empty(), Map.of()), facts);
        Resolver resolver =
                Resolvers.of(
                        configuration,
                        Resolvers.host(
                                mesh.own(number),
                                name -> number == 2 ? local(name) : Optional.empty()));
        PeerRelay relay =
                new PeerRelay(
                        configuration,
                        key,
                        resolver,
                        () -> mesh.table(number),
                        Relays.NO_SOURCES,
                        RelayLimits.of(_ -> HANG));
        resolvers.put(number, relay.resolver());
        relay.start();
        running.add(relay);
        mesh.describe(
                number,
                new PeerDescription(
                                4369,
                                "1",
                                "127.0.0.1:4370",
                                List.of("h" + number),
                                List.of("127.0.0.1"))
                        .toBuilder()
                                .relayPort(
                                        relay.address().map(InetSocketAddress::getPort).orElse(0))
                                .build());
        return relay;
    }

    private RelayResolver resolverOfH1() {
        return Objects.requireNonNull(resolvers.get(1));
    }

    private Route atMeshAddress(String name) {
        return resolverOfH1()
                .resolve(
                        new Lookup(new NodeName(name), Optional.empty(), LOOPBACK, MESH),
                        mesh.table(1));
    }

    private Optional<PublishedNode> local(String name) {
        return mesh.table(2)
                .lookupHere(name)
                .map(entry ->
                        entry.node().host().startsWith("mesh")
                                ? MeshState.verified(entry.node().toString(), entry.port())
                                : MeshState.assumed(entry.node().toString(), entry.port()));
    }

    private MeshKey newKey(String name) throws IOException {
        Path file = temp.resolve(name);
        MeshKey.create(file);
        return MeshKey.read(file);
    }

    private Endpoint between(PeerRelay relay, String node) throws Exception {
        return get(relay.endpoint(node, Optional.of("client@h1"), LOOPBACK)).orElseThrow();
    }

    /// Connects as a node, and checks that its first message reaches `x`.
    private void assertReached(int port, InetAddress at) throws IOException {
        Socket source = connect(at, port);
        Socket reached = x.accept();
        open.add(source); // or the garbage collector would close them
        open.add(reached);
        reached.setSoTimeout(HANG_MILLIS);
        assertThat(reached.getInputStream().readNBytes(hello().length)).isEqualTo(hello());
        byte[] status = {0, 3, 's', 'o', 'k'};
        reached.getOutputStream().write(status);
        assertThat(source.getInputStream().readNBytes(status.length)).isEqualTo(status);
    }

    private static Socket connect(InetAddress address, int port) throws IOException {
        Socket socket = new Socket(address, port);
        socket.setSoTimeout(HANG_MILLIS);
        socket.getOutputStream().write(hello());
        return socket;
    }

    /// The first message of a node of OTP 23 or newer.
    private static byte[] hello() {
        byte[] name = "a@mesh".getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(2 + 1 + 8 + 4 + 2 + name.length)
                .putShort((short) (1 + 8 + 4 + 2 + name.length))
                .put((byte) 'N')
                .putLong(4)
                .putInt(17)
                .putShort((short) name.length)
                .put(name)
                .array();
    }

    private static MeshCables cablesOfAll(CableControl control) throws Exception {
        MeshCables cables = get(control.meshCables());
        assertThat(cables.silent()).isEmpty();
        return cables;
    }

    private static int port(CompletionStage<Optional<Integer>> opened) throws Exception {
        return get(opened).orElseThrow();
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(HANG_MILLIS, TimeUnit.MILLISECONDS);
    }
}
