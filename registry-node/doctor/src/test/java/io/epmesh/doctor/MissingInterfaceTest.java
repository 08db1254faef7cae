package io.epmesh.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Sources;
import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `doctor` says about a typo in `gossip-address`, on the host that the others join.
class MissingInterfaceTest {
    private static final InetAddress OWN = InetAddress.ofLiteral("192.0.2.1");

    @TempDir private Path directory;

    @Test
    void run_nextStartNamesAMissingInterface_saysSoBeforeTheRestart() throws Exception {
        assertThat(wrongSteps("192.0.2.1", "eht0")).contains("gossip-address");
        assertThat(wrongSteps("192.0.2.1", "127.0.0.0/8")).doesNotContain("gossip-address");
    }

    @Test
    void run_seedWithAMissingInterface_blamesThatAndNotJoin() throws Exception {
        assertThat(wrongSteps("eht0", "eht0")).containsExactly("gossip-address", "epmd port");
    }

    private List<String> wrongSteps(String now, String next) throws ConfigurationException {
        FakeInspector inspector = new FakeInspector();
        inspector.hosts.put("h1", OWN);
        inspector.own.add(OWN);
        inspector.atPort = new PortOccupant.Nothing("Connection refused");
        HostCheck check = new HostCheck(seed(now), seed(next).settings(), List.of(), inspector);
        return check.run().stream().filter(it -> !it.isOk()).map(CheckResult::step).toList();
    }

    private Configuration seed(String address) throws ConfigurationException {
        Map<String, String> environment =
                Map.of(
                        "EPMESH_JOIN",
                        "h1",
                        "EPMESH_INSECURE_GOSSIP",
                        "true",
                        "EPMESH_GOSSIP_ADDRESS",
                        address);
        return Configuration.of(
                Sources.read(Map.of(), Optional.empty(), environment),
                new HostFacts(List.of("h1"), List.of(), Map.of(), directory));
    }
}
