package io.epmesh.cli.mappings;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.api.config.Setting;
import io.epmesh.api.report.Words;
import io.epmesh.doctor.inspection.EpmdResolution;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The peer's host is h1, at 10.0.0.1. The epmds list the nodes called `listed`.
class MappingReachTest implements EpmdResolution.Probes {
    private static final String FLAG = "'-hidden'";
    private static final Map<String, String> SYSTEM =
            Map.of("10.0.0.7", "10.0.0.7", "known", "10.0.0.8", "h1", "10.0.0.1", "h9", "10.0.0.9");

    private final List<PeerEntry> peers = new ArrayList<>(List.of(Samples.SELF));

    @ParameterizedTest
    @CsvSource({"listed@known, 10.0.0.8", "listed@10.0.0.7, 10.0.0.7"})
    void notes_hostWithDnsAndEpmd_areNone(String node, String address) {
        assertThat(add(node, address, false)).isEmpty();
    }

    @Test
    void notes_overrideOnItsOwnHost_areNone() {
        assertThat(add("x@h1", "10.0.0.1", true)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"x@mesh, 10.0.0.9", "x@h1, 10.0.0.1"})
    void notes_reachableByAllNodes_adviseOnlyHidden(String node, String address) {
        assertThat(add(node, address, false)).singleElement().asString().contains(FLAG);
    }

    @ParameterizedTest
    @CsvSource({"x@h3, 10.0.0.3", "listed@h3, 10.0.0.3"})
    void notes_hostThatOnlyTheMappingNames_nameBothWays(String node, String address) {
        assertThat(add(node, address, false))
                .satisfiesExactly(
                        it -> assertThat(it).endsWith(Words.CLIENT_LINE),
                        it -> assertThat(it).endsWith(Words.FORWARD_LINE),
                        it -> assertThat(it).contains(FLAG));
    }

    @ParameterizedTest
    @CsvSource({"x@h1, 10.0.0.9", "listed@known, 10.0.0.9", "x@10.0.0.7, 10.0.0.7"})
    void notes_clientNeeded_startWithEnvCommand(String node, String address) {
        assertThat(add(node, address, false))
                .satisfiesExactly(
                        it -> assertThat(it).endsWith(Words.CLIENT_LINE),
                        it -> assertThat(it).contains(FLAG));
    }

    @ParameterizedTest
    @CsvSource({"h9, UP, 0", "h9, ORPHANED, 1", "unresolved, UP, 1"})
    void notes_hostWithAPeer_needTheClientUnlessItRunsAndResolves(
            String host, PeerEntry.State state, int lines) {
        peers.add(
                new PeerEntry(
                        "9".repeat(32),
                        List.of(host),
                        state,
                        List.of("10.0.0.9"),
                        4369,
                        "10.0.0.9:4370",
                        "1",
                        1,
                        0,
                        Optional.empty(),
                        false,
                        0,
                        List.of(),
                        List.of()));
        assertThat(add("x@" + host, "10.0.0.9", true)).hasSize(lines);
    }

    private List<String> add(String node, String address, boolean overrides) {
        NodeEntry mapping =
                new NodeEntry(
                        FullName.parse(node),
                        NodeEntry.HostIs.ASSUMED,
                        address,
                        9100,
                        NodeEntry.Type.NORMAL,
                        NodeEntry.Source.MAPPING,
                        NodeEntry.State.UP,
                        Optional.empty(),
                        OptionalLong.empty(),
                        Instant.EPOCH,
                        NodeEntry.Protocol.UNREGISTERED,
                        NodeEntry.EntryRank.SOLE);
        List<Setting> settings = List.of(new Setting("mesh-host", "mesh", "flag"));
        return new MappingReach(settings, peers, this).advice(mapping, overrides);
    }

    @Override
    public List<InetAddress> resolve(String host) {
        return Stream.ofNullable(SYSTEM.get(host)).map(InetAddress::ofLiteral).toList();
    }

    @Override
    public EpmdResult.OfLookup port(InetSocketAddress epmd, String name) {
        return name.equals("listed")
                ? new EpmdResult.Found(new NodeName(name), PortInfo.ofErlangNode(9100))
                : new EpmdResult.NotFound();
    }
}
