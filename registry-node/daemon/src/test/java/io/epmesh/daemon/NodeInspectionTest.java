package io.epmesh.daemon;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.core.adoption.ListeningNode;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.local.NodeInspection;
import io.epmesh.core.local.Nodes;
import io.epmesh.core.local.SelfDescription;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.nodes.FirstProbe;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.names.PeerDescription;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Reads the flags of real processes.
@Tag("integration")
@EnabledOnOs(OS.LINUX)
class NodeInspectionTest {
    private final ScheduledExecutorService scheduler = new ScheduledThreadPoolExecutor(1);
    private final LocalNodes nodes =
            new LocalNodes(new PeerDescription(1, "1", "", List.of("h1"), List.of("127.0.0.1")));

    @AfterEach
    void close() {
        scheduler.shutdownNow();
    }

    @Test
    void inspect_clearTextNodeWithCustomHost_isProbedAtOnce(@TempDir Path directory)
            throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":", -1))
                        .anyMatch(it -> Files.isExecutable(Path.of(it, "erl"))),
                "needs erl");
        try (RunningPeer epmd = RunningPeer.start(directory, Map.of())) {
            String command =
                    "erl +S 1 -sname a@box -setcookie test -noinput -start_epmd false -epmd_port "
                            + epmd.epmdPort();
            Process erl = new ProcessBuilder(command.split(" ", -1)).start();
            try {
                NodeName name = new NodeName("a");
                await("it registers")
                        .until(() -> epmd.epmd().lookup(name) instanceof EpmdResult.Found);

                assertThat(inspect(((EpmdResult.Found) epmd.epmd().lookup(name)).info().port()))
                        .isEqualTo(FirstProbe.AT_ONCE);
            } finally {
                erl.destroyForcibly();
            }
        }
    }

    @Test
    void inspect_unknownFlags_isProbedOnDemand() throws Exception {
        try (ListeningNode node =
                ListeningNode.at(
                        new InetSocketAddress(Nodes.LOOPBACK, 0),
                        new SelfDescription("a", "box", 7))) {
            assertThat(inspect(node.address().getPort())).isEqualTo(FirstProbe.ON_DEMAND);
        }
    }

    private FirstProbe inspect(int port) throws Exception {
        NodeRecord node = Nodes.held(Nodes.node(1, "a", port));
        nodes.put(node);
        CompletableFuture<NodeEvent> result = new CompletableFuture<>();
        new NodeInspection(scheduler, nodes, false).inspect(node, result::complete);
        return ((NodeEvent.Inspected) result.get(HANG.toSeconds(), TimeUnit.SECONDS)).when();
    }
}
