package io.epmesh.addon.relay;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.proxy.Target;
import io.epmesh.api.Samples;
import io.epmesh.base.network.Addresses;
import io.epmesh.epmd.EpmdServer;
import io.epmesh.epmd.StartResult;
import io.epmesh.epmd.client.AliveConnection;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.epmd.requests.Directory;
import io.epmesh.names.FullName;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The epmd of the host `legacy` is a server on loopback, with which `x` is registered.
class UnmappedNodesTest {
    private static final NodeName X = new NodeName("x");
    private static final PortInfo PORT = PortInfo.ofErlangNode(9001);

    private final EpmdServer epmd =
            ((StartResult.Started)
                            EpmdServer.start(
                                    Samples.epmdSettings(0), new OnlyRegistrations(), Map.of()))
                    .server();
    private final MeshState mesh = new MeshState();
    private final List<AliveConnection> registrations = new ArrayList<>();
    private final AtomicInteger probes = new AtomicInteger();

    private HandshakeResult answer = named("x@legacy");
    private boolean hasPeer;
    private boolean mayProbe = true;

    private final UnmappedNodes nodes =
            new UnmappedNodes(
                    HANG,
                    _ -> hasPeer,
                    _ -> mayProbe,
                    (_, _) -> {
                        probes.incrementAndGet();
                        return CompletableFuture.completedFuture(answer);
                    });

    UnmappedNodesTest() {
        mesh.describe(
                1,
                new PeerDescription(
                        epmd.port(), "1", "127.0.0.1:1", List.of("h1"), List.of("127.0.0.1")));
        mesh.map("m@legacy", "127.0.0.1", 9000);
        register("x", PORT.port());
    }

    @AfterEach
    void close() throws Exception {
        for (AliveConnection each : registrations) {
            each.close();
        }
        epmd.close();
    }

    @Test
    void node_thatGivesItsName_isFound() {
        assertFound();
    }

    @Test
    void node_ofAGateway_isNotFound_evenIfAnotherThereHasAMappedName() {
        register("m", 9002);
        answer = named("x@gateway");
        assertNotFound();
    }

    @Test
    void node_epmdListsAMappedNode_isFoundWithoutAProbe() {
        register("m", 9000);
        assertFound();
        assertThat(probes).hasValue(0);
    }

    @Test
    void node_thatMayNotBeAsked_isLeftAlone() {
        mayProbe = false;
        assertNotFound();
        assertThat(probes).hasValue(0);
    }

    @Test
    void node_thatWithholdsItsName_isAskedOnce() {
        answer = new HandshakeResult.Encrypted();
        assertNotFound();
        assertThat(probes).hasValue(1);
    }

    @Test
    void node_withAMapping_isLeftToTheMesh() {
        mesh.map("x@legacy", "127.0.0.1", 9005);
        assertNotFound();
    }

    @Test
    void host_withAPeer_isLeftToTheMesh() {
        hasPeer = true;
        assertNotFound();
    }

    @Test
    void host_withMappingsToSeveralAddresses_isNotSearched() {
        mesh.map("n@legacy", "127.0.0.2", 9000);
        assertNotFound();
    }

    @Test
    void searches_oneAfterAnother_neverReachTheLimit() {
        for (int i = 0; i < 40; i++) {
            assertFound();
        }
    }

    private void assertFound() {
        Target place =
                new Target.Direct(
                        List.of(new InetSocketAddress(Addresses.LOOPBACK_V4, PORT.port())));
        assertThat(lookup()).isEqualTo(new Route.ViaRelay(FullName.parse("x@legacy"), place, PORT));
        assertThat(names()).containsExactly(new NamedPort(X, PORT.port()));
    }

    private void assertNotFound() {
        assertThat(lookup()).isEqualTo(Route.UNKNOWN);
        assertThat(names()).isEmpty();
    }

    private Route lookup() {
        return nodes.lookup(X, "legacy", mesh.table(1)).toCompletableFuture().join();
    }

    private List<NamedPort> names() {
        return nodes.names("legacy", mesh.table(1))
                .map(it -> it.toCompletableFuture().join())
                .orElse(List.of());
    }

    private void register(String name, int port) {
        EpmdClient client =
                new EpmdClient(new InetSocketAddress(Addresses.LOOPBACK_V4, epmd.port()), HANG);
        var result = client.alive(new NodeName(name), PortInfo.ofErlangNode(port));
        registrations.add(((EpmdResult.Registered) result).connection());
    }

    private static HandshakeResult named(String node) {
        return new HandshakeResult.Identified(node, OptionalLong.empty(), Optional.empty());
    }

    private static final class OnlyRegistrations implements Directory {

        @Override
        public Optional<PortInfo> lookup(NodeName name, InetAddress remote, InetAddress local) {
            return Optional.empty();
        }

        @Override
        public void stopRequested() {}
    }
}
