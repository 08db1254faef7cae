package io.epmesh.chaos.scenarios.lookups;

import static io.epmesh.chaos.hosts.Polling.HANG_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.Peer;
import io.epmesh.chaos.hosts.Workplace;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A node with the Erlang client calls a node of its own host, for which it prefers loopback.
@SuppressWarnings("NullAway.Init") // the fields are set before each test
final class LocalCallTest {
    private Hosts hosts;
    private Host host;

    @BeforeEach
    void start() throws Exception {
        hosts = Hosts.start(1);
        hosts.forgetNames();
        host = hosts.host(1);
        Workplace.of(host).installClient();
        Peer.first(host).awaitHttp();
        ErlangNode _ = ErlangNode.start(host, "b", 9001);
    }

    @AfterEach
    void close() throws IOException {
        if (hosts != null) {
            hosts.close();
        }
    }

    /// OTP starts its resolver for the first name that it cannot find by itself.
    @Test
    void hostName_isNotInTheHostsFile_resolverIsNotAsked() throws Exception {
        hosts.write(host, "hosts", "127.0.0.1 localhost # h1\n127.0.1.1 h1x h1.test\n");
        ErlangNode a = caller("");
        a.eval("supervisor:terminate_child(kernel_safe_sup, inet_gethost_native_sup).");

        assertThat(a.reaches("b@h1")).isTrue();
        assertThat(a.eval("whereis(inet_gethost_native_sup).")).isEqualTo("undefined");
    }

    @Test
    void alias_isOnLoopbackOutsideTheHostsFile_isDialledThere() throws Exception {
        ErlangNode _ = ErlangNode.start(host, "c@alias", 9002);
        ErlangNode a = caller("");
        a.eval("inet_db:set_lookup([file]), inet_db:add_host({127,0,0,1}, [\"alias\"]).");
        a.eval(timeouts(HANG_MILLIS));

        assertThat(a.reaches("c@alias")).isTrue();
        assertThat(a.eval("net_kernel:node_info(c@alias, address).")).contains("{127,0,0,1}");
    }

    /// The second call would wait for DNS for longer than the test waits for its answer.
    @Test
    void alias_dnsIsSilent_isNotAwaitedAgain() throws Exception {
        ErlangNode _ = ErlangNode.start(host, "c@alias", 9002);
        hosts.write(host, "resolv.conf", "nameserver 127.0.0.1\noptions timeout:30 attempts:5\n");
        host.run("iptables -w -I INPUT -p udp --dport 53 -j DROP".split(" ")).orFail();
        ErlangNode a = caller("");
        a.eval(timeouts(1));
        assertThat(a.reaches("c@alias")).isTrue();

        a.eval("disconnect_node(c@alias), " + timeouts(2 * HANG_MILLIS));
        assertThat(a.reaches("c@alias")).isTrue();
    }

    /// The usual timeout of a probe would last longer than the test waits for the call.
    @Test
    void secondLoopbackAddress_isBlocked_isGivenUpAfterTheShortTimeout() throws Exception {
        hosts.write(host, "hosts", "127.0.0.1 localhost\n");
        host.run("iptables -w -I INPUT -d 127.0.1.1 -j DROP".split(" ")).orFail();
        host.run("sh", "-c", "echo 10 >/proc/sys/net/ipv4/tcp_syn_retries").orFail();
        ErlangNode a = caller("");
        a.eval("inet_db:set_lookup([file]).");
        a.eval(
                "application:set_env(epmesh, times, [{probe_guess, 1}, {all, %d}])."
                        .formatted(2 * HANG_MILLIS));

        assertThat(a.reaches("b@h1")).isTrue();
    }

    private static String timeouts(int resolveMillis) {
        return "application:set_env(epmesh, times, [{resolve_local, %d}, {all, %d}])."
                .formatted(resolveMillis, HANG_MILLIS);
    }

    @Test
    void caller_isBoundToADevice_doesNotDialLoopback() throws Exception {
        hosts.write(host, "hosts", "127.0.0.1 localhost\n127.0.1.1 h1\n");
        ErlangNode a =
                caller("-kernel inet_dist_connect_options '[{bind_to_device,<<\"eth0\">>}]'");

        assertThat(a.reaches("b@h1")).isTrue();
    }

    private ErlangNode caller(String flags) throws Exception {
        String erl =
                "exec erl -epmd_module epmesh_epmd -sname a@h1 -hidden %s %s"
                        .formatted(ErlangNode.SETUP_TIME, flags);
        ErlangNode node = ErlangNode.shell(Workplace.of(host), erl, "a");
        node.awaitStart();
        return node;
    }
}
