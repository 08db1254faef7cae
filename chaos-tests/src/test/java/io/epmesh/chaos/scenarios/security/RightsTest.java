package io.epmesh.chaos.scenarios.security;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.chaos.hosts.Action;
import io.epmesh.chaos.hosts.EpmdClient;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.MeshSession;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.RawCable;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tries each "cannot" of the table "With more settings" in `docs/security.md`. h1 and h2 are peers
/// with an operator token, h3 is a peer that gets stolen, and h4 is an outsider with another key.
/// h2 and h4 have h1 in `register-allow`, so they treat it as a container.
final class RightsTest {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String TOKEN = "0123456789abcdefgh";
    private static final String TICKET = "0".repeat(32);
    private static final int EPMD_PORT = 4369;
    private static final int HTTP_PORT = 4371;
    private static final int RELAY_PORT = 4372;
    private static final int DNS_PORT = 4373;
    private static final int TLS_HANDSHAKE = 22;
    private static final byte[] GET = "GET /api/v1/peers HTTP/1.0\r\n\r\n".getBytes(US_ASCII);

    /// The attempts, keyed by their wording in the table. Each runs in the network of its host.
    private static final Map<String, Attempt> ATTEMPTS =
            Map.ofEntries(
                    on(
                            1,
                            "change the mesh without the token, even as root",
                            RightsTest::writeWithoutToken),
                    on(
                            2,
                            "use `EPMESH_VIA` if `remote-access = false`",
                            RightsTest::forwardWhileOff),
                    on(
                            1,
                            "talk through a cable to a service other than a node",
                            RightsTest::forwardToServices),
                    on(
                            1,
                            "register another process's TLS port and reach it through a cable",
                            RightsTest::forwardTls),
                    on(4, "look up nodes unless `epmd-allow` admits it", RightsTest::lookUp),
                    on(4, "read the mesh unless `mesh-read-allow` admits it", RightsTest::readMesh),
                    on(4, "register nodes unless `register-allow` admits it", RightsTest::register),
                    on(2, "change the mesh, even with the token", RightsTest::writeFromAfar),
                    on(2, "use `EPMESH_VIA`", RightsTest::forwardFromAfar),
                    on(2, "stop the peer", RightsTest::stopPeer),
                    on(
                            2,
                            "reach the peer's DNS server or, by default, its HTTP server",
                            RightsTest::reachLoopbackPorts),
                    on(
                            4,
                            "talk through the relay to a service other than a node",
                            RightsTest::relayToService),
                    on(
                            1,
                            "connect to nodes through a peer that has no relay",
                            RightsTest::connectWithoutRelay),
                    on(
                            1,
                            "talk through the peer to a service other than a node",
                            RightsTest::connectToService),
                    on(1, "change the mesh", RightsTest::writeFromContainer),
                    on(4, "join the mesh", RightsTest::joinMesh),
                    on(4, "list or open cables", RightsTest::askRelay),
                    on(
                            3,
                            "keep a cable between relays, or a session that is only for members",
                            RightsTest::stayConnected));

    @TempDir private static Path files;
    private static final List<AutoCloseable> open = new ArrayList<>();
    private static Hosts hosts;
    private static Peer first;
    private static String h1;
    private static String h2;

    private record Attempt(int host, Action check) {}

    private static Map.Entry<String, Attempt> on(int host, String what, Action check) {
        return entry(what, new Attempt(host, check));
    }

    @BeforeAll
    static void start() throws Exception {
        hosts = Hosts.start(4);
        h1 = hosts.host(1).address();
        h2 = hosts.host(2).address();
        List<Host> mesh = hosts.all().subList(0, 3);
        Path key = newKey("mesh.pem");
        Path token = Files.writeString(files.resolve("token"), TOKEN);
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
        Files.writeString(Files.copy(token, files.resolve("other-token")), TOKEN + "x");
        // Use a long `packet-timeout`, so that an idle timeout cannot be mistaken for a refusal.
        String common = "relay = all\npacket-timeout = 1h\noperator-file = " + token;
        first = Peer.withKey(hosts.host(1), key, mesh, common);
        Stream.of(
                        first,
                        Peer.withKey(
                                hosts.host(2),
                                key,
                                mesh,
                                common,
                                "epmd-allow = peers",
                                "register-allow = " + h1,
                                "remote-access = false"),
                        Peer.withKey(
                                hosts.host(3),
                                Files.copy(key, files.resolve("stolen.pem")),
                                mesh,
                                common),
                        Peer.withKey(
                                hosts.host(4), newKey("other.pem"), mesh, "register-allow = " + h1))
                .forEach(Peer::awaitHttp);
        for (Host host : mesh) {
            eventually()
                    .untilAsserted(
                            () -> assertThat(host.api("peers").findParents("state")).hasSize(3));
        }
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
        if (hosts != null) {
            hosts.keepLogs("RightsTest");
            hosts.close();
        }
    }

    /// The last column of the table, split at semicolons.
    static List<String> cannots() throws IOException {
        return Files.readAllLines(Peer.ROOT.resolve("docs/security.md")).stream()
                .dropWhile(line -> !line.equals("| who | cannot |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(line -> line.replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1").split("\\|", -1)[2])
                .flatMap(cell -> Stream.of(cell.split(";", -1)).map(String::strip))
                .filter(text -> !text.isEmpty())
                .toList();
    }

    @Test
    void securityPage_listsExactlyTheTestedRestrictions() throws IOException {
        assertThat(cannots()).containsExactlyInAnyOrderElementsOf(ATTEMPTS.keySet());
    }

    @ParameterizedTest
    @MethodSource("cannots")
    void cannot(String what) {
        Attempt attempt = Objects.requireNonNull(ATTEMPTS.get(what), what);
        hosts.host(attempt.host())
                .call(() -> {
                    attempt.check().run();
                    return what;
                });
    }

    @Test
    void doctor_notesRemoteAccess_onlyWhereItIsOn() {
        assertThat(hosts.host(1).epmesh("doctor").out()).contains("- remote-access: is on");
        assertThat(hosts.host(2).epmesh("doctor").out())
                .contains("epmd-allow")
                .doesNotContain("remote-access");
    }

    /// The client must get an error. If the relay rejected the name only after the session had
    /// ended, the client would wait forever.
    @Test
    void connect_withANameTooLongForACable_isAnswered() {
        String name = "€".repeat(250) + "@" + "€".repeat(250);
        hosts.host(1)
                .call(() -> {
                    registered("long", HTTP_PORT);
                    return assertThatThrownBy(() -> session(LOOPBACK, name, "").connect("long@h1"))
                            .hasMessageContaining("source: 1501 bytes (expected: 1..1500)");
                });
    }

    private static void writeWithoutToken() throws IOException {
        session(LOOPBACK, "", TOKEN).add("written@h1", LOOPBACK, 5000);
        assertWritesAreRefused(session(LOOPBACK, "", "another token"), "operator's token");
        for (String command : List.of("leave", "forget h2")) {
            String withAnother = command + " --operator-file " + files.resolve("other-token");
            assertThat(hosts.host(1).epmesh(withAnother.split(" ", -1)).err())
                    .contains("operator's token");
        }
        String delete =
                "DELETE /api/v1/mappings/written@h1 HTTP/1.0\r\nHost: 127.0.0.1:4371\r\nX-Epmesh: 1\r\n\r\n";
        Socket http = keep(RawCable.dial(LOOPBACK, HTTP_PORT));
        http.getOutputStream().write(delete.getBytes(US_ASCII));
        assertThat(new String(http.getInputStream().readAllBytes(), US_ASCII))
                .containsPattern("^HTTP/1.. 40[13] ")
                .contains("token");
    }

    private static void writeFromAfar() throws IOException {
        assertWritesAreRefused(session(h1, "", TOKEN), "from another host");
    }

    private static void assertWritesAreRefused(MeshSession session, String why) {
        assertThatThrownBy(() -> session.add("x@h1", LOOPBACK, 5000)).hasMessageContaining(why);
        assertThatThrownBy(() -> session.remove("x@h1")).hasMessageContaining(why);
        assertThatThrownBy(() -> session.cut("*", "*", "stall", 1_000)).hasMessageContaining(why);
        assertThatThrownBy(() -> session.slow("*", "*", 1, 0, 1_000)).hasMessageContaining(why);
        assertThatThrownBy(() -> session.slow("*", "*", 0, 100, 1_000)).hasMessageContaining(why);
        assertThatThrownBy(() -> session.fix("*", "*")).hasMessageContaining(why);
    }

    private static void forwardWhileOff() throws IOException {
        session(LOOPBACK, "", "").registerWithStreams("me@h2", 5008, TICKET); // nothing listens
        assertThatThrownBy(() -> session(LOOPBACK, "me@h2", "").connectStream("x@h1", TICKET))
                .hasMessageContaining("remote-access = false");
        assertThatThrownBy(() -> forward(LOOPBACK, "x@h1"))
                .hasMessageContaining("remote-access = false");
    }

    private static void forwardFromAfar() {
        assertThatThrownBy(() -> forward(h1, "x@h1")).hasMessageContaining("only from loopback");
    }

    private static void connectWithoutRelay() {
        assertThatThrownBy(() -> forward(hosts.host(4).address(), "x@h4"))
                .hasMessageContaining("relay = module");
    }

    private static void connectToService() throws Exception {
        ServerSocket node = hosts.host(2).call(() -> keep(new ServerSocket(5007)));
        hosts.host(2).call(() -> keep(new ServerSocket(5009)));
        hosts.host(2).call(() -> List.of(registered("app", 5007), registered("web", 5009)));
        hosts.host(2).call(() -> registered("onloopback", HTTP_PORT));
        assertThatThrownBy(() -> forward(h2, "onloopback@h2"))
                .hasMessageContaining("cannot connect");
        keep(RawCable.join(forward(h2, "app@h2"), node));
        assertIsReset(forward(h2, "web@h2"), GET);
    }

    private static void writeFromContainer() throws IOException {
        assertWritesAreRefused(session(h2, "", TOKEN), "from another host");
    }

    private static void forwardToServices() throws IOException {
        registered("http", HTTP_PORT);
        assertThat(firstByte(keep(RawCable.dial(LOOPBACK, HTTP_PORT)), GET)).isEqualTo('H');
        assertIsReset(forward(LOOPBACK, "http@h1"), GET);
        session(LOOPBACK, "", "").registerWithStreams("streams@h1", EPMD_PORT, TICKET);
        assertIsReset(session(LOOPBACK, "", "").connectStream("streams@h1", TICKET), GET);

        ServerSocket service = keep(new ServerSocket(5003));
        session(LOOPBACK, "", TOKEN).add("banner@h1", LOOPBACK, 5003);
        Socket client = forward(LOOPBACK, "banner@h1");
        keep(service.accept()).getOutputStream().write("220 private\r\n".getBytes(US_ASCII));
        assertThatThrownBy(() -> client.getInputStream().read())
                .isInstanceOf(SocketException.class);
        assertThat(first.log()).contains("relay: refused a cable", "remote-access: connecting");
    }

    /// The peer's relay port serves as another process's TLS port. Listening on the same port
    /// number at another address must not make the registering process count as its owner.
    private static void forwardTls() throws Exception {
        keep(new ServerSocket(RELAY_PORT, 1, InetAddress.ofLiteral("127.0.0.2")));
        registered("tls", RELAY_PORT);
        assertIsReset(forward(LOOPBACK, "tls@h1"), clientHello());

        session(LOOPBACK, "", TOKEN).add("mapped@h1", h1, RELAY_PORT);
        assertThat(firstByte(forward(LOOPBACK, "mapped@h1"), clientHello()))
                .isEqualTo(TLS_HANDSHAKE);
    }

    private static void lookUp() throws IOException {
        assertThat(EpmdClient.lookup(h1, "nobody").port()).isZero();
        assertThatThrownBy(() -> EpmdClient.lookup(h2, "nobody"))
                .isInstanceOfAny(EOFException.class, SocketException.class);
    }

    private static void readMesh() throws IOException {
        assertThatThrownBy(() -> session(h1, "", "")).hasMessageContaining("mesh-read-allow");
        onH1(() -> registered("known", 5004));
        assertThat(EpmdClient.lookup(h1, "known").port()).isPositive();
        assertThat(EpmdClient.lookup(h1, "known@h1").port()).isZero();
    }

    private static void register() throws IOException {
        byte[] alive = {0, 14, 'x', 19, 0, 77, 0, 0, 6, 0, 5, 0, 1, 'r', 0, 0};
        assertThat(firstByte(keep(RawCable.dial(LOOPBACK, EPMD_PORT)), alive)).isEqualTo('v');
        assertThat(firstByte(keep(RawCable.dial(h1, EPMD_PORT)), alive)).isEqualTo(-1);
        assertThat(EpmdClient.lookup(h1, "r").port()).isZero();
    }

    /// Sends KILL_REQ to h3. That peer has no nodes, so the remote source is its only reason to
    /// refuse.
    private static void stopPeer() throws IOException {
        String h3 = hosts.host(3).address();
        assertThat(firstByte(keep(RawCable.dial(h3, EPMD_PORT)), new byte[] {0, 1, 'k'}))
                .isEqualTo(-1);
        assertThat(EpmdClient.lookup(h3, "nobody").port()).isZero();
    }

    private static void reachLoopbackPorts() throws IOException {
        for (int port : List.of(HTTP_PORT, DNS_PORT)) {
            RawCable.dial(LOOPBACK, port).close();
            assertThatThrownBy(() -> RawCable.dial(h1, port)).isInstanceOf(ConnectException.class);
        }
    }

    private static void relayToService() throws Exception {
        ServerSocket service = onH1(() -> keep(new ServerSocket(5005)));
        onH1(() -> registered("service", 5005));
        int port = EpmdClient.lookup(h1, "service").port();
        assertThat(port).isNotEqualTo(5005);
        keep(RawCable.join(RawCable.dial(h1, port), service));
        assertIsReset(keep(RawCable.dial(h1, port)), GET);

        onH1(() -> registered("server", RELAY_PORT));
        assertIsReset(
                keep(RawCable.dial(h1, EpmdClient.lookup(h1, "server").port())), clientHello());
    }

    private static void joinMesh() {
        eventually()
                .untilAsserted(() ->
                        assertThat(hosts.host(4).directory().resolve("log"))
                                .content()
                                .containsPattern("(?i)warn.*key"));
        assertThat(hosts.host(4).api("peers").findParents("state")).hasSize(1);
        assertThat(hosts.host(1).epmesh("peers").orFail().out()).doesNotContain("h4");
    }

    /// Sends relay requests without TLS. A real response would start with a byte from 0 to 4. Only
    /// EOF (-1) or a TLS alert (21) is acceptable.
    private static void askRelay() throws Exception {
        byte[] list = {0x65, 0x72, 1, 2, 0, 0, 0};
        byte[] join = {0x65, 0x72, 1, 1, 0, 1, 'a', 0, 1, 'b'};
        for (byte[] request : List.of(list, join)) {
            assertThat(firstByte(keep(RawCable.dial(h1, RELAY_PORT)), request)).isIn(-1, 21);
        }
    }

    /// Asserts that h3 loses its cable and sessions after a key change and `forget`. Both access
    /// settings are covered: h1 restricts readers with the default `mesh-read-allow`, and h2 with
    /// `epmd-allow`. A mapping that followed h3 does not keep it admitted.
    private static void stayConnected() throws Exception {
        List<MeshSession> watchers = List.of(session(h1, "", ""), session(h2, "", ""));
        for (MeshSession watcher : watchers) {
            watcher.watch(null);
        }
        hosts.host(1)
                .epmesh("add-node", "db@h3", "9100", "--operator-file", files + "/token")
                .orFail();
        ServerSocket node = onH1(() -> keep(new ServerSocket(5006)));
        onH1(() -> registered("node", 5006));
        eventually()
                .untilAsserted(() ->
                        assertThat(EpmdClient.lookup(LOOPBACK, "node@h1").port()).isPositive());
        RawCable cable = keep(RawCable.join(forward(LOOPBACK, "node@h1"), node));

        Files.move(newKey("new.pem"), files.resolve("mesh.pem"), StandardCopyOption.ATOMIC_MOVE);
        eventually()
                .untilAsserted(() ->
                        hosts.host(1)
                                .epmesh("forget", "h3", "--operator-file", files + "/token")
                                .orFail());

        assertThatThrownBy(() -> cable.target().getInputStream().read())
                .isInstanceOf(SocketException.class);
        for (MeshSession watcher : watchers) {
            watcher.awaitEnd();
        }
        assertThatThrownBy(() -> session(h1, "", "")).hasMessageContaining("mesh-read-allow");
    }

    private static Path newKey(String name) {
        hosts.host(1).epmesh("keys", "new", files + "/" + name).orFail();
        return files.resolve(name);
    }

    private static <T> T onH1(Callable<T> inside) {
        return hosts.host(1).call(inside);
    }

    private static Socket registered(String name, int port) throws IOException {
        return keep(EpmdClient.register(name, port).socket());
    }

    private static MeshSession session(String address, String node, String token)
            throws IOException {
        return keep(MeshSession.open(address, node, token));
    }

    private static Socket forward(String address, String node) throws IOException {
        return session(address, "me@laptop", "").connect(node);
    }

    private static void assertIsReset(Socket socket, byte[] request) {
        assertThatThrownBy(() -> firstByte(socket, request)).isInstanceOf(SocketException.class);
    }

    private static int firstByte(Socket socket, byte[] request) throws IOException {
        socket.getOutputStream().write(request);
        return socket.getInputStream().read();
    }

    private static byte[] clientHello() throws Exception {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        ByteBuffer out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
        engine.wrap(ByteBuffer.allocate(0), out);
        return Arrays.copyOf(out.array(), out.position());
    }

    private static <T extends AutoCloseable> T keep(T resource) {
        open.add(resource);
        return resource;
    }
}
