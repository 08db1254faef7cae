package io.epmesh.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// The host check must report a step that it could not run as unchecked, instead of guessing or
/// omitting it.
final class UncheckedTest {
    private final FakeInspector inspector = new FakeInspector();

    @Test
    void peerThatDoesNotListItsNodes_failsTheCheckOfTls() throws Exception {
        inspector.atPort =
                new PortOccupant.Peer(
                        List.of(),
                        List.of(),
                        new Status("", true, List.of(), List.of(), DivergenceTimes.Summary.NONE));
        inspector.isSlow = true;

        assertThat(result("node-tls", Map.of()))
                .returns(false, CheckResult::isChecked)
                .returns(false, CheckResult::isOk);
    }

    @Test
    void keyThatThisUserCannotRead_isNotCompared() throws Exception {
        InetSocketAddress seed = FakeInspector.at("192.0.2.2", 4370);
        inspector.hosts.put("h2", seed.getAddress());
        inspector.keys.put(seed, Inspector.KeyResult.OTHER);

        assertThat(
                        result(
                                "join h2",
                                Map.of(
                                        ConfigurationKey.JOIN,
                                        "h2",
                                        ConfigurationKey.KEY_FILE,
                                        "/dev/null/key")))
                .returns(false, CheckResult::isChecked)
                .returns(true, CheckResult::isOk);
    }

    @Test
    void epmdOfAnotherProgram_isNotOfferedForATakeover() throws Exception {
        inspector.atPort = new PortOccupant.Epmd(1, Optional.of("ergo (pid 7)"));

        CheckResult result = result("epmd port", Map.of());
        assertThat(result.text()).isEqualTo("ergo (pid 7) is using port 4369 with its own epmd");
        assertThat(result.advice()).doesNotContain("epmesh takeover");
    }

    private CheckResult result(String step, Map<ConfigurationKey, String> flags) throws Exception {
        Configuration configuration =
                Configuration.of(
                        Sources.read(flags, Optional.empty(), Map.of()), HostFacts.read(Map.of()));
        return new HostCheck(configuration, List.of(), List.of(), inspector)
                .run().stream().filter(it -> it.step().equals(step)).findFirst().orElseThrow();
    }
}
