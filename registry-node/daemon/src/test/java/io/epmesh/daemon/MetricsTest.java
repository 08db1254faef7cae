package io.epmesh.daemon;

import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.base.Checkout;
import io.epmesh.epmd.protocol.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that a peer, the monitoring guide and the alerts name the same metrics.
class MetricsTest {
    private static final Path ROOT = Checkout.ROOT;
    private static final Path RULES = ROOT.resolve("packaging/prometheus/epmesh.rules.yml");
    private static final Pattern METRIC =
            Pattern.compile("\\b(?:epmesh|jvm|process)(?:_[a-z]+)+\\b");

    @TempDir private static Path temp;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static RunningPeer peer;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static String text;

    @BeforeAll
    static void start() throws Exception {
        peer = RunningPeer.start(temp, Map.of());
        for (int i = 0; i < 3; i++) {
            peer.epmd().lookup(new NodeName("nobody"));
        }
        text = peer.get("/metrics");
    }

    @AfterAll
    static void stop() throws Exception {
        peer.close();
    }

    @Test
    void metrics_afterThreeFailedLookups_haveExpectedValues() {
        assertThat(text)
                .contains("\nepmesh_lookups_total{result=\"missing\"} 3\n")
                .contains("\nepmesh_lookups_total{result=\"found\"} 0\n")
                .contains("\nepmesh_peers{state=\"up\"} 1\n")
                .contains("\nepmesh_converged 1\n")
                .contains("\nepmesh_digest_groups 1\n")
                .contains("\nepmesh_names{source=\"live\",state=\"up\"} 0\n");
        assertThat(value("process_resident_memory_bytes")).isGreaterThan(10e6);
        assertThat(value("process_start_time_seconds"))
                .isBetween(1.7e9, System.currentTimeMillis() / 1e3);
    }

    @Test
    void everyMetric_isInTheGuide_andNothingElse() throws IOException {
        String guide = Files.readString(ROOT.resolve("docs/reference/metrics.md"));
        String section = guide.substring(guide.indexOf("## Metrics"));
        section = section.substring(0, section.indexOf("\n## ", 5));
        assertThat(names(section)).isEqualTo(exportedMetrics());
    }

    @ParameterizedTest
    @ValueSource(strings = {"prometheus/epmesh.rules.yml", "grafana/epmesh.json"})
    void alertsAndDashboard_useOnlyExistingMetrics(String file) throws IOException {
        Set<String> asked = names(Files.readString(ROOT.resolve("packaging/" + file)));
        assertThat(asked)
                .isNotEmpty()
                .map(name -> name.replaceFirst("_bucket$", ""))
                .isSubsetOf(exportedMetrics());
    }

    @Tag("integration")
    @Test
    void alertsAndMetrics_passPromtool() throws Exception {
        assumeTrue(promtool("--version") != -1, "promtool is not installed (prometheus)");
        assertThat(promtool("check", "rules", RULES.toString())).isZero();
        assertThat(promtool("test", "rules", ROOT + "/packaging/test/alerts.yml")).isZero();
        Path metrics = Files.writeString(temp.resolve("metrics.txt"), text);
        assertThat(run(List.of(promtool(), "check", "metrics"), metrics)).isZero();
    }

    private static Set<String> exportedMetrics() {
        return text.lines()
                .filter(line -> line.startsWith("# TYPE "))
                .map(line -> line.split(" ", -1)[2])
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> names(String from) {
        return METRIC.matcher(from)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static double value(String metric) {
        return text.lines()
                .filter(line -> line.startsWith(metric + " "))
                .mapToDouble(line -> Double.parseDouble(line.split(" ", -1)[1]))
                .findFirst()
                .orElseThrow();
    }

    /// The promtool that `bin/verify` has fetched, or otherwise the one on the PATH.
    private static String promtool() {
        Path fetched = ROOT.resolve("target/otp/prometheus/usr/bin/promtool");
        return Files.isExecutable(fetched) ? fetched.toString() : "promtool";
    }

    private static int promtool(String... arguments) throws Exception {
        return run(
                Stream.concat(Stream.of(promtool()), Stream.of(arguments)).toList(),
                Path.of("/dev/null"));
    }

    private static int run(List<String> command, Path input) throws Exception {
        Process process;
        try {
            process =
                    new ProcessBuilder(command)
                            .redirectInput(input.toFile())
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
        } catch (IOException notThere) {
            return -1;
        }
        assertThat(process.waitFor(HANG.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }
}
