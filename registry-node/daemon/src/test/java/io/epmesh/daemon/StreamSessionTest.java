package io.epmesh.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.CableRequests;
import io.epmesh.addon.relay.api.CableCalls;
import io.epmesh.addon.relay.api.CableCalls.Mode;
import io.epmesh.addon.relay.api.Endpoint;
import io.epmesh.addon.relay.api.RuleCalls;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.session.CallTableTest;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.NodeCalls;
import io.epmesh.api.session.Request;
import io.epmesh.core.local.Nodes;
import io.epmesh.core.session.RegisteringClient;
import io.epmesh.names.NodeEntry;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests which clients may open a stream (a resumable connection) through a running peer with
/// `remote-access = false`, and the encoding of the frames involved.
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class StreamSessionTest {
    private static final String TICKET = "0123456789abcdef".repeat(2);

    private static RunningPeer peer;
    private final List<AutoCloseable> open = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        peer =
                RunningPeer.start(
                        data,
                        Map.of(
                                ConfigurationKey.RELAY,
                                "module",
                                ConfigurationKey.REMOTE_ACCESS,
                                "false"));
    }

    @AfterAll
    static void stop() {
        peer.close();
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
    }

    @Test
    void frames_haveTheGoldenBytes() throws IOException {
        Request register = register("a@h1", 40_001, 40_002, TICKET);
        Request connect =
                Request.of(
                        CableCalls.CONNECT,
                        new CableCalls.Connect("b@h2", Mode.RESUME_STREAM, Optional.of(TICKET)));
        Optional<Endpoint> route = Optional.of(new Endpoint("::1", 40_001, true));
        assertGolden("request-register-stream", register.encode(0x01020304));
        assertGolden("request-connect-stream", connect.encode(0x01020304));
        assertGolden("answer-route-stream", CableCalls.ROUTE.encodeAnswer(0xfffffffeL, route));
        assertGolden(
                "answer-connect-stream",
                CableCalls.CONNECT.encodeAnswer(
                        0xfffffffeL, Optional.of(CableCalls.Connected.STREAM)));
    }

    @Test
    void connect_withItsOwnTicket_getsAStreamThatIsListed() throws Exception {
        RegisteringClient node = node("a@here", "epmesh-stream!\1");
        node("b@here", "epmesh-stream!\1");

        assertThat(offersStream(node, "b@here")).isTrue();
        assertThat(offersStream(session(""), "b@here")).as("without a ticket").isFalse();
        assertThat(connect("a@here", "b@here", Mode.OPEN_STREAM, TICKET))
                .isEqualTo(Optional.of(CableCalls.Connected.STREAM));
        assertThat(peer.get("/api/v1/cables"))
                .contains("\"resumable\":true")
                .doesNotContain(TICKET);
    }

    @Test
    void connect_fromAForwardedPort_isRefusedWhateverItClaims() throws Exception {
        node("c@here", "epmesh-stream!\1");
        node("stranger@here", "HTTP/1.0 400 Bad Request");

        for (Mode mode : List.of(Mode.OPEN_STREAM, Mode.RESUME_STREAM)) {
            assertFails(connect("c@here", "c@here", mode, "0".repeat(32)), ErrorCode.NOT_ALLOWED);
            assertFails(connect("stranger@here", "c@here", mode, TICKET), ErrorCode.NOT_ALLOWED);
            assertFails(connect("nobody@here", "c@here", mode, TICKET), ErrorCode.NOT_ALLOWED);
        }
    }

    @Test
    void register_withAnotherProtocolAsItsTicket_isRefused() throws Exception {
        Request request = register("d@here", 0, 40_002, "\r\nPING\r\n" + "0".repeat(24));

        assertFails(session("").ask(request), ErrorCode.BAD_ARGUMENT);
    }

    @Test
    void waitingStream_followsTheRules() throws Exception {
        node("e@here", "epmesh-stream!\1");
        node("f@here", "epmesh-stream!\1");
        assertThat(connect("f@here", "e@here", Mode.ASK_RULES, ""))
                .isEqualTo(Optional.of(CableCalls.Connected.LATER));

        cut(RuleCalls.Treatment.STALL);
        assertThat(connect("e@here", "f@here", Mode.RESUME_STREAM, TICKET))
                .isEqualTo(Optional.of(CableCalls.Connected.LATER));

        cut(RuleCalls.Treatment.RESET);
        assertThat(connect("e@here", "f@here", Mode.RESUME_STREAM, TICKET))
                .isEqualTo(Optional.of(CableCalls.Connected.ENDED));
        assertThat(connect("f@here", "e@here", Mode.ASK_RULES, ""))
                .isEqualTo(Optional.of(CableCalls.Connected.ENDED));
    }

    private void cut(RuleCalls.Treatment treatment) throws IOException {
        RuleCalls.Groups sides = new RuleCalls.Groups(List.of("f*@here"), List.of("e*@here"));
        boolean isOneWay = treatment == RuleCalls.Treatment.STALL;
        RegisteringClient operator = session("");
        operator.authorize(peer.token());
        assertThat(
                        operator.ask(
                                Request.of(
                                        RuleCalls.CUT,
                                        new RuleCalls.Cut(
                                                sides, isOneWay, treatment, Optional.empty()))))
                .isInstanceOf(RuleCalls.Changed.class);
    }

    private static boolean offersStream(RegisteringClient session, String node) throws IOException {
        return CableRequests.route(session, node).takesStreams();
    }

    private Object connect(String source, String target, Mode mode, String ticket)
            throws IOException {
        return session(source)
                .ask(
                        Request.of(
                                CableCalls.CONNECT,
                                new CableCalls.Connect(target, mode, Optional.of(ticket))));
    }

    /// Registers a node whose stream port gives the same answer to every call.
    private RegisteringClient node(String name, String answer) throws IOException {
        ServerSocket port = new ServerSocket(0, 8, Nodes.LOOPBACK);
        open.add(port);
        Thread.startVirtualThread(() -> {
            while (!port.isClosed()) {
                try (Socket call = port.accept()) {
                    call.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
                    call.getInputStream().transferTo(OutputStream.nullOutputStream());
                } catch (IOException _) {
                    // the relay has reset the call, or the test is over
                }
            }
        });
        RegisteringClient session = session("");
        assertThat(session.ask(register(name, port.getLocalPort(), port.getLocalPort(), TICKET)))
                .isInstanceOf(NodeCalls.Registered.class);
        return session;
    }

    private RegisteringClient session(String node) throws IOException {
        RegisteringClient session = new RegisteringClient(peer.epmdPort(), node);
        open.add(session);
        return session;
    }

    private static Request register(String node, int port, int streamPort, String ticket) {
        return Request.of(
                NodeCalls.REGISTER,
                new NodeCalls.Register(
                        node,
                        port,
                        'M',
                        new NodeEntry.Protocol(6, 5, 0),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(new NodeCalls.Streams(streamPort, ticket))));
    }

    private static void assertFails(Object answer, ErrorCode code) {
        assertThat(answer)
                .isInstanceOfSatisfying(
                        Failure.class, it -> assertThat(it.code()).isEqualTo(code.number()));
    }

    private static void assertGolden(String name, Frame frame) throws IOException {
        byte[] bytes = frame.encode();
        assertThat(bytes).isEqualTo(CallTableTest.golden(name, bytes));
    }
}
