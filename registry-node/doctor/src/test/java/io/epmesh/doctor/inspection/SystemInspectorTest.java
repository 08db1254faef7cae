package io.epmesh.doctor.inspection;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static io.epmesh.base.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.base.TestPorts;
import io.epmesh.daemon.RunningPeer;
import io.epmesh.doctor.inspection.Inspector.KeyResult;
import io.epmesh.epmd.client.AliveConnection;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.handshake.Handshakes;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.names.PeerEntry;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SystemInspectorTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    @TempDir private Path directory;

    private final SystemInspector inspector = new SystemInspector(0, _ -> HANG);

    @AfterEach
    void close() {
        inspector.close();
    }

    @Test
    void refusedConnection_reasonLacksTheAddress() throws Exception {
        try (Socket closed = new Socket()) {
            closed.bind(new InetSocketAddress(LOOPBACK, 0));
            InetSocketAddress address = new InetSocketAddress(LOOPBACK, closed.getLocalPort());

            assertThat(
                            Stream.of(
                                    inspector.connect(address),
                                    inspector.probePort(address),
                                    inspector.names(address),
                                    inspector.identify(address),
                                    inspector.atPort(address.getPort())))
                    .extracting(Object::toString)
                    .allMatch(it -> it.contains("refused") && !it.contains("127.0.0.1"));
        }
    }

    @Test
    void peer_andItsNodes_areFound() throws Exception {
        try (RunningPeer peer =
                        RunningPeer.start(
                                directory.resolve("data"),
                                Map.of(ConfigurationKey.HOST_NAME, "h1"));
                AliveConnection _ =
                        ((EpmdResult.Registered)
                                        peer.epmd()
                                                .alive(
                                                        new NodeName("a"),
                                                        PortInfo.ofErlangNode(9_100)))
                                .connection();
                SystemInspector ofPeer = new SystemInspector(peer.epmdPort(), _ -> HANG)) {
            await().alias("a is shown").until(() -> ofPeer.isKnown("a@h1"));
            assertThat(ofPeer.isKnown("a")).isTrue();
            assertThat(ofPeer.isKnown("b")).isFalse();
            assertThat(ofPeer.isKnown("no name")).isFalse();
            assertThat(ofPeer.lookup("a@h1")).isPresent();
            assertThat(inspector.atPort(peer.epmdPort()))
                    .isInstanceOfSatisfying(
                            PortOccupant.Peer.class,
                            it -> {
                                assertThat(it.peers()).anyMatch(PeerEntry::self);
                                assertThat(it.value("host-name")).isEqualTo("h1");
                            });
            InetSocketAddress epmd = new InetSocketAddress(LOOPBACK, peer.epmdPort());
            assertThat(inspector.names(epmd))
                    .isInstanceOfSatisfying(
                            EpmdResult.Listed.class, it -> assertThat(it.names()).hasSize(1));
            assertThat(inspector.port(epmd, "a")).isInstanceOf(EpmdResult.Found.class);
            assertThat(inspector.port(epmd, "b")).isInstanceOf(EpmdResult.NotFound.class);
        }
    }

    @Test
    void closedPort_hasNoOccupant() throws Exception {
        int port = TestPorts.reserve();
        InetSocketAddress address = new InetSocketAddress(LOOPBACK, port);
        assertThat(inspector.atPort(port)).isInstanceOf(PortOccupant.Nothing.class);
        assertThat(inspector.connect(address))
                .hasValueSatisfying(it -> assertThat(it).isNotBlank());
        assertThat(inspector.identify(address)).isInstanceOf(HandshakeResult.Refused.class);
        try (SystemInspector ofPort = new SystemInspector(port, _ -> HANG)) {
            assertThatThrownBy(() -> ofPort.lookup("a@h1")).isInstanceOf(QueryException.class);
            assertThatThrownBy(() -> ofPort.isKnown("a")).isInstanceOf(QueryException.class);
        }
    }

    @Test
    void portOfSomethingElse_isAnotherProgram() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 50, LOOPBACK)) {
            Thread.ofVirtual().name("stranger").start(() -> closeAll(server));
            InetSocketAddress address = new InetSocketAddress(LOOPBACK, server.getLocalPort());
            assertThat(inspector.atPort(server.getLocalPort()))
                    .isInstanceOf(PortOccupant.OtherProgram.class);
            assertThat(inspector.connect(address)).isEmpty();
            assertThat(inspector.identify(address)).isInstanceOf(HandshakeResult.Accepts.class);
        }
    }

    @Test
    void identify_probeForTlsHasUsedUpTheTime_stillWaitsForTheAnswer() throws Exception {
        CompletableFuture<Void> deadline = new CompletableFuture<>();
        CompletableFuture<Void> graceBegun = new CompletableFuture<>();
        DistributionHandshake handshake =
                Handshakes.timedBy(_ -> {
                    if (!deadline.isDone()) {
                        return deadline;
                    }
                    graceBegun.complete(null);
                    return new CompletableFuture<>();
                });
        try (SystemInspector timed =
                        new SystemInspector(0, Optional.empty(), _ -> HANG, handshake);
                ServerSocket node = new ServerSocket(0, 50, LOOPBACK)) {
            InetSocketAddress address = new InetSocketAddress(LOOPBACK, node.getLocalPort());
            CompletableFuture<HandshakeResult> result =
                    CompletableFuture.supplyAsync(() -> timed.identify(address));
            node.accept().close();
            try (Socket clearText = node.accept()) {
                assertThat(clearText.getInputStream().read()).isNotNegative();
                deadline.complete(null);
                assertThat(CompletableFuture.anyOf(graceBegun, result)).succeedsWithin(HANG);
                assertThat(result).isNotDone();

                new DataOutputStream(clearText.getOutputStream()).writeUTF("snot_allowed");

                assertThat(result)
                        .succeedsWithin(HANG)
                        .isEqualTo(new HandshakeResult.NotAllowed(false));
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX) // for a second loopback address
    void port_otherHostHasAccepted_waitsAsLongAsANodeDoes() throws Exception {
        Duration netSetupTime = Duration.ofSeconds(7);
        InetAddress other = InetAddress.ofLiteral("127.0.0.2");
        try (SystemInspector timed =
                        new SystemInspector(
                                0,
                                usual ->
                                        usual.equals(netSetupTime)
                                                ? Duration.ofMillis(1)
                                                : HANG.multipliedBy(2));
                ServerSocket silent = new ServerSocket(0, 50, other)) {
            InetSocketAddress epmd = new InetSocketAddress(other, silent.getLocalPort());

            assertThat(CompletableFuture.supplyAsync(() -> timed.port(epmd, "a")))
                    .succeedsWithin(HANG)
                    .isInstanceOf(EpmdResult.Unavailable.class);
        }
    }

    @Test
    void checkKey_distinguishesSameOtherAndMissingKeys() throws Exception {
        Path key = directory.resolve("mesh.pem");
        Path other = directory.resolve("other.pem");
        MeshKey.create(key);
        MeshKey.create(other);
        // Loads TLS now, and not while the peer waits for the first byte.
        var _ = SSLSocketFactory.getDefault();
        try (RunningPeer peer =
                RunningPeer.start(
                        directory.resolve("data"),
                        Map.of(
                                ConfigurationKey.HOST_NAME,
                                "h1",
                                ConfigurationKey.KEY_FILE,
                                key.toString(),
                                ConfigurationKey.GOSSIP_ADDRESS,
                                "127.0.0.1"))) {
            InetSocketAddress gossip = gossip(peer);
            assertThat(inspector.checkKey(gossip, Optional.of(key))).isEqualTo(KeyResult.SAME);
            assertThat(inspector.checkKey(gossip, Optional.of(other))).isEqualTo(KeyResult.OTHER);
            assertThat(inspector.checkKey(gossip, Optional.empty())).isEqualTo(KeyResult.OTHER);
        }
        assertThat(
                        inspector.checkKey(
                                new InetSocketAddress(LOOPBACK, TestPorts.reserve()),
                                Optional.of(key)))
                .isEqualTo(KeyResult.UNREACHABLE);
        try (ServerSocket server = new ServerSocket(0, 50, LOOPBACK)) {
            Thread.ofVirtual().name("stranger").start(() -> closeAll(server));
            InetSocketAddress otherProgram = new InetSocketAddress(LOOPBACK, server.getLocalPort());
            assertThat(inspector.checkKey(otherProgram, Optional.of(key)))
                    .isEqualTo(KeyResult.SILENT);
            assertThat(inspector.checkKey(otherProgram, Optional.empty()))
                    .isEqualTo(KeyResult.SILENT);
        }
    }

    @Test
    void addresses_areResolvedAndClassifiedAsLocalOrRemote() {
        assertThat(inspector.resolve("192.0.2.1"))
                .containsExactly(InetAddress.ofLiteral("192.0.2.1"));
        assertThat(inspector.resolve("localhost")).anyMatch(InetAddress::isLoopbackAddress);
        assertThat(inspector.isOwn(LOOPBACK)).isTrue();
        assertThat(inspector.isOwn(InetAddress.ofLiteral("192.0.2.1"))).isFalse();
    }

    /// Waits for the real port: the first one reported may be the configured 0.
    private InetSocketAddress gossip(RunningPeer peer) {
        InetSocketAddress[] found = new InetSocketAddress[1];
        await().alias("the gossip port is bound")
                .until(() -> {
                    if (inspector.atPort(peer.epmdPort()) instanceof PortOccupant.Peer told) {
                        String address = told.peers().getFirst().gossipAddress();
                        int port =
                                Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
                        found[0] = new InetSocketAddress(LOOPBACK, port);
                        return port > 0;
                    }
                    return false;
                });
        return found[0];
    }

    private static void closeAll(ServerSocket server) {
        try {
            while (true) {
                Socket client = server.accept();
                client.close();
            }
        } catch (IOException ended) {
            // the test is over
        }
    }
}
