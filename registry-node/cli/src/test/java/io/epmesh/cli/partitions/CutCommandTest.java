package io.epmesh.cli.partitions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.addon.relay.api.CableSamples;
import io.epmesh.addon.relay.rules.Bandwidth;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.api.config.Setting;
import io.epmesh.cli.Epmesh;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.core.session.SessionServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CutCommandTest {
    private static final RuleResult.RuleWarning NO_CABLE =
            new RuleResult.RuleWarning(RuleResult.RuleWarning.Kind.NO_CABLE, "a@h1", "b@h2");

    @Test
    void cut_ofHosts_namesThemInsteadOfCountingPairs() {
        assertThat(cut("all", "h1", "h2")).isEqualTo("cut *@h1 | *@h2 for 10m\n");
    }

    @Test
    void cut_ofNames_countsThePairsWithACable() {
        assertThat(cut("all", "a@h1", "b@h2,c@h2", NO_CABLE)).startsWith("cut 1 of 2 pairs for");
    }

    @Test
    void cut_ofUnconnectedNodes_advisesTheRelayOnlyIfItIsNotSet() {
        assertThat(cut("All", "a@h1", "b@h2", NO_CABLE))
                .contains("will apply")
                .doesNotContain("--relay");
        assertThat(cut("module", "a@h1", "b@h2", NO_CABLE)).contains("will apply", "--relay all");
    }

    @Test
    void cut_missesOneNodeOfAPattern_saysThatItCutAPart() {
        var missed = new RuleResult.RuleWarning(NO_CABLE.kind(), "a@h1", "*@h2");

        assertThat(cut("all", "h1", "h2", missed)).startsWith("cut part of *@h1 | *@h2");
    }

    @Test
    void cut_ofANodeThatHasLeft_advisesNoRelay() {
        var missed = new RuleResult.RuleWarning(NO_CABLE.kind(), "a@h1", "gone@h1");

        assertThat(cut("module", "a@h1", "gone@h1", missed))
                .contains("gone@h1 is not listed now")
                .doesNotContain("--relay");
    }

    @Test
    void values_asPeopleWriteThem_areAccepted() {
        assertThat(RuleRequest.delay("latency", "1.5s")).hasMillis(1_500);
        assertThat(RuleRequest.lasts("0.5 h")).hasValue(Duration.ofMinutes(30));
        assertThat(Bandwidth.parse("500 KB/s")).isEqualTo(new Bandwidth(500_000));
    }

    private static String cut(
            String relay, String left, String right, RuleResult.RuleWarning... warnings) {
        FakeRelayMesh mesh = new FakeRelayMesh();
        mesh.ruleResult = CompletableFuture.completedFuture(CableSamples.done(List.of(warnings)));
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        try (SessionServer server =
                new SessionServer(mesh, List.of(new Setting("relay", relay, "flag --relay")))) {
            Terminal terminal =
                    new Terminal(
                            out,
                            out,
                            Map.of("EPMESH_PEER", "127.0.0.1:" + server.port()),
                            Timings.LONG_TIMEOUTS);
            assertThat(Epmesh.run(terminal, _ -> 0, "cut", left, right))
                    .isEqualTo(warnings.length == 0 ? 0 : 1);
        }
        return bytes.toString(UTF_8);
    }
}
