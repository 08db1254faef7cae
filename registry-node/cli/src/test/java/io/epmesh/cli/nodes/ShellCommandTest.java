package io.epmesh.cli.nodes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.base.TestPorts;
import io.epmesh.cli.Epmesh;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.daemon.RunningPeer;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What `shell` prints and refuses. `ShellTest` of the chaos tests opens real shells.
@SuppressWarnings("NullAway.Init")
final class ShellCommandTest {
    /// The status `ok`, and the challenge of `a@localhost`.
    private static final String CLEAR_TEXT =
            "0003736f6b" + "001e4e0000000d07df7fbd1a2b3c4d00000004000b" + "61406c6f63616c686f7374";

    private static final String TLS_ALERT = "1503030002020a";

    /// The length and the tag of the message that has the digest.
    private static final String CHALLENGE_REPLY = "\0\25r";

    @TempDir private Path directory;
    private RunningPeer peer;

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final AtomicInteger digests = new AtomicInteger();
    private final Map<String, String> environment = new HashMap<>();

    /// Starts a new peer for each test, because after five status requests a peer answers only one
    /// every 2 s.
    @BeforeEach
    void start() throws Exception {
        peer = RunningPeer.start(directory, Map.of());
    }

    @AfterEach
    void stop() {
        System.clearProperty("epmesh.erlang");
        peer.close();
    }

    @Test
    void print_hasNeitherTheCookieNorTheUsersFlags() throws Exception {
        environment.put("ERL_AFLAGS", "-setcookie s3cret");
        Path file = Files.writeString(directory.resolve("cookie"), "s3cret");
        try (ServerSocket _ = node("a@localhost", CLEAR_TEXT)) {
            assertThat(run("shell", "a@localhost", "--print", "--cookie-file", "" + file)).isZero();
        }
        assertThat(text())
                .contains(" erl -sname epmesh-shell-", "COOKIE_FILE=", " -remsh a@localhost\n")
                .doesNotContain("s3cret", "-setcookie");
    }

    /// Otherwise the node logs "Hostname ... is illegal" when the shell has ended.
    @Test
    void print_longName_ownNameIsLongToo() throws Exception {
        try (ServerSocket _ = node("tls@127.0.0.1", TLS_ALERT)) {
            environment.put("ERL_FLAGS", "-proto_dist inet_tls");
            assertThat(run("shell", "tls@127.0.0.1", "--print")).isZero();
        }
        assertThat(text()).containsPattern(" -name epmesh-shell-\\w+@\\S+\\.\\S+ ");
    }

    @Test
    void environmentAsksForTls_nodeHasClearText_isRefused() throws Exception {
        environment.put("ERL_FLAGS", "-proto_dist inet_tls");
        try (ServerSocket _ = node("a@localhost", CLEAR_TEXT)) {
            assertThat(run("shell", "a@localhost")).isEqualTo(1);
        }
        assertThat(text())
                .contains("needs -proto_dist inet_tcp, but the environment sets inet_tls");
    }

    @ParameterizedTest
    @CsvSource({
        "ERL_AFLAGS, -proto_dist inet_tls, 0",
        "ERL_FLAGS, -args_file /data/tls/vm.args, 0",
        "ERL_AFLAGS, -args_file NESTED, 0",
        "ERL_OTP25_FLAGS, -proto_dist inet_tls, 0",
        "ELIXIR_ERL_OPTIONS, -proto_dist inet_tls, 0",
        "ERL_AFLAGS, -hidden, 2"
    })
    void cookie_environmentAsksForTls_isNotSentInClearText(String variable, String flags, int sent)
            throws Exception {
        Path own = Files.writeString(directory.resolve("own.args"), "-args_file /data/tls/vm.args");
        environment.put(variable, flags.replace("NESTED", "'" + own + "'"));
        String file = "" + Files.writeString(directory.resolve("cookie"), "s3cret");
        try (ServerSocket _ = node("a@localhost", CLEAR_TEXT)) {
            run("shell", "a@localhost", "--print", "--cookie-file", file);
            assertThat(run("doctor", "a@localhost", "--cookie-file", file)).isEqualTo(1);
            assertThat(digests).hasValue(sent);
        }
        assertThat(text().contains("the environment asks for TLS")).isEqualTo(sent == 0);
    }

    @Test
    void tlsNode_needsACertificate() throws Exception {
        try (ServerSocket _ = node("tls@localhost", TLS_ALERT)) {
            assertThat(run("shell", "tls@localhost", "--print")).isEqualTo(1);
            assertThat(text()).contains("tls@localhost uses TLS, but", "node-tls", "ERL_FLAGS");
            environment.put("ERL_FLAGS", "-proto_dist inet_tls -ssl_dist_optfile own");
            assertThat(run("shell", "tls@localhost", "--print")).isZero();
            assertThat(text()).doesNotContain("-proto_dist");
        }
    }

    @Test
    void pattern_matchesSeveralOrNone_saysSo() throws Exception {
        try (ServerSocket _ = node("web1@localhost", CLEAR_TEXT);
                ServerSocket _ = node("web2@localhost", CLEAR_TEXT)) {
            assertThat(run("shell", "web*")).isEqualTo(1);
            assertThat(text()).contains("2 nodes match 'web*': web1@localhost, web2@localhost.");
            assertThat(run("shell", "web1*")).isEqualTo(1);
            assertThat(text()).contains("a@localhost answers instead of web1@localhost");
            assertThat(run("shell", "db*")).isEqualTo(1);
            assertThat(text()).contains("no node matches 'db*'");
        }
    }

    @Test
    void nameThatErlWouldTakeForAFlagOrForCode_isRefused() {
        for (String name : new String[] {"-eval@localhost", "a@h\"]),halt("}) {
            assertThat(run("shell", "--", name)).isEqualTo(1);
            assertThat(text()).contains("cannot be passed to erl");
        }
    }

    @Test
    void cookieFile_isMissingOrHasNoNode_isBadUsage() {
        assertThat(run("shell", "a@localhost", "--cookie-file", "s3cret")).isEqualTo(2);
        assertThat(text()).contains("--cookie-file: no such file").doesNotContain("s3cret");
        assertThat(run("doctor", "--cookie-file", "cookie")).isEqualTo(2);
        assertThat(text()).contains("--cookie-file needs NODE");
    }

    @Test
    void forwardedPort_loadsTheClient_andChecksNameCookieAndTls() throws Exception {
        String file = "" + Files.writeString(directory.resolve("cookie"), "s3cret");
        try (ServerSocket _ = node("a@localhost", CLEAR_TEXT);
                ServerSocket _ = node("b@localhost", CLEAR_TEXT);
                ServerSocket _ = node("tls@localhost", TLS_ALERT)) {
            environment.put("EPMESH_VIA", "127.0.0.1:" + peer.epmdPort());
            assertThat(run("shell", "a@localhost", "--print")).isEqualTo(1);
            assertThat(text()).contains("needs the Erlang client");

            Path ebin = installClient();
            assertThat(run("shell", "a@localhost", "--print", "--cookie-file", file)).isZero();
            assertThat(text())
                    .contains("EPMESH_VIA=127.0.0.1:" + peer.epmdPort())
                    .contains("-pa " + ebin + " -epmd_module epmesh_epmd")
                    .doesNotContain("-erl_epmd_port");
            assertThat(digests).hasValue(1);
            assertThat(run("shell", "b@localhost")).isEqualTo(1);
            assertThat(text()).contains("a@localhost answers instead of b@localhost");
            assertThat(run("shell", "tls@localhost")).isEqualTo(1);
            assertThat(text()).contains("tls@localhost uses TLS, but");
            assertThat(run("shell", "nobody@localhost")).isEqualTo(1);
            assertThat(text()).contains("the mesh has no such node");
        }
    }

    @Test
    void forwardedPort_doctorOfANode_asksOnlyThatPeer() throws Exception {
        String down = "127.0.0.1:" + TestPorts.reserve();
        try (ServerSocket _ = node("a@localhost", CLEAR_TEXT)) {
            environment.put("EPMESH_VIA", "127.0.0.1:" + peer.epmdPort());
            environment.put("EPMESH_PEER", down);
            assertThat(run("doctor", "a@localhost")).as(this::text).isZero();
            assertThat(text()).contains("route through the peers: a@localhost answers there");

            environment.put("EPMESH_VIA", down);
            environment.remove("EPMESH_PEER");
            assertThat(run("doctor", "a@localhost")).as(this::text).isEqualTo(1);
            assertThat(text()).contains("no peer answers at EPMESH_VIA=" + down);
        }
    }

    @Test
    void forwardedPort_peerHasNoRemoteAccess_namesTheSetting() throws Exception {
        peer.close();
        peer = RunningPeer.start(directory, Map.of(ConfigurationKey.REMOTE_ACCESS, "false"));
        installClient();
        try (ServerSocket _ = node("a@localhost", CLEAR_TEXT)) {
            environment.put("EPMESH_VIA", "127.0.0.1:" + peer.epmdPort());
            assertThat(run("shell", "a@localhost", "--print")).isEqualTo(1);
        }
        assertThat(text()).contains("Set remote-access = true");
    }

    /// The shell then takes the next way, if there is one.
    @ParameterizedTest
    @CsvSource({"bin, erts-12.3, 1", "erts-12.3/bin, erts-12.3, 1", "bin, erts-13.1, 0"})
    void runtimeBeforeOtp25_isNotSentThroughThePeer(String bin, String erts, int exitCode)
            throws Exception {
        Path root = directory.resolve("erlang");
        Files.createDirectories(root.resolve(erts));
        Path erl = Files.createFile(Files.createDirectories(root.resolve(bin)).resolve("erl"));
        assertThat(erl.toFile().setExecutable(true)).isTrue();
        environment.put("PATH", root.resolve(bin).toString());
        installClient();
        try (ServerSocket _ = node("a@localhost", CLEAR_TEXT)) {
            environment.put("EPMESH_VIA", "127.0.0.1:" + peer.epmdPort());
            assertThat(run("shell", "a@localhost", "--print")).isEqualTo(exitCode);
        }
        assertThat(text()).contains(exitCode == 0 ? "epmesh_epmd" : "needs OTP 25 or newer");
    }

    @Test
    void runtimeOfARelease_getsItsBootFile_orNamesTheReleasesOwnCommand() throws Exception {
        Path root = directory.toRealPath().resolve("app");
        for (String program : new String[] {"erts-13/bin/erl", "releases/0.2.0/iex"}) {
            Files.createDirectories(root.resolve(program).resolveSibling(""));
            assertThat(Files.createFile(root.resolve(program)).toFile().setExecutable(true))
                    .isTrue();
        }
        Files.writeString(root.resolve("releases/start_erl.data"), "13 0.2.0\n");
        environment.put("PATH", root + "/erts-13/bin");
        try (ServerSocket _ = node("a@localhost", CLEAR_TEXT)) {
            assertThat(run("shell", "a@localhost", "--print")).isEqualTo(1);
            assertThat(text()).contains("'bin/NAME remote'");

            Files.createFile(root.resolve("releases/0.2.0/start_clean.boot"));
            assertThat(run("shell", "a@localhost", "--print", "--iex")).isZero();
            assertThat(text())
                    .contains("-boot " + root + "/releases/0.2.0/start_clean ")
                    .contains("-boot_var RELEASE_LIB " + root + "/lib ")
                    .contains(" " + root + "/releases/0.2.0/iex --sname ");

            // An installed iex would run the release's erl with libraries of another version.
            Path installed = Files.createDirectory(directory.resolve("installed"));
            assertThat(Files.createFile(installed.resolve("iex")).toFile().setExecutable(true))
                    .isTrue();
            environment.put("PATH", root + "/erts-13/bin:" + installed);
            assertThat(run("shell", "a@localhost", "--print", "--iex")).isZero();
            assertThat(text())
                    .contains("-boot " + root + "/releases/0.2.0/start_clean ")
                    .contains(" " + root + "/releases/0.2.0/iex --sname ");

            Files.createFile(Files.createDirectory(root.resolve("bin")).resolve("start.boot"));
            assertThat(run("shell", "a@localhost", "--print")).isZero();
            assertThat(text()).doesNotContain("-boot");
        }
    }

    private Path installClient() throws IOException {
        Path ebin = Files.createDirectories(directory.resolve("erlang/epmesh/ebin"));
        Files.createFile(ebin.resolve("epmesh.app"));
        System.setProperty("epmesh.erlang", directory.resolve("erlang").toString());
        return ebin;
    }

    /// Maps a name to a port that gives the same answer to all clients.
    private ServerSocket node(String name, String answer) throws IOException {
        ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(() -> serve(server, HexFormat.of().parseHex(answer)));
        assertThat(run("add-node", name, "127.0.0.1:" + server.getLocalPort())).isZero();
        return server;
    }

    private void serve(ServerSocket server, byte[] answer) {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                // Like a node, it does not speak first. A relay would reset the connection.
                if (client.getInputStream().read() >= 0) {
                    client.getOutputStream().write(answer);
                    countDigests(client);
                }
            } catch (IOException ended) {
                // The client has disconnected, or the test has closed the server.
            }
        }
    }

    /// Counts the client's cookie digests until it disconnects, and acknowledges each as a node
    /// with the same cookie would.
    private void countDigests(Socket client) throws IOException {
        StringBuilder received = new StringBuilder();
        for (int next; (next = client.getInputStream().read()) >= 0; ) {
            if (received.append((char) next).toString().endsWith(CHALLENGE_REPLY)) {
                digests.incrementAndGet();
                int challenge = new DataInputStream(client.getInputStream()).readInt();
                client.getOutputStream().write(acknowledgement(challenge));
            }
        }
    }

    private static byte[] acknowledgement(int challenge) {
        byte[] secret = ("s3cret" + Integer.toUnsignedString(challenge)).getBytes(UTF_8);
        try {
            byte[] digest = MessageDigest.getInstance("MD5").digest(secret);
            return ByteBuffer.allocate(19).putShort((short) 17).put((byte) 'a').put(digest).array();
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private int run(String... arguments) {
        printed.reset();
        environment.put("EPMESH_EPMD_PORT", "" + peer.epmdPort());
        PrintStream out = new PrintStream(printed, true, UTF_8);
        return Epmesh.run(
                new Terminal(out, out, environment, Timings.LONG_TIMEOUTS), _ -> 1, arguments);
    }

    private String text() {
        return printed.toString(UTF_8);
    }
}
