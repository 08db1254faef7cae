package io.epmesh.daemon;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static io.epmesh.daemon.SessionWrites.addMapping;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.core.local.Nodes;
import io.epmesh.core.session.RegisteringClient;
import io.epmesh.epmd.client.AliveConnection;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import io.epmesh.names.watch.NameUpdate;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a whole peer in this process.
class DaemonTest {
    private final BlockingQueue<String> log = new LinkedBlockingQueue<>();
    private final Logger logger = Logger.getLogger("io.epmesh");
    private final Handler handler = new LogLines();

    /// Marks the threads of the peer that [#run] starts, so that log lines from other peers are not
    /// recorded.
    private final ThreadLocal<Boolean> isRecorded = new InheritableThreadLocal<>();

    private Optional<RunningPeer> peer = Optional.empty();
    private int epmdPort;

    @TempDir private Path temp;

    @BeforeEach
    void listenToTheLog() {
        logger.setUseParentHandlers(false);
        logger.addHandler(handler);
    }

    @AfterEach
    void end() {
        peer.filter(it -> !it.hasEnded()).ifPresent(RunningPeer::close);
        logger.removeHandler(handler);
        logger.setUseParentHandlers(true);
    }

    @Test
    void start_answersOnEveryPort_untilItLeaves() throws Exception {
        start(Map.of());
        assertThat(epmd().names()).isEqualTo(new EpmdResult.Listed(epmdPort, List.of()));
        EpmdResult.OfAlive alive = epmd().alive(new NodeName("a"), PortInfo.ofErlangNode(9001));
        try (AliveConnection _ = ((EpmdResult.Registered) alive).connection();
                MeshClient session = MeshClient.connect("127.0.0.1", epmdPort, HANG)) {
            // Lookups find the node at once, but listings only after it is published.
            await("a is listed").until(() -> !namesHere(session).isEmpty());
            assertThat(lookup("a")).hasValue(9001);
            assertThat(lookup("a@here")).hasValue(9001);
            assertThat(namesHere(session)).extracting(NodeEntry::port).containsExactly(9001);
            session.authorize(Optional.empty());
            assertThat(addMapping(session, "d@elsewhere", Optional.of("10.0.0.9"), 8001))
                    .isEqualTo(new WriteOutcome.Done());
            assertThat(lookup("d@elsewhere")).hasValue(8001);
            assertThat(session.status().converged()).isTrue();
            // The ports that were bound; the configuration asked for any free ones.
            await("the gossip port is published")
                    .until(() -> !session.peers().getFirst().gossipAddress().endsWith(":0"));
            assertThat(session.peers().getFirst().epmdPort()).isEqualTo(epmdPort);
            assertThat(get("/readyz")).isEqualTo(200);
            assertThat(get("/api/v1/nodes/a@here")).isEqualTo(200);
            assertThat(get("/api/v1/nodes/nobody@here")).isEqualTo(404);
            assertThat(epmd().kill()).isEqualTo(new EpmdResult.LivingNodes());

            assertThat(session.leave()).isEqualTo(new WriteOutcome.Done());
        }
        peer.orElseThrow().awaitEnd();
        await("the port is closed").until(() -> epmd().names() instanceof EpmdResult.Unavailable);
    }

    @Test
    void node_thatEnds_isGoneFromTheMesh() throws Exception {
        start(Map.of());
        EpmdResult.OfAlive alive = epmd().alive(new NodeName("a"), PortInfo.ofErlangNode(9001));
        try (MeshClient session = MeshClient.connect("127.0.0.1", epmdPort, HANG)) {
            try (AliveConnection _ = ((EpmdResult.Registered) alive).connection()) {
                await("a is listed").until(() -> !namesHere(session).isEmpty());
            }
            await("a is withdrawn").until(() -> namesHere(session).isEmpty());
        }
    }

    @Test
    void registrationOverTheSession_hasItsFullNameAtOnce_andEndsWithIt() throws Exception {
        start(Map.of());
        try (RegisteringClient watching = new RegisteringClient(epmdPort)) {
            assertThat(watching.watch().kind()).isEqualTo(NameUpdate.Kind.SNAPSHOT);
            RegisteringClient node = new RegisteringClient(epmdPort);
            assertThat(node.register("a@there.test", 9001, Optional.of(77L), Optional.empty()))
                    .extracting(RegisteringClient.Outcome::creation)
                    .isEqualTo(Optional.of(77L));

            NodeEntry up = watching.nextUpdate().nodes().getFirst();
            assertThat(up.node()).hasToString("a@there.test");
            assertThat(up.hostIs()).isEqualTo(NodeEntry.HostIs.VERIFIED);
            assertThat(up.creation()).hasValue(77);
            assertThat(lookup("a")).hasValue(9001);
            assertThat(epmd().alive(new NodeName("a"), PortInfo.ofErlangNode(9002)))
                    .isInstanceOf(EpmdResult.Refused.class);

            node.close();
            assertThat(watching.nextUpdate().gone()).hasToString("[a@there.test]");
        }
    }

    @Test
    void registrationOverTheSession_takesItsNameBackByTheSecret() throws Exception {
        start(Map.of());
        try (RegisteringClient before = new RegisteringClient(epmdPort);
                RegisteringClient otherClient = new RegisteringClient(epmdPort);
                RegisteringClient again = new RegisteringClient(epmdPort)) {
            RegisteringClient.Outcome first =
                    before.register("a@here", 9001, Optional.empty(), Optional.empty());
            assertThat(otherClient.register("a@here", 9002, Optional.empty(), Optional.empty()))
                    .extracting(RegisteringClient.Outcome::creation)
                    .isEqualTo(Optional.empty());
            assertThat(
                            again.register(
                                    "a@here", 9001, first.creation(), Optional.of(first.resume())))
                    .extracting(RegisteringClient.Outcome::creation)
                    .isEqualTo(first.creation());
            assertThat(lookup("a")).hasValue(9001);
        }
        await("a is gone").until(() -> lookup("a").isEmpty());
    }

    @Test
    void mapping_outlivesARestart() throws Exception {
        start(Map.of());
        try (MeshClient session = MeshClient.connect("127.0.0.1", epmdPort, HANG)) {
            session.authorize(Optional.empty());
            addMapping(session, "d@elsewhere", Optional.of("10.0.0.9"), 8001);
        }
        end();

        listenToTheLog();
        start(Map.of());
        assertThat(lookup("d@elsewhere")).hasValue(8001);
    }

    @Test
    void start_epmdPortInUse_logsErrorAndExitsWith1() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, Nodes.LOOPBACK)) {
            assertThat(run(Map.of(ConfigurationKey.EPMD_PORT, "" + taken.getLocalPort())))
                    .isEqualTo(1);
            assertThat(log)
                    .singleElement()
                    .asString()
                    .matches(
                            "epmd-port: %d is in use by java \\(pid %d\\)\\. .*"
                                    .formatted(
                                            taken.getLocalPort(), ProcessHandle.current().pid()));
        }
        start(Map.of()); // the data directory is free again
    }

    @Test
    void start_httpPortInUse_logsErrorAndExitsWith1() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, Nodes.LOOPBACK)) {
            String http = "127.0.0.1:" + taken.getLocalPort();
            assertThat(run(Map.of(ConfigurationKey.HTTP, http))).isEqualTo(1);
            assertThat(log).singleElement().asString().startsWith("http: cannot listen on " + http);
        }
        start(Map.of());
    }

    @Test
    void start_dataDirInUse_logsErrorAndExitsWith1() throws Exception {
        start(Map.of());

        assertThat(run(Map.of())).isEqualTo(1);
        assertThat(log)
                .singleElement()
                .asString()
                .isEqualTo(
                        "data-dir: %s is in use by another peer. Each peer on a host needs its own"
                                + " data-dir, epmd-port, gossip-port and http",
                        temp);
        assertThat(epmd().names()).isInstanceOf(EpmdResult.Listed.class);
    }

    @Test
    void start_fails_leavesTheSavedChoicesAsTheyWere() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, Nodes.LOOPBACK)) {
            var failing = Map.of(ConfigurationKey.HTTP, "127.0.0.1:" + taken.getLocalPort());
            assertThat(run(failing)).isEqualTo(1);
            assertThat(temp).isDirectoryNotContaining("glob:**/{identity,mesh,epmd-port}");

            RunningPeer.start(temp, Map.of()).close();
            String port = Files.readString(temp.resolve("epmd-port"));
            Files.writeString(temp.resolve("epmd-address"), "127.0.0.1\n");
            assertThat(run(failing)).isEqualTo(1);
            assertThat(temp.resolve("identity")).exists();
            assertThat(temp.resolve("epmd-port")).hasContent(port);
            assertThat(temp.resolve("epmd-address")).hasContent("127.0.0.1");
        }
    }

    @Test
    void start_worldReadableOperatorFile_logsErrorAndExitsWith1() throws Exception {
        Path file = Files.writeString(temp.resolve("operator"), "0123456789abcdef");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(run(Map.of(ConfigurationKey.OPERATOR_FILE, file.toString()))).isEqualTo(1);
        assertThat(log)
                .singleElement()
                .asString()
                .matches("operator-file: .*other users can read.*chmod.*")
                .doesNotContain("0123456789abcdef");
        start(Map.of());
    }

    @Test
    void write_withOperatorFile_needsToken() throws Exception {
        Path file = Files.writeString(temp.resolve("operator"), "0123456789abcdef");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        start(Map.of(ConfigurationKey.OPERATOR_FILE, file.toString()));

        try (MeshClient anybody = MeshClient.connect("127.0.0.1", epmdPort, HANG);
                MeshClient operator = MeshClient.connect("127.0.0.1", epmdPort, HANG)) {
            operator.authorize(Optional.empty());
            assertThat(addMapping(anybody, "d@elsewhere", Optional.of("10.0.0.9"), 8001))
                    .isInstanceOf(WriteOutcome.Refused.class);
            assertThat(anybody.mappings()).isEmpty();
            assertThat(addMapping(operator, "d@elsewhere", Optional.of("10.0.0.9"), 8001))
                    .isEqualTo(new WriteOutcome.Done());
            assertThat(anybody.mappings()).hasSize(1);
        }
    }

    @Test
    void start_withoutDirectory_servesEpmdAndRefusesMappings() throws Exception {
        start(
                Map.of(
                        ConfigurationKey.DATA_DIR,
                        Files.writeString(temp.resolve("file"), "") + "/below"));

        assertThat(epmd().names()).isInstanceOf(EpmdResult.Listed.class);
        try (MeshClient session = MeshClient.connect("127.0.0.1", epmdPort, HANG)) {
            assertThat(addMapping(session, "d@elsewhere", Optional.of("10.0.0.9"), 8001))
                    .isInstanceOf(WriteOutcome.Refused.class);
        }
    }

    /// Starts a peer and waits until it is up.
    private void start(Map<ConfigurationKey, String> settings) throws Exception {
        Map<ConfigurationKey, String> all = new EnumMap<>(ConfigurationKey.class);
        all.putAll(settings);
        all.put(ConfigurationKey.RELAXED_COMMAND_CHECK, "false");
        peer = Optional.of(RunningPeer.start(temp, all));
        epmdPort = peer.get().epmdPort();
    }

    private int run(Map<ConfigurationKey, String> settings) throws Exception {
        isRecorded.set(true);
        try {
            return Daemon.run(RunningPeer.configuration(temp, settings), _ -> HANG, _ -> {});
        } finally {
            isRecorded.remove();
        }
    }

    private EpmdClient epmd() {
        return new EpmdClient(new InetSocketAddress(Nodes.LOOPBACK, epmdPort), HANG);
    }

    private Optional<Integer> lookup(String name) {
        return epmd().lookup(new NodeName(name)) instanceof EpmdResult.Found found
                ? Optional.of(found.info().port())
                : Optional.empty();
    }

    private static List<NodeEntry> namesHere(MeshClient session) throws MeshClientException {
        return session.names(Scope.LOCAL, Optional.empty());
    }

    private int get(String path) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + peer.orElseThrow().httpPort() + path);
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding())
                    .statusCode();
        }
    }

    /// Records each line of a peer in [#run] as people would read it.
    private final class LogLines extends Handler {
        private final SimpleFormatter formatter = new SimpleFormatter();

        @Override
        public void publish(LogRecord line) {
            if (isRecorded.get() != null) {
                log.add(formatter.formatMessage(line));
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
