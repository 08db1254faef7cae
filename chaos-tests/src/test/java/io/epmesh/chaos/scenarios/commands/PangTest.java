package io.epmesh.chaos.scenarios.commands;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Finished;
import io.epmesh.chaos.hosts.LongRun;
import io.epmesh.chaos.hosts.Mesh;
import io.epmesh.chaos.hosts.TlsMesh;
import io.epmesh.chaos.hosts.TlsMesh.Otp;
import io.epmesh.chaos.scenarios.commands.NodePair.Name;
import io.epmesh.chaos.scenarios.commands.NodePair.Route;
import io.epmesh.chaos.scenarios.commands.NodePair.Twist;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares what `epmesh:diagnose/1` and `epmesh doctor NODE` say with what a ping does, for pairs
/// of real nodes that are generated from seeds. `-Depmesh.doctor.seeds=FIRST..LAST` selects them.
@SuppressWarnings("NullAway.Init")
final class PangTest {
    private static TwoHosts hosts;
    private static Path client;
    private static ErlangNode plain;

    @BeforeAll
    static void start() throws Exception {
        Assumptions.assumeTrue(
                Files.exists(TlsMesh.NEWEST_PREFIX.resolve("fetched")),
                "the newest OTP: fetched by bin/verify --all");
        hosts = TwoHosts.start();
        client = ErlangClient.install(hosts.here().directory().resolve("lib"));
    }

    @AfterAll
    static void stop() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    static LongStream seeds() {
        return seedsOf("1..4", "1..300");
    }

    static LongStream seedsOf(String quick, String slow) {
        String usual = LongRun.IS_ON ? slow : quick;
        String[] ends = System.getProperty("epmesh.doctor.seeds", usual).split("\\.\\.", -1);
        return LongStream.rangeClosed(
                Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void generatedPair_diagnosesAgreeWithThePing(long seed) {
        check("seed " + seed, NodePair.of(seed));
    }

    @Test
    void ipv6AddressThroughVia_callerWithIpv4_isNotOk() {
        Set<Twist> twists = Set.of(Twist.OTHER_FAMILY);
        check(
                "by hand",
                new NodePair(
                        Name.ADDRESS,
                        true,
                        false,
                        Route.VIA,
                        false,
                        Otp.INSTALLED,
                        Otp.NEWEST,
                        twists));
    }

    @Test
    void tlsAndAHostThatEndsInADot_isNotOk() {
        check(
                "by hand",
                new NodePair(
                        Name.ENDS_IN_A_DOT,
                        false,
                        true,
                        Route.ORDINARY,
                        false,
                        Otp.NEWEST,
                        Otp.INSTALLED,
                        Set.of()));
    }

    @Test
    void tlsThroughVia_targetWithClearText_isAMismatch() {
        Set<Twist> twists = Set.of(Twist.OTHER_TRANSPORT);
        check(
                "by hand",
                new NodePair(
                        Name.SHORT, false, false, Route.VIA, true, Otp.NEWEST, Otp.NEWEST, twists));
    }

    @Test
    void filteredPort_behindTheCallersRelay_isNamed() {
        Set<Twist> twists = Set.of(Twist.FILTERED_PORT);
        check(
                "by hand",
                new NodePair(
                        Name.LONG,
                        false,
                        false,
                        Route.MODULE,
                        false,
                        Otp.INSTALLED,
                        Otp.INSTALLED,
                        twists));
    }

    /// The target closes the connection without a reply, because the caller's certificate names no
    /// host on its allow list.
    @Test
    void tlsNodeWithAnAllowList_behindARelay_isNotCalledSuspended() {
        Set<Twist> twists = Set.of(Twist.TARGET_ALLOWS_ANOTHER);
        check(
                "by hand",
                new NodePair(
                        Name.LONG,
                        true,
                        true,
                        Route.ORDINARY,
                        true,
                        Otp.NEWEST,
                        Otp.NEWEST,
                        twists));
    }

    /// With TLS an allow list compares only hosts, so it lets the shell in.
    @Test
    void shell_tlsNodeWithAnAllowList_usesTls() throws Exception {
        try (ErlangNode node = hosts.tlsNode("picky@h2")) {
            assertThat(node.eval("net_kernel:allow([a@h1]).")).isEqualTo("ok");
            assertThat(hosts.here().epmesh("shell", "picky@h2", "--print").orFail().out())
                    .contains("inet_tls");
        }
    }

    private static void check(String origin, NodePair pair) {
        PairRun.Answers answers;
        try {
            answers = new PairRun(hosts, pair, client).ask();
        } catch (Exception | AssertionError e) {
            throw new AssertionError("%s: %s".formatted(origin, pair), e);
        }
        String story = "%s: %s%n%s".formatted(origin, pair, answers);
        checkDiagnosis(pair, answers, story);
        checkDoctor(pair, answers, story);
    }

    private static void checkDiagnosis(NodePair pair, PairRun.Answers answers, String story) {
        if (!answers.verdict().equals("ok")) {
            assertThat(answers.cause()).as(story).isIn(pair.causes());
        }
        if (answers.cause().equals("allow_list")) {
            assertThat(answers.verdict()).as(story).isEqualTo("unknown");
        } else {
            assertThat(answers.verdict()).as(story).isEqualTo(answers.pong() ? "ok" : "pang");
        }
    }

    /// `doctor` does not know which node will call. So it may correctly report a cut or a firewall
    /// that this caller's route avoids, and it cannot detect problems in the caller's settings.
    private static void checkDoctor(NodePair pair, PairRun.Answers answers, String story) {
        boolean hitsOthers =
                pair.has(Twist.CUT)
                        || (pair.has(Twist.FILTERED_PORT) && pair.route() != Route.ORDINARY);
        if (answers.pong() && !hitsOthers) {
            assertThat(answers.doctor().out()).as(story).doesNotContain("WRONG");
        }
        Set<String> visible = Set.of("cookie", "cut", "port_filtered", "tls_failed");
        if (!answers.pong() && visible.containsAll(pair.causes())) {
            assertThat(answers.doctor().out()).as(story).contains("WRONG");
        }
    }

    /// The words of `doctor`, for each reason why a ping fails.
    @Nested
    final class Wording {
        @BeforeAll
        static void startNode() throws Exception {
            plain = hosts.node("b@h2");
        }

        @Test
        void sameCookie_leavesNoConnectionAndNoNodeup() throws Exception {
            plain.eval("net_kernel:monitor_nodes(true).");
            assertThat(doctor("b@h2", "chaos").orFail().out())
                    .contains("ok    cookie: b@h2 has the same cookie");
            eventually()
                    .untilAsserted(
                            () -> assertThat(plain.eval("nodes(connected).")).isEqualTo("[]"));
            assertThat(plain.eval("process_info(self(), messages).")).isEqualTo("{messages,[]}");
        }

        @Test
        void anotherCookie() throws Exception {
            assertThat(wrong(doctor("b@h2", "s3cret")))
                    .contains("WRONG cookie: b@h2 has another cookie")
                    .doesNotContain("s3cret");
        }

        @Test
        void unknownName() throws Exception {
            assertThat(wrong(doctor("nobody@h2", "chaos")))
                    .contains("no peer knows nobody@h2", "node 'nobody' is not registered at port")
                    .contains("?     cookie: not checked");
        }

        @Test
        void hostThatDoesNotResolve() throws Exception {
            assertThat(wrong(doctor("b@nowhere", "chaos"))).contains("'nowhere' does not resolve");
        }

        @Test
        void closedPort() throws Exception {
            hosts.node("shy@h2", "-kernel", "inet_dist_use_interface", "{127,0,0,1}");
            assertThat(wrong(doctor("shy@h2", "chaos")))
                    .contains("Connection refused", "inet_dist_use_interface");
        }

        @Test
        void filteredPort() throws Exception {
            hosts.there().dropPort(9200);
            hosts.here().epmesh("add-node", "filtered@h2", "9200").orFail();
            assertThat(wrong(doctor("filtered@h2", "chaos")))
                    .contains("no connection within 2000 ms");
        }

        @Test
        void anotherNodeAtThePort() throws Exception {
            hosts.here().epmesh("add-node", "old@h2", "" + plain.port()).orFail();
            assertThat(wrong(doctor("old@h2", "chaos")))
                    .contains("the node on port %d is b@h2".formatted(plain.port()))
                    .contains("?     cookie: not checked");
        }

        @Test
        void shortAgainstLongNames() throws Exception {
            assertThat(wrong(doctor("b@" + hosts.there().address(), "chaos")))
                    .contains("is b@h2", "nodes with -name and nodes with -sname never connect");
            String name = "a@" + hosts.here().address();
            try (ErlangNode local = ErlangNode.start(hosts.here(), name, 9300)) {
                assertThat(local.reaches("b@h2")).isFalse();
                eventually().untilAsserted(() -> Mesh.checkState(hosts.there(), name, "up"));
                assertThat(doctor("b@h2", "chaos").out())
                        .contains(
                                "b@h2 has a short name, so %s on this host cannot".formatted(name));
            }
        }

        @Test
        void ipv4AgainstIpv6() throws Exception {
            hosts.node("four@six");
            assertThat(wrong(doctor("four@six", "chaos"))).contains("answers only over IPv4");
            hosts.node("v6@six", "-proto_dist", "inet6_tcp");
            assertThat(doctor("v6@six", "chaos").orFail().out())
                    .contains("six has only IPv6: only nodes with -proto_dist inet6_tcp");
        }

        @Test
        void tlsAgainstClearText() throws Exception {
            hosts.tlsNode("safe@h2");
            assertThat(doctor("safe@h2", "chaos").orFail().out())
                    .contains(
                            "only nodes with 'epmesh env --tls' can connect",
                            "has the same cookie");
            assertThat(wrong(doctor("safe@h2", "s3cret"))).contains("has another cookie");
            assertThat(doctor("b@h2", "chaos").out()).contains("note  tls: b@h2 uses clear text");
        }

        @Test
        void cutInForce() throws Exception {
            hosts.node("far@h2");
            // Ignore the exit code, which only says that no cable exists yet.
            assertThat(hosts.here().epmesh("cut", "far@h2", "h1").out()).contains("no cable");
            assertThat(wrong(doctor("far@h2", "chaos"))).contains("WRONG cut:", "epmesh fix");
        }
    }

    private static Finished doctor(String node, String cookie) throws IOException {
        return hosts.here().epmesh("doctor", node, "--cookie-file", "" + hosts.cookieFile(cookie));
    }

    private static String wrong(Finished doctor) {
        assertThat(doctor.exit()).as("%s", doctor).isEqualTo(1);
        return doctor.out() + doctor.err();
    }
}
