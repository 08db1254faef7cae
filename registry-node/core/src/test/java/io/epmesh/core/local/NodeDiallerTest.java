package io.epmesh.core.local;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.base.Waits.HANG_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.handshake.FakeNode;
import io.epmesh.epmd.handshake.Handshakes;
import io.epmesh.epmd.handshake.ManualTimers;
import io.epmesh.epmd.nodes.NodeEffect;
import io.epmesh.epmd.nodes.NodeEvent;
import io.epmesh.epmd.nodes.NodeRecord;
import io.epmesh.epmd.nodes.NodeTimes;
import io.epmesh.epmd.nodes.ProbeReply;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeDiallerTest {
    private final ServerSocket node = new ServerSocket(0, 5, Nodes.LOOPBACK);
    private final CompletableFuture<ProbeReply> reply = new CompletableFuture<>();

    NodeDiallerTest() throws IOException {
        node.setSoTimeout(HANG_MILLIS);
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    private void dial(DistributionHandshake handshake, boolean asksName) {
        NodeRecord a = Nodes.held(Nodes.node(1, "a", node.getLocalPort()));
        new NodeDialler(handshake, reply::completeExceptionally)
                .dial(
                        new NodeEffect.Dial(a, 1, Nodes.LOOPBACK, asksName),
                        it -> reply.complete(((NodeEvent.Replied) it).reply()));
    }

    @Test
    void dial_refusalAfterTheDeadline_isReportedAsDeclined() throws Exception {
        ManualTimers timers = new ManualTimers();
        try (DistributionHandshake handshake = Handshakes.timedBy(timers::sleep)) {
            dial(handshake, true);
            try (Socket probe = FakeNode.afterClientHello(node)) {
                assertThat(probe.getInputStream().read()).as("the question").isZero();
                timers.pass();
                assertThat(timers.next()).isEqualTo(NodeTimes.LATE_ANSWER);
                probe.getOutputStream()
                        .write("\0\fsnot_allowed".getBytes(StandardCharsets.US_ASCII));

                assertThat(reply).succeedsWithin(HANG).isEqualTo(ProbeReply.Unnamed.DECLINED);
            }
        }
    }

    @Test
    void portCheck_runningNode_sendsNothing() throws Exception {
        try (DistributionHandshake handshake = new DistributionHandshake(HANG, Optional::empty)) {
            dial(handshake, false);
            try (Socket knock = node.accept()) {
                assertThat(knock.getInputStream().readAllBytes()).isEmpty();
            }

            assertThat(reply).succeedsWithin(HANG).isEqualTo(ProbeReply.Unnamed.DISCONNECTED);
        }
    }

    @Test
    void portCheck_pausedNode_reportsSilent() {
        try (DistributionHandshake handshake =
                new DistributionHandshake(Duration.ofMillis(20), Optional::empty)) {
            dial(handshake, false);

            assertThat(reply).succeedsWithin(HANG).isEqualTo(ProbeReply.Unnamed.SILENT);
        }
    }
}
