package io.epmesh.names.table;

import static io.epmesh.names.MeshState.at;
import static io.epmesh.names.MeshState.verified;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.names.FullName;
import io.epmesh.names.MappingValue;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PeerDescription;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which address is dialled for a node on h2, which advertises its address in a LAN and also
/// has one in a VPN.
class NetworkOfNameTest {
    private static final String LAN = "10.0.0.2";
    private static final String VPN = "10.8.0.2";

    private final MeshState mesh = new MeshState();

    NetworkOfNameTest() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(
                2,
                new PeerDescription(4369, "1", "", List.of("h2"), List.of(LAN))
                        .toBuilder().otherAddresses(List.of(VPN, "fd00:0:0:0:0:0:0:2")).build());
        mesh.register(2, verified("a@h2", 9100));
    }

    @ParameterizedTest
    @CsvSource({
        "10.8.0.2,           10.8.0.2",
        "10.0.0.2,           10.0.0.2",
        "10.9.9.9,           10.0.0.2",
        "10.8.0.2 10.0.0.2,  10.0.0.2",
        "fd00::2 10.8.0.2,   10.8.0.2",
        "fd00::2,            10.0.0.2"
    })
    void name_choosesOnlyAmongTheAddressesOfItsHost(String resolved, String dialled) {
        assertThat(entry().addressFor(addresses(resolved))).isEqualTo(dialled);
    }

    @Test
    void nodeThatListensOnOneAddress_isDialledThere() {
        mesh.register(2, at(verified("a@h2", 9100), LAN));

        assertThat(entry().addressFor(addresses(VPN))).isEqualTo(LAN);
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.2, 10.8.0.2", "10.8.0.2, 10.0.0.2"})
    void mappingWithAnAddressOfTheHost_choosesTheNetwork(String mapped, String resolved) {
        NodeMapping mapping =
                new NodeMapping(
                        FullName.parse("a@h2"),
                        new MappingValue(Optional.of(mapped), 9100, false, false),
                        mapped,
                        "h1",
                        Optional.empty());
        mesh.put(mapping.key(), mapping.encode());

        assertThat(entry().addressFor(addresses(resolved))).isEqualTo(mapped);
    }

    @Test
    void networkChoice_namesTheDialledAddress_ifTheTwoDiffer() {
        assertThat(entry().networkChoice(addresses(LAN))).isEmpty();
        assertThat(entry().networkChoice(addresses("127.0.1.1"))).isEmpty();
        assertThat(entry().networkChoice(addresses(VPN)).orElseThrow()).contains("dial " + VPN);
        assertThat(entry().onlyAt(LAN).networkChoice(addresses(VPN)).orElseThrow())
                .contains("resolves to " + VPN, "dial " + LAN);
    }

    private NodeEntry entry() {
        return mesh.table(1).lookup(FullName.parse("a@h2")).orElseThrow();
    }

    private static List<InetAddress> addresses(String literals) {
        return Stream.of(literals.split(" ", -1)).map(InetAddress::ofLiteral).toList();
    }
}
