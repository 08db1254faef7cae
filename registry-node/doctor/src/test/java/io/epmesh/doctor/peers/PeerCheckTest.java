package io.epmesh.doctor.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.api.config.Sources;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeerCheckTest {
    /// The address that Docker gives the first container on every host. The host's own address is
    /// not local in a container.
    private static final String INNER = "172.17.0.2";

    private static final String OUTER = "192.0.2.1";

    @Test
    void otherPeer_advertisesTheAddressOfThisOne_isNotCalledReachable() throws Exception {
        for (String own : List.of(INNER, OUTER)) {
            assertThat(result("peer h2", entry("h1", own), entry("h2", INNER)).text())
                    .contains("leads to this peer itself");
        }
    }

    @Test
    void join_namesOwnPublicAddress_expectsNoOtherPeer() throws Exception {
        assertThat(result("peers", entry("h1", OUTER)).isOk()).isTrue();
        assertThat(result("peers", entry("h1", INNER)).isOk()).isFalse();
    }

    @Test
    void join_namesAHostThatHasLeft_isANote() throws Exception {
        PeerEntry left = entry("h2", OUTER, SoftwareVersion.text(), PeerEntry.State.LEFT);
        for (boolean resolves : List.of(true, false)) {
            FakeInspector inspector = new FakeInspector();
            if (resolves) {
                inspector.hosts.put("h2", InetAddress.ofLiteral(OUTER));
            }

            assertThat(joinResults(inspector, entry("h1", INNER), left))
                    .allMatch(CheckResult::isOk)
                    .filteredOn(it -> it.step().equals("join h2"))
                    .singleElement()
                    .satisfies(it -> assertThat(it.advice()).startsWith("replace it in join"));
        }
    }

    @Test
    void join_namesTheSuccessorOfAHostThatHasLeft_isChecked() throws Exception {
        PeerEntry left = entry("h2", OUTER, SoftwareVersion.text(), PeerEntry.State.LEFT);

        assertThat(joinResults(new FakeInspector(), entry("h1", INNER), left, entry("h2", OUTER)))
                .filteredOn(it -> it.step().equals("join h2"))
                .noneMatch(CheckResult::isOk)
                .hasSize(1);
    }

    private static List<CheckResult> joinResults(FakeInspector inspector, PeerEntry... peers)
            throws Exception {
        inspector.own.add(InetAddress.ofLiteral(INNER));
        CheckResults results = new CheckResults();
        PeerCheck check = new PeerCheck(configuration("h2"), inspector, results);
        check.seeds(List.of(peers));
        Status status = new Status("00", true, List.of(), List.of(), DivergenceTimes.Summary.NONE);
        check.run(new PortOccupant.Peer(List.of(), List.of(peers), status));
        return results.all();
    }

    @Test
    void otherPeer_isOlderThanThePreviousRelease_isNamed() throws Exception {
        PeerEntry self = entry("h1", INNER);
        CheckResult result = result("version", self, entry("h2", OUTER, "0.9.0"));
        assertThat(result.isOk()).isFalse();
        assertThat(result.text()).startsWith("the peer h2 runs epmesh 0.9.0, but");

        PeerEntry previous = entry("h2", OUTER, SoftwareVersion.OLDEST_PEER);
        assertThat(results(new FakeInspector(), List.of(), self, previous))
                .noneMatch(it -> it.step().equals("version"));
    }

    /// The kernel accepts connections for a frozen peer, which counts as up for a few seconds.
    @Test
    void otherPeer_isUpButDidNotAnswer_isWrongWhetherItsPortIsOpenOrNot() throws Exception {
        for (String address : List.of(OUTER, "192.0.2.9")) {
            PeerEntry other = entry("h2", address);
            var silent = List.of(new Status.PeerRef(other.id(), "h2"));
            assertThat(result("peer h2", entry("h1", INNER), other).isOk()).isTrue();
            assertThat(result("peer h2", silent, entry("h1", INNER), other).isOk()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({
        // peer of the node, what its host part resolves to, where it listens, whether it is noted
        "2, 198.51.100.2, 192.0.2.1,    true",
        "2, 198.51.100.2, 198.51.100.2, false",
        "2, 192.0.2.1,    192.0.2.1,    false",
        "2, 127.77.0.1,   192.0.2.1,    false",
        "1, 198.51.100.1, 172.17.0.2,   false"
    })
    void aliasInANodesName_resolvesElsewhereThanTheClientDials_isNoted(
            int peer, String resolved, String dialled, boolean isNoted) throws Exception {
        PeerEntry[] peers = {entry("h1", INNER), entry("h2", OUTER)};
        NodeEntry node =
                MeshState.at(MeshState.verified("app@vpn", 9100), dialled)
                        .entry(
                                PeerId.parse(peers[peer - 1].id()),
                                NodeEntry.State.UP,
                                new PeerDescription(4369, "1", "", List.of("h"), List.of(dialled)))
                        .orElseThrow();
        FakeInspector inspector = new FakeInspector();
        inspector.hosts.put("vpn", InetAddress.ofLiteral(resolved));
        inspector.listed.put(Scope.MESH, List.of(node, node));

        String note =
                "the system resolves vpn to %s, but nodes with the Erlang client connect to %s"
                        .formatted(resolved, dialled);
        assertThat(results(inspector, List.of(), peers))
                .filteredOn(it -> it.step().equals("network"))
                .extracting(CheckResult::text)
                .isEqualTo(isNoted ? List.of(note) : List.of());
    }

    @Test
    void hostName_resolvesToAnAddressThatItMayChoose_isNotNoted() throws Exception {
        PeerEntry h2 = entry("h2", OUTER);
        PeerEntry inTwoNetworks =
                new PeerEntry(
                        h2.id(),
                        h2.hosts(),
                        h2.state(),
                        h2.advertise(),
                        h2.epmdPort(),
                        h2.gossipAddress(),
                        h2.version(),
                        h2.incarnation(),
                        h2.names(),
                        h2.lastHeard(),
                        h2.self(),
                        h2.relayPort(),
                        List.of("198.51.100.2"),
                        List.of());
        FakeInspector inspector = new FakeInspector();
        inspector.hosts.put("h2", InetAddress.ofLiteral("198.51.100.2"));

        assertThat(results(inspector, List.of(), entry("h1", INNER), h2))
                .anyMatch(it -> it.step().equals("network"));
        assertThat(results(inspector, List.of(), entry("h1", INNER), inTwoNetworks))
                .noneMatch(it -> it.step().equals("network"));
    }

    private static CheckResult result(String step, PeerEntry... peers) throws Exception {
        return result(step, List.of(), peers);
    }

    private static CheckResult result(String step, List<Status.PeerRef> silent, PeerEntry... peers)
            throws Exception {
        return results(new FakeInspector(), silent, peers).stream()
                .filter(it -> it.step().equals(step))
                .findAny()
                .orElseThrow();
    }

    private static List<CheckResult> results(
            FakeInspector inspector, List<Status.PeerRef> silent, PeerEntry... peers)
            throws Exception {
        inspector.own.add(InetAddress.ofLiteral(INNER));
        inspector.hosts.put(OUTER, InetAddress.ofLiteral(OUTER));
        inspector.open.addAll(
                List.of(FakeInspector.at(INNER, 4370), FakeInspector.at(OUTER, 4370)));
        Status status =
                new Status("00", silent.isEmpty(), List.of(), silent, DivergenceTimes.Summary.NONE);
        CheckResults results = new CheckResults();
        new PeerCheck(configuration(OUTER), inspector, results)
                .run(new PortOccupant.Peer(List.of(), List.of(peers), status));
        return results.all();
    }

    private static Configuration configuration(String join) throws Exception {
        Map<ConfigurationKey, String> flags =
                Map.of(
                        ConfigurationKey.JOIN, join,
                        ConfigurationKey.GOSSIP_ADDRESS, INNER,
                        ConfigurationKey.INSECURE_GOSSIP, "true");
        return Configuration.of(
                Sources.read(flags, Optional.empty(), Map.of()), HostFacts.read(Map.of()));
    }

    private static PeerEntry entry(String host, String address) {
        return entry(host, address, SoftwareVersion.text());
    }

    private static PeerEntry entry(String host, String address, String version) {
        return entry(host, address, version, PeerEntry.State.UP);
    }

    private static PeerEntry entry(
            String host, String address, String version, PeerEntry.State state) {
        return new PeerEntry(
                "0".repeat(31) + host.substring(1),
                List.of(host),
                state,
                List.of(address),
                4369,
                address + ":4370",
                version,
                1,
                0,
                Optional.of(Duration.ZERO),
                host.equals("h1"),
                0,
                List.of(),
                List.of());
    }
}
