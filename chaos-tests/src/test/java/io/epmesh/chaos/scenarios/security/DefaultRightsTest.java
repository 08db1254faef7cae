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
/// settings, which an ordinary user runs on h1. A mapping leads to h2, and h3 is a stranger.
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
        hosts = Hosts.start(3);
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
        h1.epmesh("add-node", "db@member", hosts.host(2).address() + ":9100").orFail();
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
                        "EPMESH_APP=" + files.resolve("app"),
                        "ERL_LIBS=" + files.resolve("lib"));
        return host.process(Stream.concat(prefix, Stream.of(command)).toArray(String[]::new))
                .directory(files.toFile());
    }
}
