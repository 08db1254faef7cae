package io.epmesh.doctor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import java.net.InetAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/// If a mapped host has a new address, `doctor` must blame the outdated mapping and not the port.
final class MappingAddressesTest {
    private static final List<PeerEntry> PEERS = List.of(peer(1), peer(2));

    private final FakeInspector inspector = new FakeInspector();

    @Test
    void ofMesh_nameResolvesElsewhere_givesTheCommand() {
        resolves("db", "192.0.2.99");
        map("a@web", "db", "192.0.2.9", false);
        map("b@db", "", "192.0.2.9", true);
        map("c@web", "h2", "192.0.2.9", false);

        String advice = "if the node is there, add the mapping again: 'epmesh add-node %s'";
        assertThat(ofMesh())
                .extracting(CheckResult::text, CheckResult::advice)
                .containsExactly(
                        tuple(
                                "a@web leads to 192.0.2.9, but db is now at 192.0.2.99",
                                advice.formatted("a@web db:9100")),
                        tuple(
                                "b@db leads to 192.0.2.9, but db is now at 192.0.2.99",
                                advice.formatted("--override b@db 9100")),
                        tuple(
                                "c@web leads to 192.0.2.9, but h2 is now at 192.0.2.2",
                                advice.formatted("c@web h2:9100")));
    }

    @Test
    void ofMesh_hostileName_isQuotedInTheCommand() {
        resolves("db", "192.0.2.99");
        map("a$(id)@web", "db", "192.0.2.9", false);

        assertThat(ofMesh())
                .extracting(CheckResult::advice)
                .containsExactly(
                        "if the node is there, add the mapping again: epmesh add-node 'a$(id)@web' db:9100");
    }

    @Test
    void ofMesh_noAddressChanged_reportsNothing() {
        resolves("db", "192.0.2.9");
        resolves("tunnel", "127.0.0.7");
        resolves("h2", "192.0.2.99");
        resolves("h2-data", "10.1.0.2");
        map("same@web", "db", "192.0.2.9", false);
        map("literal@db", "192.0.2.8", "192.0.2.8", false);
        map("unknown@web", "elsewhere", "192.0.2.8", false);
        map("loopback@web", "tunnel", "192.0.2.1", false);
        map("follows@web", "h2", "192.0.2.2", false);
        map("sameHost@web", "h2-data", "192.0.2.2", false);
        map("ofAnotherHost@localhost", "db", "192.0.2.8", false);

        assertThat(ofMesh()).isEmpty();
    }

    @Test
    void ofMesh_manyNames_asksABoundedNumber_andSaysSo() {
        for (int i = 0; i < 200; i++) {
            resolves("db" + i % 100, "192.0.2.99");
            map("n%d@db%d".formatted(i, i % 100), "", "192.0.2.9", false);
        }

        assertThat(ofMesh())
                .extracting(CheckResult::text)
                .hasSize(7)
                .endsWith(
                        "further mappings whose host is elsewhere: 59",
                        "only 32 of the mappings' 100 host names were resolved again");
        assertThat(inspector.resolved).hasSize(MappingAddresses.MAX_NAMES);
    }

    @Test
    void ofNode_nameResolvesElsewhere_blamesTheMapping() {
        resolves("db", "192.0.2.99");
        map("a@db", "", "192.0.2.9", false);

        assertThat(ofNode("a@db"))
                .anyMatch(it ->
                        it.text().equals("a@db leads to 192.0.2.9, but db is now at 192.0.2.99"))
                .filteredOn(it -> it.step().equals("distribution port"))
                .extracting(CheckResult::advice)
                .containsExactly(
                        "the mapping is out of date; add it again: 'epmesh add-node a@db 9100'");
    }

    @Test
    void ofNode_unreachableAddressOfOtherHost_suggestsRemapping() {
        map("a@h2", "192.0.2.9", "192.0.2.9", false);

        assertThat(ofNode("a@h2"))
                .filteredOn(it -> it.step().equals("distribution port"))
                .singleElement()
                .satisfies(it ->
                        assertThat(it.advice())
                                .contains("h2 is at 192.0.2.2", "'epmesh add-node a@h2 9100'"));
    }

    @Test
    void ofNode_resolverLagsBehindThePeer_blamesTheResolver() {
        resolves("h2", "192.0.2.99");
        map("a@h2", "", "192.0.2.2", false);

        assertThat(ofNode("a@h2"))
                .filteredOn(it -> it.step().equals("mapping"))
                .extracting(CheckResult::text)
                .containsExactly(
                        "a@h2 leads to the peer of h2 at 192.0.2.2, but the system resolves h2 to 192.0.2.99");
    }

    private List<CheckResult> ofMesh() {
        CheckResults results = new CheckResults();
        new MappingAddresses(PEERS, inspector, results).ofMesh();
        return results.all();
    }

    private List<CheckResult> ofNode(String node) {
        inspector.atPort =
                new PortOccupant.Peer(
                        List.of(),
                        PEERS,
                        new Status("", true, List.of(), List.of(), DivergenceTimes.Summary.NONE));
        return NodeCheck.run(FullName.parse(node), Optional.empty(), inspector).results();
    }

    private void resolves(String host, String address) {
        inspector.hosts.put(host, InetAddress.ofLiteral(address));
    }

    /// Adds a mapping that was written on h2.
    private void map(String node, String given, String address, boolean override) {
        resolves(address, address);
        inspector.mappings.add(
                new MappingEntry(
                        FullName.parse(node),
                        new MappingValue(
                                Optional.of(given).filter(it -> !it.isEmpty()),
                                9100,
                                override,
                                false),
                        address,
                        Optional.of("h2"),
                        Instant.EPOCH,
                        List.of(),
                        new MappingTarget(address, Optional.empty())));
        inspector.nodes.put(
                node,
                new NodeEntry(
                        FullName.parse(node),
                        NodeEntry.HostIs.VERIFIED,
                        address,
                        9100,
                        NodeEntry.Type.NORMAL,
                        NodeEntry.Source.MAPPING,
                        NodeEntry.State.UP,
                        Optional.empty(),
                        OptionalLong.empty(),
                        Instant.EPOCH,
                        NodeEntry.Protocol.UNREGISTERED,
                        NodeEntry.EntryRank.SOLE));
    }

    private static PeerEntry peer(int number) {
        return new PeerEntry(
                "%032x".formatted(number),
                List.of("h" + number, "10.1.0." + number),
                PeerEntry.State.UP,
                List.of("192.0.2." + number),
                4369,
                "192.0.2.%d:4370".formatted(number),
                "1",
                1,
                0,
                Optional.empty(),
                number == 1,
                0,
                List.of(),
                List.of());
    }
}
