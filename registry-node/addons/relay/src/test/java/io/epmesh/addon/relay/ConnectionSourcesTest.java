package io.epmesh.addon.relay;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.table.NameTable;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// This process is both relay and node: it listens on the node's port, and connects.
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux shows which process owns a socket")
class ConnectionSourcesTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final NameTable TABLE = new MeshState().table(1);

    @Test
    void find_clientProcessListensOnNodePort_returnsThatNode() throws Exception {
        try (ServerSocket node = new ServerSocket(0, 5, LOOPBACK)) {
            int port = node.getLocalPort();
            assertThat(find(List.of(node("a@h1", port), node("b@h1", 1)))).hasValue("a@h1");
            assertThat(find(List.of(node("b@h1", 1)))).isEmpty();
            assertThat(find(List.of(node("a@h1", port), node("b@h1", port)))).isEmpty();
            PublishedNode inContainer = MeshState.at(node("a@h1", port), "172.17.0.2");
            assertThat(find(List.of(inContainer))).isEmpty();
        }
    }

    @Test
    void find_unverifiedNodeDialsMeshHost_getsMeshHostPart() throws Exception {
        try (ServerSocket node = new ServerSocket(0, 5, LOOPBACK)) {
            int port = node.getLocalPort();
            Map<InetAddress, List<String>> meshNames = Map.of(LOOPBACK, List.of("mesh", "m.local"));
            assertThat(find(List.of(assumed("a@h1", port)), meshNames)).hasValue("a@mesh");
            assertThat(find(List.of(node("a@h1", port)), meshNames)).hasValue("a@h1");
            assertThat(find(List.of(assumed("a@h1", port)))).hasValue("a@h1");
        }
    }

    @Test
    void relayOf_remoteClient_returnsItsHostsRelay() {
        MeshState mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(
                2,
                new PeerDescription(
                                4369,
                                "1",
                                "10.0.0.2:4370",
                                List.of("h2", "10.0.0.22"),
                                List.of("10.0.0.2"))
                        .toBuilder().relayPort(4372).build());
        mesh.describe(3, "10.0.0.3", "h3");
        try (ConnectionSources sources = sources(List.of(), Map.of(), mesh.table(1))) {
            InetSocketAddress relay =
                    new InetSocketAddress(InetAddress.ofLiteral("10.0.0.2"), 4372);
            assertThat(sources.relayOf(InetAddress.ofLiteral("10.0.0.2"))).contains(relay);
            assertThat(sources.relayOf(InetAddress.ofLiteral("10.0.0.22"))).contains(relay);
            assertThat(sources.relayOf(InetAddress.ofLiteral("10.0.0.3"))).isEmpty();
            assertThat(sources.relayOf(InetAddress.ofLiteral("10.0.0.99"))).isEmpty();
            assertThat(sources.relayOf(LOOPBACK)).isEmpty();
        }
    }

    private static ConnectionSources sources(
            List<PublishedNode> nodes, Map<InetAddress, List<String>> meshNames, NameTable table) {
        return new ConnectionSources(
                () -> nodes, _ -> CompletableFuture.completedStage(null), meshNames, () -> table);
    }

    private static PublishedNode assumed(String name, int port) {
        return MeshState.assumed(name, port);
    }

    private static PublishedNode node(String name, int port) {
        return MeshState.verified(name, port);
    }

    private static Optional<String> find(List<PublishedNode> nodes) throws Exception {
        return find(nodes, Map.of());
    }

    private static Optional<String> find(
            List<PublishedNode> nodes, Map<InetAddress, List<String>> meshNames) throws Exception {
        try (ConnectionSources sources = sources(nodes, meshNames, TABLE);
                ServerSocket relay = new ServerSocket(0, 5, LOOPBACK);
                Socket client = new Socket(LOOPBACK, relay.getLocalPort());
                Socket _ = relay.accept()) {
            return sources.find(
                            (InetSocketAddress) client.getLocalSocketAddress(),
                            (InetSocketAddress) client.getRemoteSocketAddress())
                    .toCompletableFuture()
                    .get(HANG.toSeconds(), TimeUnit.SECONDS);
        }
    }
}
