package io.epmesh.api.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.discovery.JoinTarget;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class PortBaseTest {
    private static Configuration of(Map<String, String> environment) throws ConfigurationException {
        HostFacts facts = new HostFacts(List.of("h1"), List.of(), Map.of(), Path.of("/state"));
        return Configuration.of(Sources.read(Map.of(), Optional.empty(), environment), facts);
    }

    @Test
    void portBase_set_movesPortsThatAreNotSetExplicitly() throws Exception {
        Configuration peer = of(Map.of("EPMESH_PORT_BASE", "5000", "EPMESH_RELAY_PORT", "7"));

        assertThat(PortBase.ports(peer).values())
                .extracting(InetSocketAddress::getPort)
                .containsExactlyInAnyOrder(5000, 5001, 7, 5003);
    }

    @Test
    void join_hostWithoutAPort_isAlsoTriedAtTheOtherBase() throws Exception {
        Configuration peer =
                of(Map.of("EPMESH_PORT_BASE", "14370", "EPMESH_JOIN", "localhost,[::1]:14370"));

        assertThat(peer.gossip().join())
                .extracting(JoinTarget::otherPort)
                .containsExactly(OptionalInt.of(4370), OptionalInt.empty());
    }

    @Test
    void ofRanges_onlyARangeWithoutRoom_isBlocking() throws Exception {
        List<NodePorts> nodes =
                List.of(
                        new NodePorts("a", 4370, 4372),
                        new NodePorts("b", 4370, 4400),
                        new NodePorts("c", 4374, 4380));

        assertThat(PortConflict.ofRanges(of(Map.of()), nodes))
                .extracting(PortConflict::isBlocking)
                .containsExactly(true, false);
    }

    @Test
    void ofPort_onlyAmongOrRightAfterThePeersPorts_isAConflict() throws Exception {
        assertThat(PortConflict.ofPort(of(Map.of()), "a", 4374)).isPresent();
        assertThat(PortConflict.ofPort(of(Map.of()), "a", 4375)).isEmpty();
    }
}
