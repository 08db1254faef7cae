package io.epmesh.core.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.protocol.Registration;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DefaultHostNamesTest {
    private final MeshState mesh = new MeshState();
    private final LocalNodes nodes =
            new LocalNodes(
                    new PeerDescription(1, "1", "", List.of("h1", "h1.lan"), List.of("10.0.0.1")));
    private final DefaultHostNames names =
            new DefaultHostNames(
                    nodes,
                    () -> mesh.table(1),
                    now -> nodes.describe(it -> it.toBuilder().hosts(now).build()));

    @Test
    void newName_replacesTheOldOnes_andIsAssumedForNewNodes() {
        assertThat(renamed("new")).containsExactly("new");

        var _ = nodes.put(Nodes.held(Nodes.node(1, "a", 1)));
        assertThat(nodes.find("a").orElseThrow().host()).isEqualTo("new");
    }

    @Test
    void formerNames_thatANodeMayHave_stay() {
        Registration node = Nodes.node(1, "a", 1);
        var _ = nodes.put(Nodes.held(node));
        assertThat(renamed("new")).containsExactly("new", "h1", "h1.lan");

        var _ = nodes.put(Nodes.named(node, "h1.lan", Optional.empty()));
        assertThat(renamed("new")).containsExactly("new", "h1.lan");
    }

    @ParameterizedTest
    @ValueSource(strings = {"m@localhost", "m@127.0.0.1"})
    void formerName_thatWroteALoopbackMapping_stays(String node) {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.map(node, "127.0.0.1", 1);

        assertThat(renamed("new")).containsExactly("new", "h1");
    }

    @Test
    void formerName_whoseLoopbackMappingSortsAfterASimilarHostName_stays() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.map("m@127.0.0.1.example.com", "10.0.0.9", 1);
        mesh.map("m@127.0.1.1", "127.0.0.1", 1);

        assertThat(renamed("new")).containsExactly("new", "h1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a b", "a@b", "a,b"})
    void name_thatNoNodeCanHave_isIgnored(String name) {
        assertThat(renamed(name)).containsExactly("h1", "h1.lan");
    }

    private List<String> renamed(String name) {
        names.take(List.of(name));
        names.publish();
        return nodes.hosts();
    }
}
