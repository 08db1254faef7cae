package io.epmesh.core.session;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.base.Waits.HANG_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.epmesh.api.Samples;
import io.epmesh.api.config.Setting;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.api.session.Nothing;
import io.epmesh.api.session.PeerCalls;
import io.epmesh.api.session.Request;
import io.epmesh.api.session.SentMapping;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.TestPorts;
import io.epmesh.core.mesh.FakeMesh;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.MappingValue;
import io.epmesh.names.Scope;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MeshClientTest {
    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Setting SETTING = new Setting("http", "off", "default");

    private final FakeMesh mesh = new FakeMesh();

    /// The client's clock. Unless a test advances it, each read gets the full timeout.
    private final AtomicLong nanos = new AtomicLong();

    @Test
    void session_overRealSockets_carriesEveryRequest() throws Exception {
        mesh.names = FakeMesh.many(1_234);
        try (SessionServer server = new SessionServer(mesh, List.of(SETTING));
                MeshClient client = connect(server.port())) {
            assertThat(client.welcome().peer()).isEqualTo(Samples.ID_1);
            assertThat(client.names(Scope.MESH, Optional.empty())).isEqualTo(mesh.names);
            assertThat(client.names(Scope.LOCAL, Optional.of("n0000?"))).hasSize(10);
            assertThat(client.lookup("n00007")).contains(mesh.names.get(7));
            assertThat(client.peers()).containsExactly(Samples.SELF, Samples.SILENT);
            assertThat(client.mappings()).containsExactly(Samples.MAPPING);
            assertThat(client.status()).isEqualTo(Samples.DIVERGED);
            assertThat(client.settings()).containsExactly(SETTING);
            client.authorize(Optional.empty());
            var mapping =
                    new SentMapping(
                            "b@h2", new MappingValue(Optional.of("db"), 8002, false, false));
            assertThat(client.write(MappingCalls.ADD, mapping)).isEqualTo(new WriteOutcome.Done());
            assertThat(client.removeMapping("b@h2")).isEqualTo(new WriteOutcome.Done());
            assertThat(client.write(PeerCalls.FORGET, "h3")).isEqualTo(new WriteOutcome.Done());
            assertThat(client.leave()).isEqualTo(new WriteOutcome.Done());
            assertThat(mesh.writes)
                    .containsExactly("add b@h2 db 8002", "remove b@h2", "forget h3", "leave");
        }
    }

    @Test
    void ping_overRealSockets_isAnswered() throws Exception {
        try (SessionServer server = new SessionServer(mesh, List.of(SETTING));
                RegisteringClient client = new RegisteringClient(server.port())) {
            assertThat(client.ask(Request.of(PeerCalls.PING))).isEqualTo(Nothing.NOTHING);
        }
    }

    @Test
    void errors_ofThePeer_keepTheirMeaning() throws Exception {
        try (SessionServer server = new SessionServer(mesh, List.of(SETTING));
                MeshClient client = connect(server.port())) {
            assertThatExceptionOfType(MeshClientException.Refused.class)
                    .isThrownBy(() -> client.names(Scope.MESH, Optional.of("")))
                    .withMessageContaining("expected: 1..1024");
            client.authorize(Optional.empty());
            mesh.result = CompletableFuture.completedFuture(new WriteOutcome.Refused("no"));
            assertThat(client.leave()).isEqualTo(new WriteOutcome.Refused("no"));
            mesh.result = CompletableFuture.completedFuture(new WriteOutcome.Unknown("maybe"));
            assertThat(client.leave()).isEqualTo(new WriteOutcome.Unknown("maybe"));
        }
    }

    @Test
    void write_withoutAnswer_mayHaveHappened() throws Exception {
        mesh.result = new CompletableFuture<>();
        try (SessionServer server = new SessionServer(mesh, List.of(SETTING));
                MeshClient client = connect(server.port())) {
            client.authorize(Optional.empty());
            nanos.addAndGet(HANG.minus(SHORT).toNanos());
            assertThat(client.removeMapping("b@h2"))
                    .isEqualTo(
                            new WriteOutcome.Unknown(
                                    "no answer from 127.0.0.1:%d: timed out"
                                            .formatted(server.port())));
        }
    }

    @Test
    void requests_onASlowLink_doNotUseUpTheTimeout() throws Exception {
        try (SessionServer server = new SessionServer(mesh, List.of(SETTING));
                ServerSocket link = listen();
                AutoCloseable _ = serve(link, it -> forward(it, server.port(), HANG.dividedBy(4)));
                MeshClient client = connect(link.getLocalPort())) {
            for (int i = 0; i < 10; i++) {
                assertThat(client.settings()).containsExactly(SETTING);
            }
        }
    }

    @Test
    void request_peerAnnouncesADelay_movesTheDeadline() throws Exception {
        Frame welcome = MeshCodec.encodeWelcome(Welcome.of(Samples.ID_1, "epmesh", "1"));
        try (ServerSocket socket = listen();
                AutoCloseable _ =
                        serve(
                                socket,
                                peer -> {
                                    OutputStream out = peer.getOutputStream();
                                    out.write(welcome.encode());
                                    out.write(
                                            MeshCodec.encodeDelay(1, HANG.multipliedBy(3))
                                                    .encode());
                                    out.write(
                                            PeerCalls.PING
                                                    .encodeAnswer(1, Nothing.NOTHING)
                                                    .encode());
                                    out.write(
                                            PeerCalls.PING
                                                    .encodeAnswer(2, Nothing.NOTHING)
                                                    .encode());
                                    peer.getInputStream().readAllBytes();
                                });
                MeshClient client = connect(socket.getLocalPort())) {
            client.ask(PeerCalls.PING, Nothing.NOTHING);
            nanos.addAndGet(HANG.multipliedBy(2).toNanos());

            assertThat(client.ask(PeerCalls.PING, Nothing.NOTHING)).isEqualTo(Nothing.NOTHING);
        }
    }

    @Test
    void connect_closedPort_namesTheAddress() throws Exception {
        int port = TestPorts.reserve();
        assertThatExceptionOfType(MeshClientException.Unreachable.class)
                .isThrownBy(() -> connect(port))
                .withMessageStartingWith("no peer answers at 127.0.0.1:" + port + ": ");
    }

    @Test
    void connect_closedAtTheOpcode_isNotEpmesh() throws Exception {
        try (ServerSocket socket = listen();
                AutoCloseable _ = serve(socket, peer -> peer.getInputStream().readNBytes(15))) {
            assertThatExceptionOfType(MeshClientException.NotEpmesh.class)
                    .isThrownBy(() -> connect(socket.getLocalPort()))
                    .withMessageContaining("it may be Erlang's epmd (connection closed)");
        }
    }

    @Test
    void connect_otherBytes_isNotEpmesh() throws Exception {
        try (ServerSocket socket = listen();
                AutoCloseable _ =
                        serve(
                                socket,
                                peer -> {
                                    peer.getInputStream().readNBytes(15);
                                    peer.getOutputStream()
                                            .write(
                                                    "HTTP/1.1 400 "
                                                            .getBytes(StandardCharsets.US_ASCII));
                                    peer.getInputStream().read();
                                })) {
            assertThatExceptionOfType(MeshClientException.NotEpmesh.class)
                    .isThrownBy(() -> connect(socket.getLocalPort()))
                    .withMessageContaining("length: 1213486160 (expected: 5..1048576)");
        }
    }

    @Test
    void connect_silence_endsAtTheDeadline() throws Exception {
        try (ServerSocket socket = listen()) {
            assertThatExceptionOfType(MeshClientException.Unreachable.class)
                    .isThrownBy(() -> connect(socket.getLocalPort(), SHORT))
                    .withMessageContaining("but no peer answered");
        }
    }

    private MeshClient connect(int port) throws MeshClientException {
        return connect(port, HANG);
    }

    private MeshClient connect(int port, Duration timeout) throws MeshClientException {
        return MeshClient.connect(LOOPBACK, port, timeout, nanos::get);
    }

    /// Forwards a session, and advances the client's clock by a round trip for each request.
    private void forward(Socket client, int port, Duration roundTrip) throws IOException {
        try (Socket peer = new Socket(InetAddress.ofLiteral(LOOPBACK), port)) {
            Thread.ofVirtual()
                    .start(() -> {
                        try {
                            peer.getInputStream().transferTo(client.getOutputStream());
                        } catch (IOException _) {
                            // The session has ended.
                        }
                    });
            byte[] request = new byte[1_024];
            for (int length; (length = client.getInputStream().read(request)) > 0; ) {
                nanos.addAndGet(roundTrip.toNanos());
                peer.getOutputStream().write(request, 0, length);
            }
        }
    }

    private static ServerSocket listen() throws IOException {
        return new ServerSocket(0, 5, InetAddress.ofLiteral(LOOPBACK));
    }

    private interface Conversation {
        void hold(Socket peer) throws IOException;
    }

    private static AutoCloseable serve(ServerSocket socket, Conversation conversation) {
        Thread thread =
                Thread.ofPlatform()
                        .name("not-epmesh")
                        .start(() -> {
                            try (Socket peer = socket.accept()) {
                                conversation.hold(peer);
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        });
        return () -> thread.join(HANG_MILLIS);
    }
}
