package io.epmesh.chaos.manual;

import static io.epmesh.chaos.hosts.Polling.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.NodeKind;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests that checks of a mapped port do not end a C node that exits after a failed handshake. The
/// node does not register, so the mesh cannot know that it is a C node.
///
/// A probe stays unnoticed only if it closes its socket before the kernel sends a delayed ACK, so
/// this test needs an idle machine.
@Tag("timing")
@SuppressWarnings("NullAway.Init") // the fields are set before each test
final class MappedCNodeTest {
    @AutoClose private Hosts hosts;
    private RecipeRun run;

    @BeforeEach
    void start() throws Exception {
        hosts = Hosts.start(2);
        hosts.write(hosts.host(1), "hosts", "127.0.0.1 localhost\n127.0.1.1 h1\n");
        run = new RecipeRun(hosts);
        follow("h1$ epmesh keys new mesh.pem");
        follow("h1$ epmesh start --key-file mesh.pem --advertise 10.0.0.1");
    }

    @Test
    void addNode_runningCNode_leavesItReachable() throws Exception {
        startCNode(hosts.host(2));
        follow("h1$ epmesh add-node c@h2 10.0.0.2:9100");
        assertConnects("c@h2");
    }

    @Test
    void doctor_runningCNode_leavesItReachable() throws Exception {
        follow("h1$ epmesh add-node c@h2 10.0.0.2:9100");
        startCNode(hosts.host(2));
        follow("h1$ epmesh doctor || true");
        assertConnects("c@h2");
    }

    @Test
    void client_hostNameResolvesToLoopback_connectsToALocalCNode() throws Exception {
        follow("h1$ epmesh add-node c@h1 9100");
        startCNode(hosts.host(1));
        assertConnects("c@h1");
    }

    private static void startCNode(Host host) throws Exception {
        Path output = host.directory().resolve("c.out");
        host.process(NodeKind.cNode(), "c", "once", "9100").redirectOutput(output.toFile()).start();
        eventually().untilAsserted(() -> assertThat(output).content().contains("=> "));
    }

    private void assertConnects(String node) throws Exception {
        follow("h1$ eval \"$(epmesh env --client)\"\nh1$ erl -sname a");
        String connect =
                "erlang:set_cookie(%1$s, chaos), net_kernel:connect_node(%1$s).".formatted(node);
        assertThat(run.node("a").eval(connect)).isEqualTo("true");
    }

    private void follow(String lines) throws Exception {
        run.follow(Recipe.parse("```\n" + lines + "\n```\n"));
    }
}
