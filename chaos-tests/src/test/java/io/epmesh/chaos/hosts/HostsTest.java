package io.epmesh.chaos.hosts;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the harness itself, with the C epmd: a failure here says nothing about peers.
final class HostsTest {

    @SuppressWarnings("NullAway.Init") // set before each test
    private Hosts hosts;

    @BeforeEach
    void start() throws Exception {
        hosts = Hosts.start(2);
        for (Host host : hosts.all()) {
            host.process("epmd").redirectErrorStream(true).start();
            eventually().untilAsserted(() -> host.epmdOf("127.0.0.1").names());
        }
    }

    @AfterEach
    void close() throws Exception {
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void nodes_onTwoHosts_reachEachOtherUntilCut() throws Exception {
        Host h1 = hosts.host(1);
        Host h2 = hosts.host(2);
        try (ErlangNode one = ErlangNode.start(h1, "rabbit", 9101);
                ErlangNode two = ErlangNode.start(h2, "rabbit", 9102)) {
            assertThat(one.fullName()).isEqualTo("rabbit@h1");
            assertThat(two.reaches("rabbit@h1")).isTrue();
            assertThat(h1.epmdOf("h2").lookup("rabbit")).hasValue(9102);
            assertThat(h2.epmdOf("h2").names()).containsExactly("name rabbit at port 9102");

            hosts.cut(h1, h2); // first, or `global` may connect them again in between
            one.eval("erlang:disconnect_node('rabbit@h2').");
            assertThat(one.reachesSoon("rabbit@h2")).isFalse();

            hosts.heal();
            assertThat(one.reaches("rabbit@h2")).isTrue();
        }
    }

    @Test
    void kill_ofANode_unregistersItsName() throws Exception {
        Host h1 = hosts.host(1);
        ErlangNode node = ErlangNode.start(h1, "a", 9101);
        assertThat(h1.epmdOf("h1").lookup("a")).hasValue(9101);

        node.kill();

        eventually().untilAsserted(() -> assertThat(h1.epmdOf("h1").lookup("a")).isEmpty());
    }
}
