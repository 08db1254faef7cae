package io.epmesh.epmd.nodes;

import static io.epmesh.epmd.nodes.ProbeReply.Unnamed.DISCONNECTED;
import static io.epmesh.epmd.nodes.ProbeReply.Unnamed.SILENT;
import static io.epmesh.epmd.nodes.SteppedTable.HERE;
import static io.epmesh.epmd.nodes.SteppedTable.earlier;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.epmd.nodes.NodeRecord.Naming;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests cases that the randomized tests do not generate: shared ports, proxies, nodes that may not
/// be probed, and limits.
class ProbeRulesTest {
    private static final NodeName A = new NodeName("a");
    private static final String FAR = "192.0.2.1";
    private static final ProbeReply ITSELF = new ProbeReply.Named("a", "h", OptionalLong.of(77));
    private static final ProbeReply NEIGHBOUR = new ProbeReply.Named("b", "h", OptionalLong.of(77));
    private static final Listener ONE = new Listener(InetAddress.ofLiteral("127.0.0.8"), 1);
    private static final Listener TWO = new Listener(InetAddress.ofLiteral("127.0.0.9"), 2);

    private final SteppedTable nodes = new SteppedTable();

    private NodeRecord a() {
        return nodes.table.node(A).orElseThrow();
    }

    private void checkAfter(Duration time, ProbeReply reply) {
        nodes.pass(time);
        nodes.see();
        nodes.reply(reply);
    }

    @ParameterizedTest
    @CsvSource({"AT_ONCE, 1, 1", "ON_DEMAND, 0, 1", "AFTER_BOOT, 0, 0"})
    void firstProbe_startsWhenTheNodesFlagsAllow(FirstProbe when, int atOnce, int ifMissed) {
        nodes.step(new NodeEvent.Inspected(A, nodes.register("a").id(), List.of(), when));
        assertThat(nodes.socketReads).hasSize(atOnce);
        nodes.step(new NodeEvent.Missed(A));
        assertThat(nodes.socketReads).hasSize(ifMissed);
        nodes.step(new NodeEvent.Needed(A));
        assertThat(nodes.socketReads).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"b, h, 77", "a, g, 77", "a, h, 76"})
    void recoveredNode_replyWithOtherIdentity_isDropped(String name, String host, long creation) {
        nodes.recover(earlier("a", FAR));
        nodes.reply(new ProbeReply.Named(name, host, OptionalLong.of(creation)));

        assertThat(nodes.table.node(A)).isEmpty();
    }

    @Test
    void silentNode_isProbedFiveTimes_butPendingOnlyDuringTheFirst() {
        nodes.register("a");
        checkAfter(NodeTimes.BOOT, SILENT);
        assertThat(a().isPending()).isFalse();

        NodeTimes.RETRIES.forEach(pause -> checkAfter(pause, SILENT));

        assertThat(nodes.table.nextDeadline()).isEqualTo(Now.NEVER);
    }

    @Test
    void sharedPort_addressesAreProbedInTurn() {
        nodes.recover(earlier("a", HERE), ONE, TWO);
        assertThat(nodes.dials).hasSize(1);
        nodes.reply(NEIGHBOUR);
        nodes.reply(ITSELF);

        assertThat(a().state()).isEqualTo(RegistrationState.ADOPTED);
        assertThat(a().boundTo()).contains(TWO.address());
    }

    @Test
    void sharedPort_claimWhileRecordedNodeIsAlive_isRefused() {
        nodes.recover(earlier("a", HERE).withSocket(OptionalLong.of(1)), ONE);
        RecordingOwner twin = nodes.claim("a", 1, HERE);
        nodes.see(ONE, TWO);

        assertThat(twin.refusals).containsExactly("taken");
    }

    @Test
    void sharedPort_silentClaimant_getsTheNameUnlessAnotherSocketIsSilentToo() {
        nodes.recover(earlier("a", HERE), ONE, TWO);
        nodes.reply(ITSELF);

        for (ProbeReply other : List.of(SILENT, NEIGHBOUR)) {
            RecordingOwner claimant = nodes.claim("a", 1, HERE);
            nodes.see(ONE, TWO);
            nodes.reply(SILENT);
            nodes.reply(other);
            assertThat(claimant.granted).hasSize(other == SILENT ? 0 : 1);
        }
    }

    @Test
    void pausedNode_isUnlistedButKeepsItsNameForADay_withoutFillingItsListenQueue() {
        nodes.recover(earlier("a", FAR));
        nodes.reply(ITSELF);
        checkAfter(NodeTimes.CHECK, SILENT);
        assertThat(a().isListed()).isTrue();

        int checks = 0;
        for (int second = 0; second < 86_400; second++) {
            nodes.pass(Duration.ofSeconds(1));
            if (!nodes.socketReads.isEmpty()) {
                checkAfter(Duration.ZERO, SILENT);
                checks++;
            }
        }

        assertThat(checks).isBetween(10, 64);
        assertThat(a().state()).isEqualTo(RegistrationState.UNDECIDED);
        nodes.step(new NodeEvent.Stopped(A));
        assertThat(nodes.table.node(A)).isEmpty();
    }

    @Test
    void containersThatHaveSwappedAddresses_doNotBlockEachOther() {
        nodes.recover(earlier("a", FAR));
        nodes.recover(earlier("b", "192.0.2.2"));
        List<RecordingOwner> successors =
                List.of(nodes.claim("a", 1, "192.0.2.2"), nodes.claim("b", 1, FAR));

        successors.forEach(_ -> nodes.reply(ProbeReply.Unnamed.DECLINED));
        successors.forEach(_ -> checkAfter(Duration.ZERO, DISCONNECTED));

        assertThat(successors).allMatch(it -> it.granted.size() == 1);
    }

    /// If its peer is slow, the Erlang client first registers over plain EPMD, which carries no
    /// creation. Only its later session shows whether it is the recovered node or a new one.
    @ParameterizedTest
    @CsvSource({"77, true", "5000, false"})
    void sessionTakeover_keepsRegistrationTimeOnlyIfCreationMatches(long creation, boolean isSame) {
        nodes.recover(earlier("a", FAR).with(Naming.DECLINED));
        RecordingOwner plain = new RecordingOwner();
        plain.secret = Optional.of("first");
        plain.atEnd = () -> {};
        RecordingOwner session = new RecordingOwner();
        session.secret = Optional.of("second");
        session.resume = plain.secret;
        session.host = Optional.of("h");
        session.creation = OptionalLong.of(creation);

        nodes.claim("a", PortInfo.ofErlangNode(1), FAR, plain);
        nodes.claim("a", PortInfo.ofErlangNode(1), FAR, session);

        assertThat(session.granted.getFirst().since())
                .isEqualTo(isSame ? Instant.EPOCH : nodes.wall);
    }

    @Test
    void claim_onlyProxyOfOldNodeRemains_isGranted() {
        nodes.recover(earlier("a", FAR));
        nodes.reply(DISCONNECTED);
        RecordingOwner successor = nodes.claim("a", 2, FAR);
        checkAfter(Duration.ZERO, DISCONNECTED);

        assertThat(successor.granted).hasSize(1);
    }

    @Test
    void runningProgram_thatNeverRegisters_losesTheReservation() {
        nodes.recover(earlier("a", FAR).with(Naming.DECLINED));
        nodes.reply(DISCONNECTED);
        checkAfter(NodeTimes.RESERVED.dividedBy(2), DISCONNECTED);
        assertThat(a().state()).isEqualTo(RegistrationState.UNDECIDED);

        checkAfter(NodeTimes.RESERVED.dividedBy(2), DISCONNECTED);

        assertThat(nodes.table.node(A)).isEmpty();
    }

    @Test
    void containerNode_probesNotAllowed_keepsRegistrationTime() {
        nodes.mayProbe = false;
        nodes.recover(earlier("a", FAR));
        assertThat(nodes.table.active()).isEmpty();

        assertThat(nodes.claim("a", 1, FAR).granted.getFirst().since()).isEqualTo(Instant.EPOCH);
        assertThat(nodes.dials).isEmpty();
        assertThat(nodes.table.nextDeadline()).isEqualTo(Now.NEVER);
    }

    @Test
    void unreadableSockets_dropNoAdoptedNode() {
        nodes.mayProbe = false;
        nodes.recover(earlier("a", HERE).withSocket(OptionalLong.of(1)), ONE);
        for (int i = 0; i < 3; i++) {
            nodes.pass(NodeTimes.RESERVED);
            nodes.see();
        }

        assertThat(a().state()).isEqualTo(RegistrationState.ADOPTED);
    }

    @Test
    void dialLimit_reached_doesNotDelayCheckForAClaim() {
        for (int i = 0; i <= ProbeRules.MAX_DIALS; i++) {
            nodes.recover(earlier("n" + i, FAR));
        }
        nodes.recover(earlier("a", FAR));
        nodes.reply(SILENT);
        assertThat(nodes.dials).hasSize(ProbeRules.MAX_DIALS);

        nodes.claim("a", 2, FAR);
        nodes.see();

        assertThat(nodes.dials.getLast().node().name()).isEqualTo(A);
    }

    @Test
    void claim_whileOthersKeepArriving_isRefusedByItsOwnCheck() {
        nodes.recover(earlier("a", HERE).withSocket(OptionalLong.of(1)), ONE);
        RecordingOwner first = nodes.claim("a", 2, HERE);
        RecordingOwner second = nodes.claim("a", 3, HERE);
        nodes.see(ONE);

        assertThat(first.refusals).containsExactly("taken");
        assertThat(second.refusals).isEmpty();
    }
}
