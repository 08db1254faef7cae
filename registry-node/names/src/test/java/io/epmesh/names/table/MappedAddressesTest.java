package io.epmesh.names.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.FollowedHost;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingValue;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeMapping;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MappedAddressesTest {
    private final MeshState mesh = new MeshState();
    private NameTable table = NameTable.empty(MeshState.id(1));

    MappedAddressesTest() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2");
    }

    @Test
    void address_ofAMappingThatIsNoMembers_isNotAdmitted() {
        mesh.mapMember("a@h9", "10.0.0.9", 9100);
        mesh.map("b@h8", "10.0.0.8", 9100);
        assertThat(publish()).containsExactly(9);

        mesh.map("a@h9", "10.0.0.9", 9100);
        assertThat(publish()).isEmpty();
    }

    @Test
    void address_ofTwoMappings_staysUntilBothAreRemoved() {
        mesh.mapMember("a@h9", "10.0.0.9", 9100);
        mesh.mapMember("b@h9", "10.0.0.9", 9101);
        assertThat(publish()).containsExactly(9);

        mesh.unmap("a@h9");
        assertThat(publish()).containsExactly(9);
        assertThat(table.mappedAddresses().removals()).isZero();

        mesh.unmap("b@h9");
        assertThat(publish()).isEmpty();
        assertThat(table.mappedAddresses().removals()).isOne();
    }

    @Test
    void mapping_thatFollowsAPeer_movesWithIt_andEndsWhenItIsForgotten() {
        follow("a@h2", 2);
        assertThat(publish()).containsExactly(2);

        mesh.describe(2, "10.0.0.7", "h2");
        assertThat(publish()).containsExactly(7);

        mesh.phase(2, Phase.LEFT);
        assertThat(publish()).isEmpty();

        mesh.drop(2);
        assertThat(publish()).isEmpty();
        assertThat(addresses(mesh.table(1))).as("after a restart").isEmpty();
    }

    @Test
    void randomChanges_giveTheAddressesOfANewTable() {
        Random random = new Random(1);
        for (int step = 0; step < 3_000; step++) {
            int peer = 2 + random.nextInt(3);
            String address = "10.0.0." + (2 + random.nextInt(8));
            String node = "n%d@far".formatted(random.nextInt(4));
            switch (random.nextInt(5)) {
                case 0 -> mesh.mapMember(node, address, 9100);
                case 1 -> mesh.unmap(node);
                case 2 -> follow(node, peer);
                case 3 -> mesh.describe(peer, address, "h" + (2 + random.nextInt(3)));
                default -> mesh.drop(peer);
            }
            if (random.nextBoolean()) {
                assertThat(publish()).as("step %d", step).isEqualTo(addresses(mesh.table(1)));
            }
        }
    }

    private void follow(String name, int peer) {
        FullName node = FullName.parse(name);
        FollowedHost host =
                new FollowedHost("h" + peer, Optional.of(MeshState.id(peer)), Optional.empty());
        NodeMapping mapping =
                new NodeMapping(
                        node,
                        new MappingValue(Optional.empty(), 9100, false, true),
                        "10.0.0." + peer,
                        "h1",
                        Optional.of(host));
        mesh.put(NodeMapping.key(node), mapping.encode());
    }

    private List<Integer> publish() {
        table = mesh.publish(table, 1);
        return addresses(table);
    }

    /// The last bytes of the mapped addresses.
    private static List<Integer> addresses(NameTable table) {
        return IntStream.range(1, 10)
                .filter(it ->
                        table.mappedAddresses().contains(InetAddress.ofLiteral("10.0.0." + it)))
                .boxed()
                .toList();
    }
}
