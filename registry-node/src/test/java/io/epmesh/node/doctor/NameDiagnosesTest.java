package io.epmesh.node.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.node.config.Setting;
import io.epmesh.node.mesh.DivergenceTimes;
import io.epmesh.node.mesh.Status;
import io.epmesh.node.naming.FullName;
import io.epmesh.node.naming.Samples;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// What `doctor` says about host names, and about names in `epmesh.internal`.
class NameDiagnosesTest {
    private static final InetAddress PARKED = InetAddress.ofLiteral("10.9.9.9");

    private final FakeSurroundings network = new FakeSurroundings();

    NameDiagnosesTest() {
        peerHas("127.0.0.1:4373");
    }

    @Test
    void host_fromAWildcard_isWrong() {
        network.hosts.put("h2.corp.test", PARKED);
        assertThat(host("b@h2.corp.test").isWell()).isTrue();
        network.hosts.put(HostLookup.NO_SUCH_LABEL + ".corp.test", PARKED);
        assertThat(host("b@h2.corp.test"))
                .matches(it ->
                        !it.isWell() && it.text().contains("10.9.9.9 only because of a wild"));
    }

    @Test
    void host_fromAWildcardThatLeadsToTheNode_isWell() {
        String node = Samples.LIVE.node().toString();
        network.nodes.put(node, Samples.LIVE);
        List.of(Samples.LIVE.node().host(), Samples.LIVE.address(), HostLookup.NO_SUCH_LABEL)
                .forEach(name -> network.hosts.put(name, PARKED));
        assertThat(host(node).isWell()).isTrue();
    }

    @Test
    void host_thatNobodyKnows_namesTheVariable() {
        assertThat(host("b@h2").advice()).contains("'epmesh env'");
    }

    @Test
    void node_unknownToAPeerThatHasNotJoined_saysWhyItHasNot() {
        network.readiness = Optional.of(Samples.NOT_JOINED);
        assertThat(node("b@h2").getFirst().advice()).isEqualTo("join h1: is down: start it");
    }

    @Test
    void discovery_showsTheAnswer_orWhyThereIsNone() {
        assertThat(discovery().text()).contains("no node called 'app'");
        network.meshHosts.put("app.oldest.epmesh.internal", PARKED);
        assertThat(discovery().text()).isEqualTo("app.oldest.epmesh.internal is 10.9.9.9");
        network.readiness = Optional.of(Samples.NOT_JOINED);
        assertThat(discovery().text()).contains("has not joined");
        peerHas("off");
        assertThat(discovery().text()).contains("no DNS port");
    }

    private void peerHas(String dns) {
        network.atPort =
                new PortOccupant.Peer(
                        List.of(new Setting("dns", dns, "default")),
                        List.of(),
                        new Status("", true, List.of(), List.of(), DivergenceTimes.Summary.NONE));
    }

    private Diagnosis discovery() {
        return new DiscoveryExamination("app.oldest.epmesh.internal", 4369, network)
                .run()
                .getFirst();
    }

    private Diagnosis host(String node) {
        return node(node).stream().filter(it -> it.step().equals("host")).findFirst().orElseThrow();
    }

    private List<Diagnosis> node(String node) {
        return new NodeExamination(FullName.parse(node), 4369, network).run();
    }
}
