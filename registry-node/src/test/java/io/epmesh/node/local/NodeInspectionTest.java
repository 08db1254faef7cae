package io.epmesh.node.local;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.node.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.names.PeerDescription;
import io.epmesh.node.adoption.ListeningNode;
import io.epmesh.node.daemon.RunningPeer;
import io.epmesh.node.handshake.DistributionHandshake;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The second after which every node is asked never ends here.
@Tag("integration")
@EnabledOnOs(OS.LINUX)
class NodeInspectionTest {
    private final ScheduledExecutorService scheduler =
            new ScheduledThreadPoolExecutor(1) {
                @Override
                public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                    return super.schedule(
                            unit == TimeUnit.MILLISECONDS && delay == 1_000 ? () -> {} : task,
                            delay,
                            unit);
                }
            };
    private final DistributionHandshake handshake = new DistributionHandshake(HANG);
    private final LocalNodes nodes =
            new LocalNodes(new PeerDescription(1, "1", "", List.of("h1"), List.of("127.0.0.1")));
    private final NameLearner learner =
            new NameLearner(handshake, scheduler, nodes, _ -> true, _ -> HANG);

    @AfterEach
    void close() {
        scheduler.shutdownNow();
        handshake.close();
    }

    @Test
    void clearTextNode_withAHostPartOfItsOwn_isAskedWithoutALookup(@TempDir Path directory)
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

                register(((EpmdResult.Found) epmd.epmd().lookup(name)).info().port());

                awaitRealName();
            } finally {
                erl.destroyForcibly();
            }
        }
    }

    @Test
    void nodeWithUnknownFlags_thatALookupMisses_isAsked() throws Exception {
        try (ListeningNode node =
                ListeningNode.at(
                        new InetSocketAddress(Nodes.LOOPBACK, 0),
                        new SelfDescription("a", "box", 7))) {
            register(node.address().getPort());

            var _ = learner.missed("a");

            awaitRealName();
        }
    }

    private void register(int port) {
        Registration node = Nodes.node(1, "a", port);
        assertThat(nodes.registered(node)).isEqualTo(LocalNodes.Admission.PUBLISHED);
        learner.learn(node);
        new NodeInspection(scheduler, nodes, learner, false).request(node);
    }

    private void awaitRealName() {
        await("it is a@box").until(() -> nodes.find("a").orElseThrow().node().host().equals("box"));
    }
}
