package io.epmesh.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.Samples;
import io.epmesh.api.config.Setting;
import io.epmesh.api.report.DivergenceTimes;
import io.epmesh.api.report.Status;
import io.epmesh.doctor.inspection.FakeInspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.names.FullName;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// What `doctor` says about host names, and about names in `epmesh.internal`.
class NameResultsTest {
    private static final InetAddress PARKED = InetAddress.ofLiteral("10.9.9.9");

    private final FakeInspector inspector = new FakeInspector();

    NameResultsTest() {
        peerHas("127.0.0.1:4373");
    }

    @Test
    void host_fromAWildcard_isWrong() {
        inspector.hosts.put("h2.corp.test", PARKED);
        assertThat(host("b@h2.corp.test").isOk()).isTrue();
        inspector.hosts.put(HostLookup.NO_SUCH_LABEL + ".corp.test", PARKED);
        assertThat(host("b@h2.corp.test"))
                .matches(it -> !it.isOk() && it.text().contains("10.9.9.9 only because of a wild"));
    }

    @Test
    void host_fromAWildcardThatLeadsToTheNode_isOk() {
        String node = Samples.LIVE.node().toString();
        inspector.nodes.put(node, Samples.LIVE);
        List.of(Samples.LIVE.node().host(), Samples.LIVE.address(), HostLookup.NO_SUCH_LABEL)
                .forEach(name -> inspector.hosts.put(name, PARKED));
        assertThat(host(node).isOk()).isTrue();
    }

    @Test
    void host_unknown_advisesCheckingTheSpelling() {
        assertThat(host("b@h2").advice()).contains("check its spelling");
    }

    @Test
    void node_unknownToAPeerThatHasNotJoined_saysWhyItHasNot() {
        inspector.readiness = Samples.NOT_JOINED;
        assertThat(node("b@h2").getFirst().advice()).isEqualTo("join h1: is down: start it");
    }

    @Test
    void discovery_showsTheAnswer_orWhyThereIsNone() {
        assertThat(discovery().text()).contains("no node called 'app'");
        inspector.meshHosts.put("app.oldest.epmesh.internal", PARKED);
        assertThat(discovery().text()).isEqualTo("app.oldest.epmesh.internal is 10.9.9.9");
        inspector.readiness = Samples.NOT_JOINED;
        assertThat(discovery().text()).contains("has not joined");
        peerHas("off");
        assertThat(discovery().text()).contains("no DNS port");
    }

    private void peerHas(String dns) {
        inspector.atPort =
                new PortOccupant.Peer(
                        List.of(new Setting("dns", dns, "default")),
                        List.of(),
                        new Status("", true, List.of(), List.of(), DivergenceTimes.Summary.NONE));
    }

    private CheckResult discovery() {
        return new DiscoveryCheck("app.oldest.epmesh.internal", inspector).run().getFirst();
    }

    private CheckResult host(String node) {
        return node(node).stream().filter(it -> it.step().equals("host")).findFirst().orElseThrow();
    }

    private List<CheckResult> node(String node) {
        return NodeCheck.run(FullName.parse(node), Optional.empty(), inspector).results();
    }
}
