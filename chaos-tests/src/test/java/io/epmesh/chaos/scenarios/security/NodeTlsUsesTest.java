package io.epmesh.chaos.scenarios.security;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static io.epmesh.chaos.hosts.Polling.throughout;
import static io.epmesh.chaos.hosts.TlsMesh.ENV;
import static io.epmesh.chaos.hosts.TlsMesh.Otp.INSTALLED;
import static io.epmesh.chaos.hosts.TlsMesh.Otp.NEWEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.TlsMesh;
import io.epmesh.chaos.hosts.TlsMesh.Otp;
import io.epmesh.chaos.hosts.Workplace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `epmesh env --tls` with each kind of name, with a remote shell, and during a change of the
/// mesh's key. `ApplicationsTest` has releases and brokers.
@Tag("long")
final class NodeTlsUsesTest {
    /// What the manual says to wait after each step of a key change.
    private static final Duration KEY_STEP = Duration.ofSeconds(150);

    @ParameterizedTest
    @CsvSource({
        "-name, h%d.example.org, ''",
        "-name, 10.213.77.%d, ''",
        "-sname, mesh, ''",
        "-name, fd00:213:77::%d, --ipv6",
    })
    void nodes_ofEachKindOfName_connectBothWays(String kind, String host, String option)
            throws Exception {
        try (TlsMesh mesh = new TlsMesh(2)) {
            for (int number = 1; number <= 2; number++) {
                Host each = mesh.host(number);
                each.run(
                                "ip",
                                "address",
                                "add",
                                "fd00:213:77::" + number + "/64",
                                "dev",
                                "eth0",
                                "nodad")
                        .orFail();
                mesh.hosts()
                        .write(
                                each,
                                "hosts",
                                """
                                127.0.0.1 localhost
                                127.77.0.1 mesh
                                10.213.77.1 h1.example.org h1
                                10.213.77.2 h2.example.org h2
                                """);
            }
            mesh.start(2, "mesh-host = mesh");
            String env = "eval \"$(epmesh env --tls %s)\"".formatted(option);
            String one = "a@" + host.replace("%d", "1");
            String two = "b@" + host.replace("%d", "2");
            ErlangNode a = mesh.launch(1, INSTALLED, env, kind + " " + one);
            ErlangNode b = mesh.launch(2, NEWEST, env, kind + " " + two);
            TlsMesh.awaitStart(a, b);
            mesh.awaitVerified(one, two);
            assertThat(a.reaches(two)).as("%s", a.logged()).isTrue();
            assertThat(b.eval("disconnect_node('%s').".formatted(one))).isEqualTo("true");
            eventually().untilAsserted(() -> assertThat(b.reaches(one)).isTrue());
            assertThat(a.logged()).isEmpty();
            assertThat(b.logged()).isEmpty();
        }
    }

    @Test
    void peers_identifyTlsCallers_andVerifyTheNodesOfADeadPeer() throws Exception {
        try (TlsMesh mesh = new TlsMesh(2)) {
            mesh.start(2, "relay = all");
            ErlangNode a = mesh.launch(1, NEWEST, "-name a@10.213.77.1");
            ErlangNode b = mesh.launch(2, INSTALLED, "-name b@10.213.77.2");
            ErlangNode c = mesh.launch(2, NEWEST, "-name c@10.213.77.2 -erl_epmd_port 9103");
            TlsMesh.awaitStart(a, b, c);
            mesh.awaitVerified("a@10.213.77.1", "b@10.213.77.2", "c@10.213.77.2");
            assertThat(a.reaches("b@10.213.77.2")).isTrue();
            eventually()
                    .untilAsserted(() ->
                            assertThat(mesh.host(1).epmesh("cables").orFail().out())
                                    .containsPattern("a@10.213.77.1 .*b@10.213.77.2"));
            a.kill();

            mesh.peers().get(1).kill();
            eventually()
                    .untilAsserted(
                            () -> Mesh.checkState(mesh.host(1), "b@10.213.77.2", "orphaned"));
            throughout(
                    Duration.ofSeconds(8),
                    () -> Mesh.checkState(mesh.host(1), "b@10.213.77.2", "orphaned"));
            assertThat(b.logged()).isEmpty();
            assertThat(c.logged()).isEmpty();

            // Only a handshake shows that another node has taken the port.
            mesh.peers().getFirst().freeze();
            c.kill();
            Process _ = mesh.host(2).process("epmd").start();
            eventually().untilAsserted(() -> mesh.host(2).epmdOf("127.0.0.1").names());
            mesh.launch(2, NEWEST, "-name d@10.213.77.2 -erl_epmd_port 9103").awaitStart();
            mesh.peers().getFirst().thaw();
            eventually()
                    .untilAsserted(() ->
                            Mesh.checkLookup(mesh.host(1), "c@10.213.77.2", OptionalInt.empty()));
            Mesh.checkState(mesh.host(1), "b@10.213.77.2", "orphaned");
        }
    }

    @Test
    void remoteShell_ofEachRelease_runsOnTheNode() throws Exception {
        try (TlsMesh mesh = new TlsMesh(2)) {
            mesh.start(2);
            for (Otp otp : Otp.values()) {
                ErlangNode node = mesh.launch(2, otp, "-sname " + otp);
                node.awaitStart();
                Process shell =
                        terminal(
                                mesh,
                                otp,
                                "erl -sname to_%1$s -setcookie chaos -remsh %1$s@h2"
                                        .formatted(otp));
                type(shell, "register(visitor, self()).");
                eventually()
                        .untilAsserted(() ->
                                assertThat(node.eval("is_pid(whereis(visitor))."))
                                        .isEqualTo("true"));
                mesh.host(1).kill(shell);
            }
        }
    }

    /// Starts a command on `h1` with a terminal, and waits for its first prompt.
    private static Process terminal(TlsMesh mesh, Otp otp, String command) throws Exception {
        Path screen = mesh.shared("screen-" + otp);
        Process process =
                Workplace.of(mesh.host(1))
                        .shell(
                                "%s%s; TERM=xterm script -qc '%s' /dev/null"
                                        .formatted(otp.select, ENV, command))
                        .redirectErrorStream(true)
                        .redirectOutput(screen.toFile())
                        .start();
        eventually()
                .untilAsserted(() -> assertThat(Files.readString(screen)).containsPattern("1>"));
        return process;
    }

    private static void type(Process terminal, String line) throws Exception {
        terminal.outputWriter().append(line).append("\n").flush();
    }

    @Test
    void doctor_findsAMixReleaseWithoutSsl() throws Exception {
        try (TlsMesh mesh = new TlsMesh(1)) {
            mesh.start(1);
            String build = NEWEST.select + "cd shop && MIX_ENV=prod mix release";
            // The release's copy of crypto.so would find the system's OpenSSL, which is too old.
            String shop =
                    "LD_PRELOAD=%s/lib/libcrypto.so.3 shop/_build/prod/rel/shop/bin/shop "
                            .formatted(TlsMesh.NEWEST_PREFIX);
            mesh.run(1, NEWEST.select + "mix new shop").orFail();
            mesh.run(1, build).orFail();
            mesh.run(1, shop + "daemon").orFail();
            mesh.awaitVerified("shop@h1");
            assertThat(mesh.host(1).epmesh("doctor").out())
                    .contains("the release of shop@h1 lacks the application ssl");
            mesh.run(1, shop + "stop").orFail();
            eventually()
                    .untilAsserted(
                            () -> Mesh.checkLookup(mesh.host(1), "shop@h1", OptionalInt.empty()));
        }
    }

    /// Nodes cache their certificate files, so each step of the key change is followed by the wait
    /// that the manual prescribes. During that wait, a newly started node must be able to connect
    /// to the original nodes.
    @Test
    void keyChange_underARunningCluster_keepsItOpenToNewNodes_andRetiresTheOldKey()
            throws Exception {
        try (TlsMesh mesh = new TlsMesh(3)) {
            mesh.start(3);
            ErlangNode a = mesh.launch(1, INSTALLED, "-sname a");
            ErlangNode b = mesh.launch(2, NEWEST, "-sname b");
            TlsMesh.awaitStart(a, b);
            assertThat(a.reaches("b@h2")).isTrue();
            a.eval(
                    "spawn(fun() -> register(link, self()), monitor_node(b@h2, true), receive _ -> ok end end).");
            Path old = mesh.shared("first.pem");
            Path fresh = mesh.newKey("second.pem");
            mesh.run(3, "cp -r data/tls stolen").orFail();

            List<ErlangNode> all = new ArrayList<>(List.of(a, b));
            for (Path[] step : new Path[][] {{old, fresh}, {fresh, old}, {fresh}}) {
                String before = files(mesh);
                mesh.useKeys(step);
                eventually().untilAsserted(() -> assertThat(files(mesh)).isNotEqualTo(before));
                String name = "new" + all.size();
                ErlangNode added = mesh.launch(3, NEWEST, "-hidden -sname " + name);
                added.awaitStart();
                all.add(added);
                throughout(
                        KEY_STEP,
                        () ->
                                assertThat(added.eval(reconnect("a@h1", "b@h2")))
                                        .isEqualTo("[pong,pong]"));
                mesh.awaitVerified(name + "@h3");
            }
            assertThat(a.eval("is_pid(whereis(link)).")).as("never disconnected").isEqualTo("true");
            for (ErlangNode node : all) {
                assertThat(node.logged()).as("the log of %s", node.fullName()).isEmpty();
            }

            ErlangNode thief =
                    mesh.launch(
                            3,
                            NEWEST,
                            "cat data/tls/authorities.pem >>stolen/authorities.pem",
                            "-sname thief -proto_dist inet_tls -ssl_dist_optfile stolen/ssl_dist.conf");
            thief.awaitStart();
            assertThat(thief.eval(reconnect("a@h1", "b@h2"))).isEqualTo("[pang,pang]");
            eventually()
                    .untilAsserted(() ->
                            assertThat(a.logged())
                                    .anyMatch(it -> it.contains("generated SERVER ALERT")));
        }
    }

    private static String files(TlsMesh mesh) throws Exception {
        Path tls = mesh.host(3).directory().resolve("data/tls");
        return Files.readString(tls.resolve("authorities.pem"))
                + Files.getLastModifiedTime(tls.resolve("node.pem"));
    }

    private static String reconnect(String one, String other) {
        return ("[begin disconnect_node(N), timer:sleep(1000), net_adm:ping(N) end"
                        + " || N <- [%s, %s]].")
                .formatted(one, other);
    }
}
