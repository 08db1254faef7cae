package io.epmesh.node.adoption;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.system.ListeningSockets;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.node.handshake.DistributionHandshake;
import io.epmesh.node.handshake.Handshakes;
import io.epmesh.node.local.SelfDescription;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class UndecidedNodesTest {
    private static final SelfDescription A = new SelfDescription("a", "h", 77);

    private static final int MANY = 30;

    /// A handshake's deadline passes at once while the node is silent, and otherwise never.
    private final DistributionHandshake handshake =
            Handshakes.timedBy(_ ->
                    this.isSilent
                            ? CompletableFuture.completedFuture(null)
                            : new CompletableFuture<>());

    private final List<RecordedNode> proven = new ArrayList<>();
    private final List<RecordedNode> givenUp = new ArrayList<>();

    /// Runs before each round, just before the listening sockets are read.
    private Runnable beforeRound = () -> {};

    private int rounds;
    private boolean isSilent;

    @AfterEach
    void close() {
        handshake.close();
    }

    private void ask(RecordedNode node, int times) throws InterruptedException {
        Prover prover =
                new Prover(
                        handshake,
                        ports -> {
                            rounds++;
                            beforeRound.run();
                            return ListeningSockets.read(ports);
                        },
                        InetAddress::isLoopbackAddress,
                        PortInfo::isBeam);
        UndecidedNodes late =
                new UndecidedNodes(
                        List.of(node),
                        prover,
                        Collections.nCopies(times, Duration.ZERO),
                        _ -> HANG);
        while (late.pause().isPresent()) {
            late.runRound(proven::add, givenUp::add);
        }
    }

    @Test
    void runRound_nodeThatAnswersLate_isProvenOnceAndAskedNoMore() throws Exception {
        try (ListeningNode node = ListeningNode.withDescription(A)) {
            node.freeze();
            isSilent = true;
            beforeRound =
                    () -> {
                        if (rounds == 3) {
                            node.thaw();
                            isSilent = false;
                        }
                    };
            RecordedNode remembered = node.remembered().withDescription(A);
            ask(remembered, MANY);
            assertThat(proven).containsExactly(remembered);
            assertThat(givenUp).isEmpty();
            assertThat(rounds).isEqualTo(3);
        }
    }

    @Test
    void runRound_nodeThatIsDisproven_isGivenUpAtOnce() throws Exception {
        try (ListeningNode node =
                ListeningNode.withDescription(new SelfDescription("a", "h", 78))) {
            RecordedNode remembered = node.remembered().withDescription(A);
            ask(remembered, MANY);
            assertThat(proven).isEmpty();
            assertThat(givenUp).containsExactly(remembered);
            assertThat(rounds).isOne();
        }
    }

    @Test
    void runRound_nodeThatStaysSilent_isGivenUpInTheEnd() throws Exception {
        try (ListeningNode node = ListeningNode.silent()) {
            isSilent = true;
            RecordedNode remembered = node.remembered().withDescription(A);
            ask(remembered, 2);
            assertThat(proven).isEmpty();
            assertThat(givenUp).containsExactly(remembered);
            assertThat(rounds).isEqualTo(2);
        }
    }

    @Test
    void pauses_growAndEnd() {
        assertThat(UndecidedNodes.PAUSES).isSorted().doesNotHaveDuplicates();
        assertThat(UndecidedNodes.PAUSES.stream().reduce(Duration::plus))
                .isEqualTo(Optional.of(Duration.ofSeconds(36)));
    }
}
