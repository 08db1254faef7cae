package io.epmesh.chaos.scenarios;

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
