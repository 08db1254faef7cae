package io.epmesh.doctor;

import static io.epmesh.doctor.Entries.entry;
import static io.epmesh.doctor.Entries.found;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.api.report.Words;
import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.Report;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The last line of `doctor NODE`, and advice that depends on what the peer can rule out.
class CallersTest {
    private static final InetSocketAddress EPMD = FakeInspector.at("192.0.2.2", 4369);
    private static final InetSocketAddress PORT = FakeInspector.at("192.0.2.2", 9100);
    private static final String OWNER = "2".repeat(32);

    private final FakeInspector inspector = new FakeInspector();

    @BeforeEach
    void aNodeThatIsReached() {
        owner("192.0.2.2", "192.0.2.2", false);
        inspector.nodes.put("b@h2", entry(9100, NodeEntry.State.UP, Optional.of(OWNER)));
        inspector.hosts.put("h2", EPMD.getAddress());
        inspector.hosts.put("192.0.2.2", EPMD.getAddress());
        inspector.ports.put(EPMD, found(9100));
        inspector.handshakes.put(
                PORT, new HandshakeResult.Identified("b@h2", OptionalLong.of(1), Optional.empty()));
    }

    @Test
    void reachedByEpmd_needsNoSetting() {
        assertThat(report().callers())
                .hasValue(
                        "Nodes with -sname and the same cookie can connect to b@h2 from this host.");
    }

    @Test
    void reachedOnlyByTheMesh_needsTheClient_andIsNotWrongWithIt() {
        inspector.ports.clear();
        assertThat(report().callers().orElseThrow()).endsWith(Words.CLIENT_LINE);
        assertThat(report().results()).anyMatch(it -> !it.isOk());
        inspector.shellHasClient = true;
        assertThat(report().results()).allMatch(CheckResult::isOk);
    }

    @Test
    void closedPort_letsNobodyConnect_evenWithTheClient() {
        inspector.handshakes.clear();
        inspector.shellHasClient = true;
        assertThat(report().callers().orElseThrow()).startsWith("No node");
        assertThat(report().results()).anyMatch(it -> !it.isOk());
    }

    @Test
    void closedRelayPort_keepsOutNodesWithTheClient() {
        RouteProber prober = new RouteProber(FullName.parse("b@h2"), Optional.empty(), inspector);
        var _ = prober.dial(PORT);
        List<CheckResult> results = List.of(CheckResult.wrong("relay-port of h2", "", ""));
        assertThat(new Callers(prober, Optional.of(PORT), results).sentence())
                .endsWith("unless they have the Erlang client.");
    }

    @Test
    void reachedOnlyThroughThePeers_isNotWrong_andAdvisesNoOpenPort() {
        InetSocketAddress relay = FakeInspector.at("127.0.0.1", 40000);
        inspector.routes.put("b@h2", relay);
        inspector.handshakes.put(relay, inspector.handshakes.remove(PORT));
        inspector.ports.clear();
        assertThat(report().results()).allMatch(CheckResult::isOk);
        assertThat(report().toString()).doesNotContain("open");
        assertThat(report().callers().orElseThrow()).endsWith("if they have the Erlang client.");
    }

    @Test
    void brokenRouteThroughThePeers_isWrong_althoughTheNodesPortAnswers() {
        inspector.routes.put("b@h2", FakeInspector.at("127.0.0.1", 40000));
        assertThat(report().results())
                .filteredOn(it -> !it.isOk())
                .extracting(CheckResult::step)
                .containsExactly(PortCheck.ROUTE);
        assertThat(report().callers().orElseThrow())
                .endsWith("unless they have the Erlang client.");
    }

    @Test
    void remotePeer_hasOnlyNodesWithTheClient() {
        inspector.ports.clear();
        inspector.hasRemotePeer = true;
        assertThat(report().results()).allMatch(CheckResult::isOk);
    }

    @Test
    void slowPeer_reportsCallersAsUnknown() {
        inspector.isSlow = true;
        assertThat(report().callers()).hasValue(Callers.UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.2, 192.0.2.2, true, behind NAT",
        "192.0.2.2, 192.0.2.2, false, set advertise there",
        "10.0.0.2, 192.0.2.2, false, behind NAT",
        "192.0.2.2, 198.51.100.2, false, set advertise = 198.51.100.2"
    })
    void hostBehindNat_isNotReportedAsContainer(
            String advertise, String gossip, boolean isHere, String advice) {
        owner(advertise, gossip, isHere);
        inspector.handshakes.clear();
        assertThat(report().toString()).contains(advice).doesNotContain("container");
    }

    @Test
    void unknownNodeOfAPeerThatIsUp_doesNotBlameThatPeer() {
        inspector.nodes.clear();
        inspector.ports.put(EPMD, new EpmdResult.NotFound());
        assertThat(report().results().getFirst().advice())
                .startsWith("start it")
                .doesNotContain("peer");
    }

    private void owner(String advertise, String gossip, boolean isHere) {
        PeerEntry owner =
                new PeerEntry(
                        OWNER,
                        List.of("h2"),
                        PeerEntry.State.UP,
                        List.of(advertise),
                        4369,
                        gossip + ":4370",
                        "1",
                        1,
                        1,
                        Optional.empty(),
                        isHere,
                        0,
                        List.of(),
                        List.of());
        inspector.atPort =
                new PortOccupant.Peer(
                        List.of(),
                        List.of(owner),
                        new Status("", true, List.of(), List.of(), DivergenceTimes.Summary.NONE));
    }

    private Report report() {
        return NodeCheck.run(FullName.parse("b@h2"), Optional.empty(), inspector);
    }
}
