package io.epmesh.node.local;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.base.Waits.HANG_MILLIS;
import static io.epmesh.node.Polling.await;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.epmd.protocol.Registration;
import io.epmesh.names.PeerDescription;
import io.epmesh.node.handshake.DistributionHandshake;
import io.epmesh.node.handshake.FakeNode;
import io.epmesh.node.handshake.Handshakes;
import io.epmesh.node.handshake.ManualTimers;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NameLearnerTest {
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();
    private final ManualTimers timers = new ManualTimers();
    private final DistributionHandshake handshake = Handshakes.timedBy(timers::sleep);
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
    void adoptedNode_registersAgainBeforeItRefuses_isAskedOnce() throws Exception {
        try (ServerSocket node = new ServerSocket(0, 5, Nodes.LOOPBACK);
                Socket question = handOverDuringQuestion(node)) {
            question.getOutputStream().write("\0\fsnot_allowed".getBytes(US_ASCII));

            await("no lookup waits for it").until(() -> !learner.isPending("a"));
            assertNoQuestion(node);
        }
    }

    @Test
    void adoptedNode_registersAgainAndDoesNotAnswer_isAskedAgain() throws Exception {
        try (ServerSocket node = new ServerSocket(0, 5, Nodes.LOOPBACK)) {
            handOverDuringQuestion(node).close();

            node.accept().close();
        }
    }

    @Test
    void node_refusesAfterTheDeadline_isAskedOnce() throws Exception {
        try (ServerSocket node = new ServerSocket(0, 5, Nodes.LOOPBACK)) {
            node.setSoTimeout(HANG_MILLIS);
            Registration slow = Nodes.node(1, "a", node.getLocalPort());
            nodes.registered(slow);
            askAtOnce(slow);
            try (Socket question = FakeNode.afterClientHello(node)) {
                assertThat(question.getInputStream().read()).as("the question").isZero();
                timers.pass();
                assertThat(timers.next()).as("the grace").isEqualTo(Duration.ofSeconds(10));

                question.getOutputStream().write("\0\fsnot_allowed".getBytes(US_ASCII));

                await("the refusal counts").until(() -> nodes.hasDeclined(slow));
                assertNoQuestion(node);
            }
        }
    }

    /// Behind a proxy, a connection can outlive its node.
    @Test
    void newNode_atThePortOfAnOpenQuestion_isAskedWithoutWaiting() throws Exception {
        try (ServerSocket port = new ServerSocket(0, 5, Nodes.LOOPBACK)) {
            port.setSoTimeout(HANG_MILLIS);
            Registration ended = Nodes.node(1, "a", port.getLocalPort());
            Registration restarted = Nodes.node(2, "a", port.getLocalPort());
            nodes.registered(ended);
            askAtOnce(ended);

            try (Socket _ = FakeNode.afterClientHello(port)) {
                nodes.unregistered(ended);
                nodes.registered(restarted);
                askAtOnce(restarted);

                port.accept().close();
            }
        }
    }

    /// Looks for longer than the pause before a first retry.
    private static void assertNoQuestion(ServerSocket node) throws Exception {
        node.setSoTimeout(600);
        assertThatThrownBy(node::accept).isInstanceOf(SocketTimeoutException.class);
    }

    /// Returns the connection of the first question, once the second is due.
    private Socket handOverDuringQuestion(ServerSocket node) throws Exception {
        node.setSoTimeout(HANG_MILLIS);
        Registration adopted = Nodes.node(1, "a", node.getLocalPort());
        Registration successor = Nodes.successor(adopted);
        nodes.adopted(adopted, Optional.empty());
        askAtOnce(adopted);
        Socket question = FakeNode.afterClientHello(node);
        nodes.handedOver(adopted, successor);
        askAtOnce(successor);
        return question;
    }

    private void askAtOnce(Registration registration) throws Exception {
        learner.learn(registration);
        learner.inspected(registration, List.of(), FirstQuestion.AT_ONCE);
        scheduler.submit(() -> {}).get();
    }
}
