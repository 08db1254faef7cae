package io.epmesh.addon.relay;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.base.Waits.HANG_MILLIS;
import static io.epmesh.core.local.Nodes.LOOPBACK;
import static io.epmesh.core.local.Nodes.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.proxy.RelayLimits;
import io.epmesh.addon.relay.proxy.Relays;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostAliases;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.core.epmd.EpmdDirectory;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.local.NameWaits;
import io.epmesh.core.local.Nodes;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.core.lookup.Resolvers;
import io.epmesh.core.lookup.ThisHost;
import io.epmesh.core.mesh.FakeMesh;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Tests lookups through the relay. This host is h1, where the node `x` is registered and listens.
/// The node `y` has the mesh host's name and runs elsewhere.
class RelayedLookupTest {
    private static final byte[] SEND_NAME = {0, 10, 'n', 0, 5, 0, 0, 0, 4, 'a', '@', 'h'};
    private static final InetAddress MESH = InetAddress.ofLiteral("127.77.0.1");
    private static final InetAddress DOTTED = InetAddress.ofLiteral("127.77.0.2");
    private static final InetAddress PEER = InetAddress.ofLiteral("10.0.0.2");

    private final MeshState mesh = new MeshState();
    private final LocalNodes nodes =
            new LocalNodes(new PeerDescription(4369, "1", "", List.of("h1"), List.of("127.0.0.1")));
    private ServerSocket listening;
    private Registration x;

    @SuppressWarnings("NullAway.Init") // set by each test
    private PeerRelay relay;

    @SuppressWarnings("NullAway.Init") // set by each test
    private RelayDirectory directory;

    @BeforeEach
    void register() throws IOException {
        listening = new ServerSocket(0, 50, LOOPBACK);
        listening.setSoTimeout(HANG_MILLIS);
        mesh.describe(1, "127.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(2, MeshState.verified("y@mesh", 9_002));
        x = node(1, "x", listening.getLocalPort());
        assertThat(nodes.put(Nodes.held(x))).isTrue();
    }

    @AfterEach
    void close() throws IOException {
        relay.close();
        listening.close();
    }

    @Test
    void localLookup_relayModeAll_isRedirected() throws Exception {
        start(Map.of(ConfigurationKey.RELAY, "all"));
        assertThat(directory.redirects(LOOPBACK, LOOPBACK)).isTrue();
        PortInfo found = lookup("x", Optional.of(x), LOOPBACK).orElseThrow();
        assertThat(found.withPort(listening.getLocalPort())).isEqualTo(x.info());
        assertThat(found.port()).isNotEqualTo(listening.getLocalPort());
        try (Socket source = new Socket(LOOPBACK, found.port())) {
            source.getOutputStream().write(SEND_NAME);
            try (Socket reached = listening.accept()) {
                assertThat(reached.getInputStream().readNBytes(SEND_NAME.length))
                        .isEqualTo(SEND_NAME);
            }
        }
    }

    @Test
    void remoteLookup_relayModeAll_isRedirected() throws Exception {
        start(Map.of(ConfigurationKey.RELAY, "all"));
        assertThat(directory.redirects(PEER, LOOPBACK)).isTrue();
        PortInfo found = lookup("x", Optional.of(x), PEER, LOOPBACK).orElseThrow();
        assertThat(found.port()).isNotEqualTo(listening.getLocalPort());
        try (Socket source = new Socket(LOOPBACK, found.port())) {
            source.getOutputStream().write(SEND_NAME);
            try (Socket reached = listening.accept()) {
                assertThat(reached.getInputStream().readNBytes(SEND_NAME.length))
                        .isEqualTo(SEND_NAME);
            }
        }
    }

    @Test
    void remoteLookup_fullName_isNotRedirected() throws Exception {
        start(Map.of(ConfigurationKey.RELAY, "all"));
        PortInfo found = lookup("x@h1", Optional.empty(), PEER, LOOPBACK).orElseThrow();
        assertThat(found.port()).isEqualTo(listening.getLocalPort());
    }

    @Test
    void remoteLookup_relayModeModuleWithMeshHost_isNotRedirected() throws Exception {
        start(Map.of(ConfigurationKey.RELAY, "module", ConfigurationKey.MESH_HOST, "mesh"));
        assertThat(directory.redirects(PEER, InetAddress.ofLiteral("10.0.0.1"))).isFalse();
    }

    @Test
    void localLookup_relayModeModule_isNotRedirected() throws Exception {
        start(Map.of(ConfigurationKey.RELAY, "module"));
        assertThat(directory.redirects(LOOPBACK, LOOPBACK)).isFalse();
    }

    @Test
    void lookup_unknownNode_isNotFound() throws Exception {
        start(Map.of(ConfigurationKey.RELAY, "all", ConfigurationKey.MESH_HOST, "mesh"));
        assertThat(lookup("nobody", Optional.empty(), LOOPBACK)).isEmpty();
        assertThat(lookup("nobody", Optional.empty(), MESH)).isEmpty();
        assertThat(lookup("nobody@h2", Optional.empty(), LOOPBACK)).isEmpty();
        assertThat(lookup("nobody@mesh", Optional.empty(), LOOPBACK)).isEmpty();
    }

    @Test
    void lookup_nodeWithPortZero_isNotRedirected() throws Exception {
        start(Map.of(ConfigurationKey.RELAY, "all"));
        Registration silent = node(2, "silent", 0);
        assertThat(lookup("silent", Optional.of(silent), LOOPBACK)).hasValue(silent.info());
    }

    @Test
    void lookup_mappingToThisHost_isRedirected() throws Exception {
        mesh.map("m@h1", "127.0.0.1", listening.getLocalPort());
        start(Map.of(ConfigurationKey.RELAY, "all"));
        PortInfo found = lookup("m", Optional.empty(), LOOPBACK).orElseThrow();
        assertThat(found.port()).isNotEqualTo(listening.getLocalPort());
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void lookupAtTheMeshAddress_findsNodesOfThatHostAlone() throws Exception {
        mesh.register(2, MeshState.verified("rabbit@h2", 9_003));
        start(Map.of(ConfigurationKey.MESH_HOST, "mesh"));
        assertThat(directory.redirects(LOOPBACK, MESH)).isTrue();
        assertThat(lookup("y", Optional.empty(), MESH).orElseThrow().port()).isNotEqualTo(9_002);
        assertThat(lookup("rabbit", Optional.empty(), MESH)).isEmpty();
        assertThat(nodes.put(Nodes.named(x, "h1", Optional.of(5L)))).isTrue();
        assertThat(lookup("x", Optional.of(x), MESH)).isEmpty();
        mesh.map("mapped@mesh", "127.0.0.1", 8_005);
        assertThat(directory.namesAt(MESH))
                .hasValue(List.of(new NamedPort(new NodeName("y"), 9_002)));
        assertThat(directory.namesAt(LOOPBACK)).isEmpty();
    }

    @Test
    void localLookup_fullName_returnsTheRelayAddress() throws Exception {
        start(Map.of(ConfigurationKey.RELAY, "all", ConfigurationKey.MESH_HOST, "mesh"));
        PortInfo found = lookup("y@mesh", Optional.empty(), LOOPBACK).orElseThrow();
        assertThat(new String(found.extra().toBytes(), StandardCharsets.UTF_8))
                .isEqualTo("127.0.0.1");
        assertThat(found.port()).isNotEqualTo(9_002);
    }

    /// A new node must be found even before it appears in the name table.
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void nodeHere_isFoundAsSoonAsItIsRegistered() throws Exception {
        start(Map.of(ConfigurationKey.RELAY, "all", ConfigurationKey.MESH_HOST, "mesh"));
        assertThat(lookup("x@h1", Optional.empty(), LOOPBACK)).isPresent();
        assertThat(lookup("x@mesh", Optional.empty(), LOOPBACK)).as("under TLS").isPresent();
        assertThat(nodes.put(Nodes.named(x, "mesh", Optional.of(5L)))).isTrue();
        assertThat(lookup("x", Optional.of(x), MESH)).isPresent();
        assertThat(lookup("x@mesh", Optional.empty(), LOOPBACK)).isPresent();

        nodes.remove(x.name());
        assertThat(lookup("x", Optional.empty(), MESH)).isEmpty();
    }

    @Test
    void meshHost_twoNames_areDistinguishedByAddress() throws Exception {
        mesh.register(2, MeshState.verified("y@mesh.local", 9_003));
        start(Map.of(ConfigurationKey.MESH_HOST, "mesh,mesh.local"));
        assertThat(directory.namesAt(DOTTED).orElseThrow().getFirst().port()).isEqualTo(9_003);
        assertThat(directory.hostAt(MESH)).hasValue("mesh");
        assertThat(directory.hostAt(DOTTED)).hasValue("mesh.local");
        assertThat(directory.hostAt(LOOPBACK)).isEmpty();
    }

    private Optional<PortInfo> lookup(String name, Optional<Registration> own, InetAddress local)
            throws Exception {
        return lookup(name, own, LOOPBACK, local);
    }

    private Optional<PortInfo> lookup(
            String name, Optional<Registration> own, InetAddress remote, InetAddress local)
            throws Exception {
        return directory
                .redirect(new NodeName(name), own, remote, local)
                .toCompletableFuture()
                .get(HANG.toSeconds(), TimeUnit.SECONDS);
    }

    private void start(Map<ConfigurationKey, String> settings) throws Exception {
        Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
        flags.put(ConfigurationKey.HOST_NAME, "h1");
        flags.put(ConfigurationKey.RELAY_PORT, "0");
        flags.putAll(settings);
        HostFacts facts =
                new HostFacts(
                        List.of("h1"),
                        List.of(),
                        Map.of("mesh", List.of(MESH), "mesh.local", List.of(DOTTED)),
                        Path.of("/state"));
        Configuration configuration =
                Configuration.of(Sources.read(flags, Optional.empty(), Map.of()), facts);
        Resolver resolver =
                Resolvers.of(configuration, ThisHost.of(nodes, new HostAliases(), PEER::equals));
        relay =
                new PeerRelay(
                        configuration,
                        TrunkKey.of(Optional.empty()),
                        resolver,
                        () -> mesh.table(1),
                        Relays.NO_SOURCES,
                        RelayLimits.of(_ -> HANG));
        relay.start();
        directory =
                new RelayDirectory(
                        new EpmdDirectory(
                                resolver,
                                FakeMesh.following(mesh),
                                new NameWaits(nodes, _ -> {}, _ -> Duration.ZERO),
                                () -> {}),
                        relay.resolver(),
                        relay,
                        new UnmappedNodes(
                                HANG, _ -> true, _ -> false, (_, _) -> new CompletableFuture<>()));
    }
}
