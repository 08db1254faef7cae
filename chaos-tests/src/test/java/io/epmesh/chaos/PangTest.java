package io.epmesh.chaos;

import static io.epmesh.chaos.Mesh.SETTLED;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// `epmesh doctor NODE` with real nodes: one test for each reason why a ping fails.
@SuppressWarnings("NullAway.Init")
@EnabledIfSystemProperty(
        named = "epmesh.doctor.long",
        matches = "true",
        disabledReason = "takes half a minute: run by bin/verify --long")
final class PangTest {
    private static TwoHosts hosts;
    private static ErlangNode plain;

    @BeforeAll
    static void start() throws Exception {
        hosts = TwoHosts.start();
        plain = hosts.node("b@h2");
    }

    @AfterAll
    static void stop() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void sameCookie_leavesNoConnectionAndNoNodeup() throws Exception {
        plain.eval("net_kernel:monitor_nodes(true).");
        assertThat(doctor("b@h2", "chaos").orFail().out())
                .contains("ok    cookie: b@h2 has the same cookie");
        Await.within(SETTLED, () -> assertThat(plain.eval("nodes(connected).")).isEqualTo("[]"));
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
                .contains("no peer knows nobody@h2", "node 'nobody' is not running on h2")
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
        assertThat(wrong(doctor("filtered@h2", "chaos"))).contains("no connection within");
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
            Await.within(SETTLED, () -> Mesh.checkState(hosts.there(), name, "up"));
            assertThat(doctor("b@h2", "chaos").out())
                    .contains("b@h2 has a short name, so %s on this host cannot".formatted(name));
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
                .contains("only nodes with 'epmesh env --tls' can connect", "has the same cookie");
        assertThat(wrong(doctor("safe@h2", "s3cret"))).contains("has another cookie");
        assertThat(doctor("b@h2", "chaos").out()).contains("note  tls: b@h2 uses clear text");
    }

    @Test
    void cutInForce() throws Exception {
        hosts.node("far@h2");
        // Its exit code says that there is no cable yet.
        assertThat(hosts.here().epmesh("cut", "far@h2", "h1").out()).contains("no cable");
        assertThat(wrong(doctor("far@h2", "chaos"))).contains("WRONG cut:", "epmesh fix");
    }

    private static Finished doctor(String node, String cookie) throws IOException {
        return hosts.here().epmesh("doctor", node, "--cookie-file", "" + hosts.cookieFile(cookie));
    }

    private static String wrong(Finished doctor) {
        assertThat(doctor.exit()).as("%s", doctor).isEqualTo(1);
        return doctor.out() + doctor.err();
    }
}
