package io.epmesh.doctor;

import static io.epmesh.doctor.Entries.entry;
import static io.epmesh.doctor.Entries.found;
import static io.epmesh.doctor.Entries.self;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.epmesh.addon.relay.api.CableSamples;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.NodePair;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.api.config.Setting;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodePattern;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeCheckTest {
    private static final InetSocketAddress EPMD = FakeInspector.at("192.0.2.2", 4369);
    private static final InetSocketAddress PORT = FakeInspector.at("192.0.2.2", 9100);

    private final FakeInspector inspector = new FakeInspector();

    @BeforeEach
    void aNodeThatIsReached() {
        inspector.atPort =
                new PortOccupant.Peer(
                        List.of(),
                        List.of(),
                        new Status("", true, List.of(), List.of(), DivergenceTimes.Summary.NONE));
        inspector.nodes.put("b@h2", entry(9100, NodeEntry.State.UP));
        inspector.hosts.put("h2", EPMD.getAddress());
        inspector.hosts.put("192.0.2.2", EPMD.getAddress());
        inspector.ports.put(EPMD, found(9100));
        inspector.handshakes.put(
                PORT, new HandshakeResult.Identified("b@h2", OptionalLong.of(1), Optional.empty()));
    }

    @Test
    void run_allIsOk_saysSo() {
        assertThat(results()).allMatch(CheckResult::isOk);
        assertThat(results())
                .extracting(it -> it.step() + ": " + it.text())
                .containsExactly(
                        "mesh: b@h2 is at 192.0.2.2 port 9100",
                        "host: h2 is 192.0.2.2",
                        "epmd: its host's epmd says port 9100",
                        "distribution port: b@h2 answers there");
    }

    @Test
    void run_copyIsListed_andTheNamedHostsEpmdHasTheNode_checksThatNode() {
        NodeEntry copy = entry(9200, NodeEntry.State.UP).at("192.0.2.1");
        inspector.nodes.put("b@h2", copy.inDoubt(List.of("192.0.2.1")));
        inspector.listed.put(Scope.MESH, List.of(copy));

        assertThat(wrong()).isEmpty();
        assertThat(results())
                .extracting(CheckResult::text)
                .anyMatch(it -> it.contains("192.0.2.1 port 9200, but here 'h2' means another"))
                .contains("b@h2 answers there");
    }

    @Test
    void run_twoHostsListTheResolvedAddress_checksTheNodeThatItsEpmdHas() {
        List<String> floating = List.of("192.0.2.2");
        NodeEntry former =
                entry(9200, NodeEntry.State.UP)
                        .at("192.0.2.1")
                        .as(NodeEntry.EntryRank.WINNER)
                        .inDoubt(floating);
        NodeEntry present =
                entry(9100, NodeEntry.State.UP).as(NodeEntry.EntryRank.LOSER).inDoubt(floating);
        inspector.nodes.put("b@h2", former);
        inspector.listed.put(Scope.MESH, List.of(former, present));

        assertThat(results()).extracting(CheckResult::text).contains("b@h2 answers there");
    }

    @Test
    void run_onlyEntryLoses_namesIt() {
        NodeEntry copy = entry(9200, NodeEntry.State.UP).at("192.0.2.1");
        inspector.nodes.clear();
        inspector.ports.clear();
        inspector.listed.put(Scope.MESH, List.of(copy.as(NodeEntry.EntryRank.LOSER)));

        assertThat(wrong()).anyMatch(it -> it.startsWith("mesh: a node called b@h2 is at"));
    }

    @Test
    void run_peerDoesNotAnswerTheLookup_isNotChecked() {
        inspector.isSlow = true;
        assertThat(results())
                .extracting(CheckResult::isOk, CheckResult::isChecked, CheckResult::text)
                .containsExactly(tuple(false, false, "not checked: no answer in time"));
    }

    @Test
    void run_nodeOfAHostWithoutAPeer_isNotWrong() {
        inspector.nodes.clear();
        assertThat(wrong()).isEmpty();
        assertThat(results().getFirst().text()).isEqualTo("no peer knows b@h2");
    }

    @Test
    void run_nodeOfAHostWithoutAPeer_throughAForwardedPort_isWrong() {
        inspector.nodes.clear();
        inspector.hasRemotePeer = true;
        inspector.isForwarded = true;
        assertThat(wrong())
                .containsExactly(
                        "route through the peers: EPMESH_VIA leads only to nodes that the mesh knows");
    }

    @Test
    void run_nodeOfThisHostThatListensOnLoopback_isNotWrong() {
        InetSocketAddress epmd = FakeInspector.at("127.0.0.1", 4369);
        NodeEntry listed = entry(9100, NodeEntry.State.UP, Optional.of(self().id()));
        inspector.atPort =
                new PortOccupant.Peer(
                        List.of(),
                        List.of(self()),
                        new Status("", true, List.of(), List.of(), DivergenceTimes.Summary.NONE));
        inspector.nodes.put(
                "b@h2",
                new NodeEntry(
                        listed.node(),
                        listed.hostIs(),
                        listed.address(),
                        listed.port(),
                        listed.type(),
                        listed.source(),
                        listed.state(),
                        listed.peer(),
                        listed.creation(),
                        listed.since(),
                        listed.protocol(),
                        listed.rank(),
                        true,
                        Optional.of("127.0.0.1"),
                        false,
                        List.of(),
                        List.of(),
                        Optional.empty()));
        inspector.hosts.put("h2", epmd.getAddress());
        inspector.ports.put(epmd, found(9100));
        inspector.handshakes.put(
                FakeInspector.at("127.0.0.1", 9100), inspector.handshakes.remove(PORT));

        assertThat(wrong()).isEmpty();
    }

    @Test
    void run_nodeThatListensOnLoopbackAndIsNamedSo_isNotWrong() {
        InetSocketAddress epmd = FakeInspector.at("127.0.0.1", 4369);
        inspector.nodes.put("b@localhost", entry(9100, NodeEntry.State.UP));
        inspector.routes.put("b@localhost", FakeInspector.at("127.0.0.1", 9100));
        inspector.hosts.put("localhost", epmd.getAddress());
        inspector.ports.put(epmd, found(9100));
        inspector.handshakes.clear();
        inspector.handshakes.put(
                FakeInspector.at("127.0.0.1", 9100),
                new HandshakeResult.Identified(
                        "b@localhost", OptionalLong.of(1), Optional.empty()));

        assertThat(
                        NodeCheck.run(FullName.parse("b@localhost"), Optional.empty(), inspector)
                                .results())
                .allMatch(CheckResult::isOk)
                .anyMatch(it -> it.advice().contains("other hosts do not see it"));
    }

    @Test
    void run_noLocalPeer_fallsBackToEpmd() {
        inspector.atPort = new PortOccupant.Nothing("Connection refused");
        assertThat(wrong()).containsExactly("mesh: no peer answers on port 4369 of this host");
        assertThat(results()).last().extracting(CheckResult::step).isEqualTo("port by epmd");
    }

    @Test
    void run_notRunning_listsOtherNodesOfItsHost() {
        inspector.nodes.clear();
        inspector.ports.put(EPMD, new EpmdResult.NotFound());
        inspector.names.put(
                EPMD,
                List.of(
                        new NamedPort(new io.epmesh.epmd.protocol.NodeName("mq10"), 25672),
                        new NamedPort(new io.epmesh.epmd.protocol.NodeName("mq9"), 25673)));
        assertThat(wrong())
                .containsExactly(
                        "mesh: no peer knows b@h2",
                        "epmd: node 'b' is not registered at port 4369 of h2; other nodes there: mq9, mq10");
        inspector.names.clear();
        assertThat(wrong()).last().asString().endsWith("other nodes there: unknown");
        inspector.names.put(EPMD, List.of());
        assertThat(wrong()).last().asString().endsWith("other nodes there: none");
    }

    @Test
    void run_orphaned_isReported() {
        inspector.nodes.put("b@h2", entry(9100, NodeEntry.State.ORPHANED));
        assertThat(wrong())
                .containsExactly("mesh: b@h2 is known, but the peer of its host is not answering");
    }

    @Test
    void run_hostUnknown_isReported() {
        inspector.hosts.remove("h2");
        assertThat(wrong()).containsExactly("host: 'h2' does not resolve on this host");
    }

    @Test
    void run_epmdClosedOrIgnoringUs_isReported() {
        inspector.ports.clear();
        assertThat(wrong()).containsExactly("epmd: port 4369 of h2: Connection refused");
        inspector.ports.put(EPMD, new EpmdResult.Ignored());
        assertThat(wrong()).containsExactly("epmd: the epmd of h2 does not answer this host");
    }

    @Test
    void run_distributionPortClosed_isReported() {
        inspector.handshakes.clear();
        assertThat(wrong())
                .containsExactly("distribution port: port 9100 of 192.0.2.2: Connection refused");
    }

    /// The node's registration is live, so the node runs. It must be in another network, or bound
    /// to another address.
    @Test
    void run_localNodeWithClosedPort_suspectsAnotherNetwork() {
        PeerEntry self = self();
        inspector.atPort =
                new PortOccupant.Peer(
                        List.of(),
                        List.of(self),
                        new Status("", true, List.of(), List.of(), DivergenceTimes.Summary.NONE));
        inspector.handshakes.clear();
        assertThat(results())
                .last()
                .extracting(CheckResult::advice)
                .asString()
                .contains("open the");
        inspector.own.add(PORT.getAddress());
        inspector.nodes.put("b@h2", entry(9100, NodeEntry.State.UP, Optional.of(self.id())));
        assertThat(results())
                .last()
                .extracting(CheckResult::advice)
                .asString()
                .contains("in another network");
    }

    @Test
    void run_differentNodeOnThePort_isReported() {
        inspector.handshakes.put(
                PORT,
                new HandshakeResult.Identified("c@h2", OptionalLong.empty(), Optional.empty()));
        assertThat(wrong()).containsExactly("distribution port: the node on port 9100 is c@h2");
        inspector.handshakes.put(
                PORT,
                new HandshakeResult.Identified(
                        "b@h2.example", OptionalLong.empty(), Optional.empty()));
        assertThat(results()).last().extracting(CheckResult::advice).asString().contains("-sname");
    }

    @Test
    void run_tls_isOk() {
        inspector.handshakes.put(PORT, new HandshakeResult.Encrypted());
        assertThat(results()).allMatch(CheckResult::isOk);
        assertThat(results()).last().asString().contains("inet_tls");
    }

    @Test
    void run_nodeWithAnAllowList_isOk() {
        inspector.handshakes.put(PORT, new HandshakeResult.NotAllowed(false));
        assertThat(results()).allMatch(CheckResult::isOk);
        assertThat(results()).last().asString().contains("net_kernel:allow/1");
    }

    /// A suspended node keeps its registration and its listening socket, but does not answer the
    /// handshake.
    @Test
    void run_stoppedNode_isWrong() {
        inspector.handshakes.put(PORT, new HandshakeResult.Accepts());
        assertThat(wrong())
                .containsExactly(
                        "distribution port: port 9100 accepts connections, but does not answer like"
                                + " a node");
    }

    @Test
    void run_mappingToAClosedPort_advisesToCorrectIt() {
        inspector.nodes.put(
                "b@h2",
                entry(NodeEntry.Source.MAPPING, NodeEntry.Type.NORMAL, NodeEntry.Protocol.MODERN));
        inspector.handshakes.clear();
        assertThat(results())
                .filteredOn(it -> it.step().equals("distribution port"))
                .singleElement()
                .satisfies(it -> assertThat(it.advice()).contains("epmesh remove-node b@h2"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "db$(id)@h2 | : epmesh add-node 'db$(id)@h2' HOST:PORT",
                "--config=a@h2 | : 'epmesh add-node -- --config=a@h2 HOST:PORT'"
            })
    void run_unknownNodeWithAHostileName_advisesASafeCommand(String node, String command) {
        inspector.ports.put(EPMD, new EpmdResult.NotFound());
        assertThat(NodeCheck.run(FullName.parse(node), Optional.empty(), inspector).results())
                .extracting(CheckResult::advice)
                .anySatisfy(it -> assertThat(it).contains(command));
    }

    @Test
    void run_mappedNodeAnswersWithAHostileName_advisesASafeCommand() {
        map();
        inspector.handshakes.put(
                PORT,
                new HandshakeResult.Identified("b@h`id`", OptionalLong.of(1), Optional.empty()));
        assertThat(results())
                .extracting(CheckResult::advice)
                .contains("map that name instead: epmesh add-node 'b@h`id`' 192.0.2.2:9100");
    }

    @Test
    void run_severalEntries_isWrong() {
        inspector.nodes.put("b@h2", entry(9100, NodeEntry.State.UP).as(NodeEntry.EntryRank.WINNER));
        assertThat(wrong())
                .containsExactly(
                        "conflict: several entries have that name; lookups return this one");
    }

    @Test
    void run_hiddenOrOldNode_isReported() {
        inspector.nodes.put(
                "b@h2",
                entry(
                        NodeEntry.Source.LIVE,
                        NodeEntry.Type.HIDDEN,
                        new NodeEntry.Protocol(5, 5, 0)));
        assertThat(results())
                .first()
                .extracting(CheckResult::text)
                .asString()
                .contains("hidden", "OTP 22 or older");
    }

    /// Only the other peers have this name configured as a mesh host.
    @Test
    void run_remoteHostResolvesToThisHost_isWrong() {
        inspector.own.add(EPMD.getAddress());
        inspector.ports.put(EPMD, new EpmdResult.NotFound());
        assertThat(wrong())
                .containsExactly("epmd: 'h2' resolves to this host, but b@h2 is on another");
        inspector.nodes.clear();
        assertThat(wrong()).last().asString().contains("is not registered at port 4369 of h2");
    }

    @Test
    void run_meshHostUnknown_advisesTheHostsFile() {
        inspector.hosts.remove("h2");
        assertThat(results())
                .filteredOn(it -> !it.isOk())
                .singleElement()
                .satisfies(it -> assertThat(it.advice()).contains("DNS"));
        inspector.atPort =
                new PortOccupant.Peer(
                        List.of(new Setting("mesh-host", "h2,h2.local", "flag")),
                        List.of(),
                        new Status("", true, List.of(), List.of(), DivergenceTimes.Summary.NONE));
        assertThat(results())
                .filteredOn(it -> !it.isOk())
                .singleElement()
                .satisfies(it -> assertThat(it.advice()).contains("127.77.0.1 h2"));
    }

    @Test
    void run_meshAndEpmdDiffer_isReported() {
        inspector.nodes.put("b@h2", entry(9200, NodeEntry.State.ORPHANED));
        assertThat(wrong())
                .containsExactly(
                        "mesh: b@h2 is known, but the peer of its host is not answering",
                        "distribution port: port 9200 of 192.0.2.2: Connection refused",
                        "agreement: the mesh says port 9200, but the epmd on its host says 9100");
    }

    /// The firewall between the hosts opens the relay's ports, but not the node's own.
    @Test
    void run_ordinaryNodeBehindTheRelayOfItsHost_isOk_orAdvisesCablePorts() {
        inspector.nodes.put("b@h2", entry(9200, NodeEntry.State.UP));
        assertThat(results()).allMatch(CheckResult::isOk);
        inspector.handshakes.clear();
        assertThat(wrong()).containsExactly("relay: port 9100 of 192.0.2.2: Connection refused");
        assertThat(results()).last().asString().contains("cable-ports");
    }

    @Test
    void run_noAnswerThroughRelay_advisesCheckingCutsAndNodePort() {
        inspector.nodes.put("b@h2", entry(9200, NodeEntry.State.UP));
        inspector.handshakes.put(PORT, new HandshakeResult.Accepts());
        assertThat(results()).last().asString().contains("the node's own port", "cut");
    }

    /// The node listens on its own loopback, and the epmd here leads to it through the relay.
    @Test
    void run_nodeBehindTheRelay_isOk() {
        InetSocketAddress relayed = FakeInspector.at("127.77.0.1", 40000);
        inspector.hosts.put("h2", relayed.getAddress());
        inspector.ports.put(FakeInspector.at("127.77.0.1", 4369), found(40000));
        inspector.handshakes.put(relayed, inspector.handshakes.remove(PORT));
        assertThat(results()).allMatch(CheckResult::isOk);
        assertThat(results()).last().extracting(CheckResult::step).isEqualTo("relay");
    }

    @Test
    void run_cutInForce_isWrong() {
        for (String other : List.of("h2", "h3")) {
            inspector.rules.add(
                    new RuleEntry(
                            NodePair.of(NodePattern.parse("h1"), NodePattern.parse(other)),
                            Effect.open(),
                            Effect.stall(),
                            Optional.empty(),
                            "h1",
                            Instant.EPOCH,
                            CableSamples.RULE));
        }
        assertThat(wrong())
                .containsExactly(
                        "cut: traffic blocked one way between *@h1 and *@h2, by a rule made on h1");
    }

    @Test
    void run_cut_sortsNumbersInItsSidesAsNumbers() {
        inspector.rules.add(
                new RuleEntry(
                        NodePair.of(NodePattern.parse("h10"), NodePattern.parse("h2")),
                        Effect.stall(),
                        Effect.stall(),
                        Optional.empty(),
                        "h1",
                        Instant.EPOCH,
                        CableSamples.RULE));
        assertThat(wrong()).singleElement().asString().contains("between *@h2 and *@h10");
    }

    @Test
    void run_mappingBehindARelay_isOk() {
        map();
        inspector.ports.put(EPMD, found(40000));
        inspector.handshakes.put(
                FakeInspector.at("192.0.2.2", 40000), inspector.handshakes.get(PORT));
        assertThat(wrong()).isEmpty();
    }

    @Test
    void run_answersButEpmdDoesNotKnowIt_neverSaysThatItIsNotRunning() {
        inspector.ports.put(EPMD, new EpmdResult.NotFound());
        assertThat(results().toString()).contains("answers there").doesNotContain("not running");
        map();
        assertThat(results().toString())
                .contains("epmesh env --client")
                .doesNotContain("not running");
    }

    @Test
    void run_peerNotListeningOnAlias_advisesEpmdAddress() {
        map();
        giveAnAlias();
        assertThat(results().toString())
                .contains(
                        "epmesh env --forward",
                        "epmesh env --client",
                        "peer stops",
                        "epmd-address");
    }

    @Test
    void run_alias_saysThatThisPeerAnswered() {
        map();
        inspector.ports.put(giveAnAlias(), found(32887));
        assertThat(results())
                .extracting(CheckResult::text)
                .contains("this peer stands in for the epmd of h2, and says port 32887");
    }

    @Test
    void run_unmappedNodeBehindAnAlias_isNotCalledStopped() {
        inspector.nodes.clear();
        inspector.ports.put(giveAnAlias(), new EpmdResult.NotFound());
        assertThat(results().toString())
                .contains("finds only these nodes", "start the node", "add-node b@h2")
                .doesNotContain("not running");
    }

    @Test
    void run_nodeInAContainerWithoutEpmd_isOk() {
        PeerEntry owner =
                new PeerEntry(
                        self().id(),
                        List.of("machine"),
                        PeerEntry.State.UP,
                        List.of("192.0.2.9"),
                        4369,
                        "192.0.2.9:4370",
                        "1",
                        1,
                        1,
                        Optional.empty(),
                        false,
                        0,
                        List.of(),
                        List.of());
        inspector.atPort =
                new PortOccupant.Peer(
                        List.of(), List.of(owner), ((PortOccupant.Peer) inspector.atPort).status());
        inspector.nodes.put("b@h2", entry(9100, NodeEntry.State.UP, Optional.of(owner.id())));
        inspector.ports.clear();
        assertThat(wrong()).isEmpty();
    }

    /// Makes h2 resolve only in the mesh, to a loopback alias. Returns the address at which the
    /// local peer answers EPMD requests for h2.
    @Test
    void run_epmdPortOfThisHostOnlyOnLoopback_namesTheSetting() {
        inspector.ports.clear();
        inspector.own.add(EPMD.getAddress());
        inspector.bound.put(4369, List.of(InetAddress.ofLiteral("127.0.0.1")));
        assertThat(advice("epmd"))
                .startsWith("that port listens only on 127.0.0.1: add 192.0.2.2 to epmd-address");
    }

    @Test
    void run_nothingListensAtAnIpv6Address_namesTheFlag() {
        inspector.handshakes.clear();
        inspector.nodes.put("b@h2", entry(9100, NodeEntry.State.UP).at("fd77:0:0:0:0:0:0:1"));
        assertThat(advice("distribution port"))
                .startsWith("a node listens on IPv6 only with -proto_dist inet6_tcp")
                .doesNotContain("NAT");
    }

    @Test
    void run_cNodeListedUnderAnAssumedHost_advisesHostName() {
        NodeEntry real = entry(9100, NodeEntry.State.UP);
        inspector.nodes.clear();
        NodeEntry assumed =
                new NodeEntry(
                        FullName.parse("b@other"),
                        NodeEntry.HostIs.ASSUMED,
                        real.address(),
                        real.port(),
                        NodeEntry.Type.HIDDEN,
                        real.source(),
                        real.state(),
                        real.peer(),
                        real.creation(),
                        real.since(),
                        real.protocol(),
                        real.rank());
        inspector.listed.put(Scope.MESH, List.of(assumed));
        assertThat(wrong()).isEmpty();
        assertThat(advice("mesh")).contains("'h2' first in host-name").doesNotContain("add-node");

        inspector.listed.put(Scope.MESH, List.of(assumed.at("203.0.113.9")));
        assertThat(advice("mesh")).as("for a node on another host").doesNotContain("host-name");
    }

    private String advice(String step) {
        return results().stream()
                .filter(it -> it.step().equals(step))
                .findFirst()
                .orElseThrow()
                .advice();
    }

    private InetSocketAddress giveAnAlias() {
        InetSocketAddress alias = FakeInspector.at("127.200.0.1", 4369);
        inspector.hosts.remove("h2");
        inspector.aliases.put("h2", alias.getAddress());
        inspector.atPort =
                new PortOccupant.Peer(
                        List.of(new Setting("dns", "127.0.0.1:4373", "default")),
                        List.of(),
                        new Status("", true, List.of(), List.of(), DivergenceTimes.Summary.NONE));
        return alias;
    }

    private void map() {
        inspector.nodes.put(
                "b@h2",
                entry(NodeEntry.Source.MAPPING, NodeEntry.Type.NORMAL, NodeEntry.Protocol.MODERN));
    }

    private List<String> wrong() {
        return results().stream()
                .filter(it -> !it.isOk())
                .map(it -> it.step() + ": " + it.text())
                .toList();
    }

    private List<CheckResult> results() {
        return NodeCheck.run(FullName.parse("b@h2"), Optional.empty(), inspector).results();
    }
}
