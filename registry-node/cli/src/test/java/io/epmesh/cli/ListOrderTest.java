package io.epmesh.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableList;
import io.epmesh.addon.relay.api.CableSamples;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.NodePair;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.api.Samples;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.core.session.SessionServer;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.MappingValue;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodePattern;
import io.epmesh.names.PeerEntry;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A peer sends its lists in lexical order, with h10 before h2. Tables must use natural order, with
/// h2 first.
class ListOrderTest {
    private final FakeRelayMesh mesh = new FakeRelayMesh();
    private final SessionServer server = new SessionServer(mesh, List.of());

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void names_areByHostThenName_butJsonIsAsSent() {
        mesh.names = Stream.of("a@h10", "n10@h2", "n9@h2").map(ListOrderTest::node).toList();
        assertThat(output("names")).containsSubsequence("n9@h2", "n10@h2", "a@h10");
        assertThat(output("shell", "*", "--print")).contains("n9@h2, n10@h2, a@h10");
        assertThat(output("names", "--format=json")).containsSubsequence("h10", "n10@", "n9@");
    }

    @Test
    void peersAndMappings_useNaturalOrder() {
        mesh.peers = ofHosts(ListOrderTest::orphanedPeer);
        mesh.mappings = ofHosts(ListOrderTest::mapping);
        assertThat(output("peers")).containsSubsequence("h2", "h10");
        assertThat(output("mappings")).containsSubsequence("a@h2", "a@h10");
    }

    @Test
    void cables_namesTheOrphanedPeersThatWereNotAsked() {
        mesh.peers = ofHosts(ListOrderTest::orphanedPeer);
        assertThat(output("cables")).containsSubsequence("orphaned: h2", "orphaned: h10");
        assertThat(output("cables", "--format=json")).contains("\"orphaned\":[{\"id\":");
    }

    @Test
    void status_allSections_useNaturalOrder() {
        Status.PeerRef measured = Samples.DIVERGED.groups().getLast().peers().getFirst();
        List<Status.PeerRef> peers =
                ofHosts(host ->
                        new Status.PeerRef(
                                Samples.ID_2, host, measured.measurement(), measured.lags()));
        mesh.peers = ofHosts(ListOrderTest::orphanedPeer);
        mesh.status =
                completedFuture(
                        new Status(
                                Samples.ID_1,
                                false,
                                List.of(new Status.Group("cafe", peers)),
                                peers,
                                DivergenceTimes.Summary.NONE));
        assertThat(output("status"))
                .doesNotContain("h10 h2")
                .containsSubsequence("CLOCK\nh2 ", "\nh10 ", "h2 lacks", "h10 lacks");
    }

    @Test
    void cables_useNaturalOrder_andEachSideKeepsItsEffect() {
        mesh.cables =
                new CableList(
                        List.of(stall("h10", "h3"), stall("h2", "h4")),
                        ofHosts(it ->
                                new CableEntry(
                                        it, CableSamples.CABLES.cables().getFirst().cable())),
                        ofHosts(it -> it));
        assertThat(output("cables").replaceAll(" +", " "))
                .containsSubsequence(
                        "*@h2 *@h4 stall open",
                        "*@h3 *@h10 open stall",
                        "\nh2 ",
                        "\nh10 ",
                        "silent: h2\nsilent: h10");
    }

    @Test
    void cut_warnings_useNaturalOrder() {
        mesh.ruleResult =
                completedFuture(
                        CableSamples.done(
                                ofHosts(it -> new RuleWarning(RuleWarning.Kind.SILENT, it, ""))));
        assertThat(output("cut", "h1", "h2")).contains("silent: h2\nsilent: h10");
    }

    private static <T> List<T> ofHosts(Function<String, T> entry) {
        return Stream.of("h10", "h2").map(entry).toList();
    }

    private static NodeEntry node(String name) {
        NodeEntry it = Samples.LIVE;
        return new NodeEntry(
                FullName.parse(name),
                it.hostIs(),
                it.address(),
                it.port(),
                it.type(),
                it.source(),
                it.state(),
                it.peer(),
                it.creation(),
                it.since(),
                it.protocol(),
                it.rank());
    }

    private static PeerEntry orphanedPeer(String host) {
        return new PeerEntry(
                Samples.ID_2,
                List.of(host),
                PeerEntry.State.ORPHANED,
                List.of(),
                0,
                "",
                "",
                1,
                0,
                Optional.empty(),
                false,
                0,
                List.of(),
                List.of());
    }

    private static MappingEntry mapping(String host) {
        return new MappingEntry(
                new FullName("a", host),
                new MappingValue(Optional.empty(), 8002, false, false),
                "10.0.0.2",
                Optional.empty(),
                Samples.AT,
                List.of(),
                new MappingTarget("10.0.0.2", Optional.empty()));
    }

    /// Stalls what `low` sends.
    private static RuleEntry stall(String low, String high) {
        return new RuleEntry(
                new NodePair(NodePattern.parse(low), NodePattern.parse(high)),
                Effect.stall(),
                Effect.open(),
                Optional.empty(),
                "h1",
                Samples.AT,
                CableSamples.RULE);
    }

    private String output(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(out, true, UTF_8);
        Map<String, String> environment = Map.of("EPMESH_EPMD_PORT", "" + server.port());
        Epmesh.run(new Terminal(both, both, environment, Timings.LONG_TIMEOUTS), _ -> 0, arguments);
        return out.toString(UTF_8);
    }
}
