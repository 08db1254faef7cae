package io.epmesh.node.adoption;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.system.ListeningSockets;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.node.adoption.Prover.Contest;
import io.epmesh.node.handshake.DistributionHandshake;
import io.epmesh.node.handshake.Handshakes;
import io.epmesh.node.local.SelfDescription;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class ProverTest {
    private static final SelfDescription A = new SelfDescription("a", "h", 77);

    private final DistributionHandshake handshake = new DistributionHandshake(HANG);
    private final Prover prover =
            new Prover(
                    handshake,
                    ListeningSockets::read,
                    InetAddress::isLoopbackAddress,
                    PortInfo::isBeam);
    private final Prover blind =
            new Prover(
                    handshake,
                    _ -> Optional.empty(),
                    InetAddress::isLoopbackAddress,
                    PortInfo::isBeam);

    @AfterEach
    void close() {
        handshake.close();
    }

    private static Proof prove(Prover by, RecordedNode node) throws InterruptedException {
        return Objects.requireNonNull(by.prove(List.of(node), HANG).get(node));
    }

    private static OptionalLong socket(int port) {
        return ListeningSockets.read(Set.of(port)).orElseThrow().soleInodeAt(port);
    }

    @Test
    void prove_sameSocketListens_needsNoHandshake() throws Exception {
        try (ListeningNode node = ListeningNode.silent()) {
            assertThat(prove(prover, node.remembered().withSocket(socket(node.port()))))
                    .isEqualTo(Proof.PROVEN);
        }
    }

    @Test
    void prove_anotherSocketAtThePort_isNoProof() throws Exception {
        RecordedNode remembered;
        InetSocketAddress address;
        try (ListeningNode node = ListeningNode.silent()) {
            remembered = node.remembered().withSocket(socket(node.port()));
            address = node.address();
        }
        assertThat(prove(prover, remembered)).isEqualTo(Proof.NONE);
        try (ListeningNode _ = ListeningNode.at(address, new SelfDescription("b", "h", 78))) {
            assertThat(prove(prover, remembered)).isEqualTo(Proof.NONE);
            assertThat(prove(prover, remembered.withDescription(A))).isEqualTo(Proof.NONE);
        }
    }

    @Test
    void prove_sameNameAndCreation_isProof() throws Exception {
        try (ListeningNode node = ListeningNode.withDescription(A)) {
            assertThat(prove(prover, node.remembered().withDescription(A))).isEqualTo(Proof.PROVEN);
            assertThat(prove(blind, node.remembered().withDescription(A))).isEqualTo(Proof.PROVEN);
        }
    }

    @Test
    void prove_sameNameOfAnotherCreationOrHost_isNoProof() throws Exception {
        try (ListeningNode node = ListeningNode.withDescription(A)) {
            assertThat(
                            prove(
                                    prover,
                                    node.remembered()
                                            .withDescription(new SelfDescription("a", "h", 76))))
                    .isEqualTo(Proof.NONE);
            assertThat(
                            prove(
                                    prover,
                                    node.remembered()
                                            .withDescription(new SelfDescription("a", "g", 77))))
                    .isEqualTo(Proof.NONE);
        }
    }

    @Test
    void prove_onAnotherOwnAddress_isFoundThere() throws Exception {
        InetSocketAddress elsewhere = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.9"), 0);
        try (ListeningNode node = ListeningNode.at(elsewhere, A)) {
            assertThat(prove(prover, node.remembered().withDescription(A))).isEqualTo(Proof.PROVEN);
        }
    }

    @Test
    void prove_noDescriptionAndNoSocketKnown_isNoProof() throws Exception {
        try (ListeningNode node = ListeningNode.withDescription(A)) {
            assertThat(prove(prover, node.remembered())).isEqualTo(Proof.NONE);
        }
    }

    @Test
    void prove_socketsUnreadable_leavesANodeKnownOnlyBySocketUnchecked() throws Exception {
        try (ListeningNode node = ListeningNode.silent()) {
            assertThat(prove(blind, node.remembered().withSocket(socket(node.port()))))
                    .isEqualTo(Proof.UNCHECKED);
        }
    }

    @Test
    void prove_portZero_isNoProof() throws Exception {
        assertThat(prove(prover, ListeningNode.remembered(0).withDescription(A)))
                .isEqualTo(Proof.NONE);
    }

    @Test
    void prove_silence_differsFromAClosedPort() throws Exception {
        try (ListeningNode node = ListeningNode.silent();
                DistributionHandshake brief = Handshakes.impatient()) {
            Prover impatient =
                    new Prover(
                            brief,
                            ListeningSockets::read,
                            InetAddress::isLoopbackAddress,
                            PortInfo::isBeam);
            assertThat(prove(impatient, node.remembered().withDescription(A)))
                    .isEqualTo(Proof.UNIDENTIFIED);
        }
    }

    @Test
    void prove_pastTheTimeout_countsAsUnidentified() throws Exception {
        try (ListeningNode node = ListeningNode.silent()) {
            RecordedNode remembered = node.remembered().withDescription(A);
            assertThat(prover.prove(List.of(remembered), Duration.ofMillis(10)))
                    .containsExactlyEntriesOf(Map.of(remembered, Proof.UNIDENTIFIED));
        }
    }

    private static Contest contest(Prover by, RecordedNode node, int port, String source)
            throws Exception {
        return by.contest(node, PortInfo.ofErlangNode(port), InetAddress.ofLiteral(source)).get();
    }

    @Test
    void contest_samePort_isTheSameNode() throws Exception {
        try (ListeningNode node = ListeningNode.withDescription(A)) {
            RecordedNode bySocket = node.remembered().withSocket(socket(node.port()));
            assertThat(contest(prover, bySocket, node.port(), "127.0.0.1"))
                    .isEqualTo(new Contest(Proof.PROVEN, true));
            assertThat(
                            contest(
                                    blind,
                                    node.remembered().withDescription(A),
                                    node.port(),
                                    "127.0.0.1"))
                    .isEqualTo(new Contest(Proof.PROVEN, true));
        }
    }

    @Test
    void contest_anotherPortOrHost_isAnother() throws Exception {
        try (ListeningNode node = ListeningNode.withDescription(A)) {
            RecordedNode bySocket = node.remembered().withSocket(socket(node.port()));
            assertThat(contest(prover, bySocket, node.port() ^ 1, "127.0.0.1"))
                    .isEqualTo(new Contest(Proof.PROVEN, false));
            assertThat(contest(prover, bySocket, node.port(), "192.0.2.1"))
                    .isEqualTo(new Contest(Proof.PROVEN, false));
            assertThat(contest(prover, bySocket, node.port(), "::1"))
                    .isEqualTo(new Contest(Proof.PROVEN, true));
        }
    }

    @Test
    void contest_twoListenAtThePort_cannotBeTheSameForSure() throws Exception {
        try (ListeningNode node = ListeningNode.withDescription(A)) {
            RecordedNode bySocket = node.remembered().withSocket(socket(node.port()));
            InetSocketAddress beside =
                    new InetSocketAddress(InetAddress.ofLiteral("127.0.0.9"), node.port());
            try (ListeningNode _ = ListeningNode.at(beside, new SelfDescription("a", "h", 78))) {
                assertThat(contest(prover, bySocket, node.port(), "127.0.0.1"))
                        .isEqualTo(new Contest(Proof.PROVEN, false));
            }
        }
    }
}
