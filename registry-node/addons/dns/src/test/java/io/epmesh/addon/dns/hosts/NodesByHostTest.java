package io.epmesh.addon.dns.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.core.lookup.HostNodes;
import io.epmesh.names.FollowedHost;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingValue;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.table.NameTable;
import io.epmesh.names.watch.NameHistory;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodesByHostTest {
    /// If the index differed from the table, the hosts file would count as pending forever.
    @Test
    void follow_mappingIsWrittenAgain_agreesWithTheTable() {
        MeshState mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.map("app@web", "10.0.0.9", 9100);
        NameHistory history =
                NameHistory.begin(1, mesh.publish(NameTable.empty(MeshState.id(1)), 1));
        NodesByHost nodes = new NodesByHost();
        nodes.follow(history);

        mesh.map("app@web", "10.0.0.9", 9100);
        NameTable table = mesh.publish(history.table(), 1);

        assertThat(nodes.follow(history.next(table))).isFalse();
        assertThat(nodes.current()).containsEntry("web", HostNodes.of(table, "web"));
    }

    @Test
    void follow_hostOfAHiddenMappingMoves_hasItsNewAddress() {
        MeshState mesh = new MeshState();
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(1, MeshState.verified("app@web", 9000));
        FollowedHost h2 =
                new FollowedHost("h2", Optional.empty(), Optional.empty(), Optional.empty());
        NodeMapping mapping =
                new NodeMapping(
                        FullName.parse("app@web"),
                        new MappingValue(Optional.empty(), 9100, false, false),
                        "10.0.0.2",
                        "h1",
                        Optional.of(h2));
        mesh.put(mapping.key(), mapping.encode());
        NameHistory history =
                NameHistory.begin(1, mesh.publish(NameTable.empty(MeshState.id(1)), 1));
        NodesByHost nodes = new NodesByHost();
        assertThat(nodes.follow(history)).isTrue();

        mesh.describe(2, "10.0.0.22", "h2");

        assertThat(nodes.follow(history.next(mesh.publish(history.table(), 1)))).isTrue();
        assertThat(nodes.current().values().stream().flatMap(it -> it.mapped().stream()))
                .extracting(NodeEntry::address)
                .containsExactly("10.0.0.22");
    }
}
