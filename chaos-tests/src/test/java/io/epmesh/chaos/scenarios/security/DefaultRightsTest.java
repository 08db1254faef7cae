package io.epmesh.chaos.scenarios.security;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.EpmdClient;
import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tries each cell of the table "Who can do what" in `docs/security.md` against a peer without
/// settings, which an ordinary user runs on h1. A member's mapping leads to h2. An ordinary mapping
/// leads to h3, which is a stranger all the same.
@SuppressWarnings("NullAway.Init") // the fields are set before the tests
final class DefaultRightsTest {
    private static final int ROOT = 0;
    private static final int OWNER = 65_532;
    private static final int GUEST = 65_533;

    @TempDir private static Path files;
    private static Hosts hosts;
    private static Process peer;
    private static Socket registration;

    record Row(String action, String operator, String user, String mapped, String stranger) {}

    /// Other users may be unable to read the source tree, and so get a copy of the program.
    @BeforeAll
    static void start() throws IOException {
        hosts = Hosts.start(4);
        Path _ = ErlangClient.install(files.resolve("lib"));
        String copy =
                """
                cp -RL "$0/bin" bin
                cp "$0/packaging/test/lib/attempt" bin
                root=$0 && . bin/build-lib/build.sh && build_copy "$1" app
                chmod -R a+rX .
                install -d -o $2 home
                """;
        Commands.run(
                        hosts.host(1)
                                .process(
                                        "sh",
                                        "-ec",
                                        copy,
                                        "" + Peer.ROOT,
                                        "" + Peer.APP,
                                        "" + OWNER)
                                .directory(files.toFile()))
                .orFail();
        startPeer();
        forward(4369);
        forward(4371);
    }

    private static void startPeer() throws IOException {
        Host h1 = hosts.host(1);
        peer =
                as(OWNER, h1, "epmesh", "start")
                        .redirectErrorStream(true)
                        .redirectOutput(h1.directory().resolve("log").toFile())
                        .start();
        eventually().untilAsserted(() -> h1.api("peers"));
        registration = h1.call(() -> EpmdClient.register("web", 5001).socket());
        h1.epmesh("add-node", "--member", "db@member", hosts.host(2).address() + ":9100").orFail();
        h1.epmesh("add-node", "till@office", hosts.host(3).address() + ":9100").orFail();
    }

    @AfterAll
    static void stop() throws IOException {
        if (registration != null) {
            registration.close();
        }
        if (hosts != null) {
            hosts.keepLogs("DefaultRightsTest");
            hosts.close();
        }
    }

    static List<Row> rows() throws IOException {
        return Files.readAllLines(Peer.ROOT.resolve("docs/security.md")).stream()
                .dropWhile(line -> !line.startsWith("| at a peer |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(line -> line.split(" *\\| *", -1))
                .map(it -> new Row(it[1], it[2], it[3], it[4], it[5]))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("rows")
    void row_holdsForEachCaller(Row row) throws IOException {
        attempt(row, row.stranger(), 3, ROOT);
        attempt(row, row.mapped(), 2, ROOT);
        attempt(row, row.user(), 1, GUEST);
        attempt(row, row.operator(), 1, OWNER);
        attempt(row, row.operator(), 1, ROOT);
    }

    /// On h1, the forwarding program runs as the peer's user, as sshd does after that user's login.
    @ParameterizedTest
    @MethodSource("rows")
    void row_holdsForAForwardedPort_asForAnotherUser(Row row) throws IOException {
        assertThat(outcome(as(GUEST, hosts.host(4), "attempt", row.action(), "127.0.0.1")))
                .isEqualTo(row.user());
    }

    /// A container on the host's network has a root without capabilities, and other files.
    @ParameterizedTest
    @MethodSource("rows")
    void row_holdsForAContainer_asForAnotherUser(Row row) throws IOException {
        String enter =
                "mount -t tmpfs none home && exec setpriv --bounding-set=-all --inh-caps=-all \"$@\"";
        ProcessBuilder attempt =
                as(
                        ROOT,
                        hosts.host(1),
                        "unshare",
                        "-m",
                        "sh",
                        "-c",
                        enter,
                        "sh",
                        "attempt",
                        row.action(),
                        "127.0.0.1");

        assertThat(outcome(attempt)).isEqualTo(row.user());
    }

    /// The test's hosts share their files, so this root can read the token.
    @Test
    void change_throughAForwardedPort_isRefusedWithTheTokenToo() throws IOException {
        ProcessBuilder add = as(ROOT, hosts.host(4), "epmesh", "add-node", "a@far", "192.0.2.1:9");

        assertThat(Commands.run(add).err()).contains("cannot pass a forwarded port");
    }

    private static String outcome(ProcessBuilder attempt) {
        return Commands.run(attempt).orFail().out().strip();
    }

    /// Forwards a port of h4's loopback to that of h1, in two steps like `ssh -L`.
    private static void forward(int port) throws IOException {
        String script =
                """
                [From, In, To, Out] = init:get_plain_arguments(),
                {ok, Ip} = inet:parse_address(From),
                {ok, Port} = gen_tcp:listen(list_to_integer(In), [{ip, Ip}, {active, false}]),
                Copy = fun Loop(A, B) ->
                    receive
                        {tcp, A, Data} -> gen_tcp:send(B, Data), Loop(A, B);
                        {tcp, B, Data} -> gen_tcp:send(A, Data), Loop(A, B);
                        _ -> gen_tcp:close(A), gen_tcp:close(B)
                    end
                end,
                spawn(fun Accept() ->
                    {ok, A} = gen_tcp:accept(Port),
                    spawn(Accept),
                    {ok, B} = gen_tcp:connect(To, list_to_integer(Out), []),
                    inet:setopts(A, [{active, true}]),
                    Copy(A, B)
                end),
                io:format("listening~n"),
                timer:sleep(infinity).
                """;
        String h1 = hosts.host(1).address();
        String outer = "1" + port;
        for (ProcessBuilder step :
                List.of(
                        as(
                                OWNER,
                                hosts.host(1),
                                "erl",
                                "-noinput",
                                "-eval",
                                script,
                                "-extra",
                                h1,
                                outer,
                                "127.0.0.1",
                                "" + port),
                        as(
                                GUEST,
                                hosts.host(4),
                                "erl",
                                "-noinput",
                                "-eval",
                                script,
                                "-extra",
                                "127.0.0.1",
                                "" + port,
                                h1,
                                outer))) {
            assertThat(step.start().inputReader().readLine()).isEqualTo("listening");
        }
    }

    @Test
    void epmdlessNode_ofAnotherUser_logsOnceWhyItsMappingsAreNotShared() {
        String script =
                """
                [ok = epmdless_dist:add_node(N, 9100) || N <- [a@localhost, b@localhost]],
                ok = epmdless_dist:remove_node(a@localhost),
                logger_std_h:filesync(default),
                halt().
                """;
        String erl = "exec erl -noinput -sname guest -setcookie c -epmd_module epmdless_client";
        ProcessBuilder node = as(GUEST, hosts.host(1), "sh", "-c", erl + " -eval \"$0\"", script);

        assertThat(Commands.run(node).orFail().out())
                .containsOnlyOnce("epmesh:")
                .contains("mappings are not shared", "only for root and the peer's own user");
        assertThat(hosts.host(1).epmesh("mappings").orFail().out()).doesNotContain("localhost");
    }

    private static void attempt(Row row, String expected, int host, int user) throws IOException {
        String address = host == 1 ? "127.0.0.1" : hosts.host(1).address();
        ProcessBuilder attempt = as(user, hosts.host(host), "attempt", row.action(), address);

        assertThat(Commands.run(attempt).orFail().out().strip())
                .as("as user %d on h%d", user, host)
                .isEqualTo(expected);
        if (row.action().startsWith("stop") && expected.equals("yes")) {
            eventually().until(() -> !peer.isAlive());
            registration.close();
            startPeer();
        }
    }

    private static ProcessBuilder as(int user, Host host, String... command) {
        Stream<String> prefix =
                Stream.of(
                        "setpriv",
                        "--reuid=" + user,
                        "--regid=" + user,
                        "--clear-groups",
                        "env",
                        "PATH=" + files.resolve("bin") + ":" + System.getenv("PATH"),
                        "HOME=" + (user == OWNER ? files.resolve("home") : "/nonexistent"),
                        "XDG_STATE_HOME=" + files.resolve("home"),
                        "JAVA_HOME=" + System.getProperty("java.home"),
                        "TOKEN_FILE=" + files.resolve("home/epmesh/operator"),
                        "EPMESH_APP=" + files.resolve("app"),
                        "ERL_LIBS=" + files.resolve("lib"));
        return host.process(Stream.concat(prefix, Stream.of(command)).toArray(String[]::new))
                .directory(files.toFile());
    }
}
