package io.epmesh.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.RefusedNode;
import io.epmesh.api.report.Status;
import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeEntry.EntryRank;
import io.epmesh.names.NodeEntry.Source;
import io.epmesh.names.NodeEntry.State;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The host check must report duplicate node names, and must not treat containers as part of the
/// host's network.
final class ContainersTest {
    private static final String BRIDGED = "172.17.0.2";

    private final FakeInspector inspector = new FakeInspector();

    @Test
    void twoRunningNodesOfOneName_areWrong_andTheirHostsNamed() throws Exception {
        inspector.listed.put(
                Scope.MESH,
                List.of(
                        node(1, BRIDGED, 9100).as(EntryRank.LOSER),
                        node(2, BRIDGED, 9100).as(EntryRank.WINNER)));

        assertThat(results("conflict"))
                .singleElement()
                .returns(false, CheckResult::isOk)
                .returns(
                        "app@web has 2 entries: 172.17.0.2:9100 on h2 (wins), 172.17.0.2:9100 on h1",
                        CheckResult::text);
    }

    @Test
    void twoMappingsOfOneName_areANote_forTheHostAndForTheNode() throws Exception {
        NodeEntry winner = node(2, BRIDGED, 9200, Source.MAPPING, State.UP);
        var loser = new MappingEntry.LosingWrite(BRIDGED, 9100, Optional.of("h1"), Instant.EPOCH);
        inspector.nodes.put("app@web", winner);
        inspector.mappings.add(
                new MappingEntry(
                        winner.node(),
                        new MappingValue(Optional.empty(), 9200, false, false),
                        BRIDGED,
                        Optional.of("h2"),
                        Instant.EPOCH,
                        List.of(loser),
                        new MappingTarget(BRIDGED, Optional.empty())));

        List<CheckResult> ofHost = results("conflict");
        CheckResults ofNode = new CheckResults();
        new MeshLookup(winner.node(), inspector, ofNode)
                .report(
                        MeshKnowledge.ask(winner.node(), inspector),
                        List.of(),
                        Optional.empty(),
                        false);

        assertThat(ofHost)
                .singleElement()
                .returns(true, CheckResult::isOk)
                .returns(
                        "app@web has 2 mappings: 172.17.0.2:9200 by h2 (wins), 172.17.0.2:9100 by h1",
                        CheckResult::text);
        assertThat(ofNode.all()).containsAll(ofHost);
    }

    @ParameterizedTest
    @CsvSource({"conflict,true", "register-allow,false"})
    void refusedNode_isNamed_andWrongIfItsNameIsTaken(String step, boolean isTaken)
            throws Exception {
        inspector.readiness =
                Samples.readiness(true, false)
                        .with(List.of(new RefusedNode("app@web", BRIDGED, isTaken)));

        assertThat(results(step))
                .singleElement()
                .returns(!isTaken, CheckResult::isOk)
                .matches(it -> it.text().contains("app@web at " + BRIDGED));
    }

    @ParameterizedTest
    @CsvSource({"MAPPING,UP", "LIVE,ORPHANED"})
    void conflict_withMappingOrOrphan_isANote(Source source, State state) throws Exception {
        inspector.listed.put(
                Scope.MESH,
                List.of(
                        node(1, BRIDGED, 9100).as(EntryRank.WINNER),
                        node(2, BRIDGED, 9101, source, state).as(EntryRank.LOSER)));

        assertThat(results("conflict")).singleElement().returns(true, CheckResult::isOk);
    }

    @ParameterizedTest
    @CsvSource({"172.17.0.2,false", "192.0.2.1,true", "198.51.100.1,true"})
    void portOfThePeer_conflictsOnlyAtAnAddressOfTheHost(String address, boolean conflicts)
            throws Exception {
        inspector.own.add(InetAddress.ofLiteral("198.51.100.1"));
        inspector.listed.put(Scope.LOCAL, List.of(node(1, address, 4370)));

        assertThat(results("port-base").stream().anyMatch(it -> it.text().contains("app@web")))
                .isEqualTo(conflicts);
    }

    @Test
    void containerOfAnotherHost_isNotProbedAtItsAddressHere() throws Exception {
        NodeEntry here = node(1, BRIDGED, 9100);
        inspector.hosts.put(BRIDGED, InetAddress.ofLiteral(BRIDGED));
        inspector.transports.put(FakeInspector.at(BRIDGED, 9100), Inspector.Transport.TLS);
        inspector.transports.put(FakeInspector.at(BRIDGED, 9101), Inspector.Transport.CLEAR_TEXT);
        inspector.listed.put(Scope.LOCAL, List.of(here));
        inspector.listed.put(Scope.MESH, List.of(here, node(2, BRIDGED, 9101)));

        assertThat(results("mixed nodes")).isEmpty();
        assertThat(results("node-tls")).anyMatch(it -> !it.isChecked());
    }

    @ParameterizedTest
    @CsvSource({"172.17.0.2,their own network", "192.0.2.1,other hosts"})
    void clearText_isOpenToOtherHostsOnlyAtAnAddressOfTheHost(String address, String from)
            throws Exception {
        inspector.hosts.put(address, InetAddress.ofLiteral(address));
        inspector.transports.put(FakeInspector.at(address, 9100), Inspector.Transport.CLEAR_TEXT);
        inspector.listed.put(Scope.LOCAL, List.of(node(1, address, 9100)));

        assertThat(results("clear text"))
                .singleElement()
                .matches(it -> it.text().endsWith("from " + from + ": app@web"));
    }

    @Test
    void containerThatDoesNotListenAtItsAddress_isWrong() throws Exception {
        inspector.open.add(FakeInspector.at(BRIDGED, 9100));
        inspector.listed.put(Scope.LOCAL, List.of(node(1, BRIDGED, 9100), node(1, BRIDGED, 9101)));

        assertThat(results("container"))
                .singleElement()
                .returns(false, CheckResult::isOk)
                .matches(it -> it.text().endsWith("port 9101: Connection refused"));
    }

    private List<CheckResult> results(String step) throws Exception {
        inspector.atPort =
                new PortOccupant.Peer(
                        List.of(),
                        List.of(peer(1), peer(2)),
                        new Status("", true, List.of(), List.of(), DivergenceTimes.Summary.NONE));
        Configuration configuration =
                Configuration.of(
                        Sources.read(Map.of(), Optional.empty(), Map.of()),
                        HostFacts.read(Map.of()));
        return new HostCheck(configuration, List.of(), List.of(), inspector)
                .run().stream().filter(it -> it.step().equals(step)).toList();
    }

    private static NodeEntry node(int host, String address, int port) {
        return node(host, address, port, Source.LIVE, State.UP);
    }

    private static NodeEntry node(int host, String address, int port, Source source, State state) {
        return new NodeEntry(
                FullName.parse("app@web"),
                NodeEntry.HostIs.VERIFIED,
                address,
                port,
                NodeEntry.Type.NORMAL,
                source,
                state,
                Optional.of(peer(host).id()).filter(_ -> source == Source.LIVE),
                OptionalLong.empty(),
                Instant.EPOCH,
                NodeEntry.Protocol.MODERN,
                EntryRank.SOLE);
    }

    private static PeerEntry peer(int host) {
        return new PeerEntry(
                Integer.toString(host).repeat(32),
                List.of("h" + host),
                PeerEntry.State.UP,
                List.of("192.0.2." + host),
                4369,
                "192.0.2.%d:4370".formatted(host),
                "1",
                1,
                1,
                Optional.empty(),
                host == 1,
                4372,
                List.of(),
                List.of());
    }
}
