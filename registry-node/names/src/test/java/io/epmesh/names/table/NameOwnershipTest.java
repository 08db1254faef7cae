package io.epmesh.names.table;

import static io.epmesh.names.MeshState.at;
import static io.epmesh.names.MeshState.id;
import static io.epmesh.names.MeshState.since;
import static io.epmesh.names.MeshState.verified;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingValue;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PeerHosts.Host;
import io.epmesh.names.PublishedNode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Tests who may use a host's name, in a mesh of h1, h2 and h3. A node's port is 9000 plus the
/// number of its host.
class NameOwnershipTest {
    private static final FullName APP = FullName.parse("app@h2");
    private static final Changes NONE = new Changes(Map.of(), Set.of(), Set.of());

    private final MeshState mesh = new MeshState();

    NameOwnershipTest() {
        for (int host = 1; host <= 3; host++) {
            mesh.describe(host, "10.0.0." + host, "h" + host, "10.0.0." + host);
        }
    }

    @Test
    void olderNodeOnAnotherHost_losesToTheHostsOwnNode() {
        mesh.register(1, node("h2", 9001, 10));
        mesh.register(2, node("h2", 9002, 20));

        for (int self = 1; self <= 3; self++) {
            assertThat(port(mesh.table(self), APP)).hasValue(9002);
        }
    }

    @Test
    void onlyNodeOnAnotherHost_isListedAsLosing_andIsNeverTheAnswer() {
        mesh.register(1, node("h2", 9001, 10));

        for (int self = 1; self <= 3; self++) {
            NameTable table = mesh.table(self);
            assertThat(table.entries(APP)).singleElement().matches(it -> !it.winner());
            assertThat(table.winnersOf("h2")).isEmpty();
            assertThat(new NameLookup(table, mesh.own(self)).full(APP)).isEmpty();
        }
        assertThat(mesh.table(1).lookupHere("app").map(NodeEntry::port)).hasValue(9001);
    }

    @Test
    void ownNodeThatTheTableLacksSoFar_isNotTheAnswerEither() {
        NameTable before = mesh.table(1);
        mesh.register(1, node("h2", 9001, 10));

        assertThat(new NameLookup(before, mesh.own(1)).full(APP)).isEmpty();
    }

    @Test
    void nodeNamedByAnotherHostsAddress_isNotTheAnswer() {
        mesh.register(1, node("10.0.0.2", 9001, 10));

        assertThat(port(mesh.table(3), FullName.parse("app@10.0.0.2"))).isEmpty();
    }

    @Test
    void hostWhosePeerAndNodeAreDown_keepsItsName_untilItIsDropped() {
        mesh.register(2, node("h2", 9002, 10));
        mesh.register(1, node("h2", 9001, 20));
        mesh.phase(2, Phase.ORPHANED);
        assertThat(port(mesh.table(3), APP)).hasValue(9002);

        mesh.setCheckResults(2, Map.of("app", EntryCheckResult.GONE));
        assertThat(port(mesh.table(3), APP)).isEmpty();

        mesh.drop(2);
        assertThat(port(mesh.table(3), APP)).hasValue(9001);
    }

    @Test
    void hostThatIsOnlyRemembered_keepsItsName_untilItIsForgotten() {
        Host h2 = mesh.table(3).peerHosts().ofPeer(id(2)).orElseThrow();
        mesh.drop(2);
        mesh.register(1, node("h2", 9001, 10));

        NameTable table = NameTable.empty(id(3)).next(mesh.snapshot(3), mesh.changes(), Set.of(h2));
        NameTable forgotten = table.next(mesh.snapshot(3), NONE, Set.of());

        assertThat(port(table, APP)).isEmpty();
        assertThat(port(forgotten, APP)).hasValue(9001);
        assertThat(forgotten.changed()).containsExactly(APP);
    }

    @Test
    void twoHostsWithOneName_bothMayUseIt() {
        mesh.describe(1, "10.0.0.1", "h1", "h2");
        mesh.register(1, node("h2", 9001, 10));

        assertThat(port(mesh.table(3), APP)).hasValue(9001);
    }

    @Test
    void nodeOfTheHostAtAnotherHostsPeer_isTheAnswer() {
        mesh.register(1, at(node("h2", 9002, 10), "10.0.0.2"));

        assertThat(port(mesh.table(3), APP)).hasValue(9002);
    }

    @Test
    void mapping_isDisplacedOnlyFromTheHostToWhichItLeads() {
        FullName db = FullName.parse("app@db");
        mesh.map("app@db", "10.0.0.2", 9100);
        mesh.register(1, node("db", 9001, 10));
        assertThat(port(mesh.table(3), db)).hasValue(9100);
        assertThat(port(mesh.table(1), db)).hasValue(9100);

        mesh.register(2, node("db", 9002, 20));
        assertThat(port(mesh.table(3), db)).hasValue(9002);
    }

    @Test
    void container_displacesAMappingToItsName_butNotOneToAGivenAddress() {
        FullName db = FullName.parse("app@db");
        mesh.register(1, at(node("db", 9001, 10), "172.17.0.3"));
        mesh.map("app@db", "172.17.0.2", 9100);
        assertThat(port(mesh.table(3), db)).hasValue(9001);

        NodeMapping given =
                new NodeMapping(
                        db,
                        new MappingValue(Optional.of("10.0.0.9"), 9100, false, false),
                        "10.0.0.9",
                        "h1",
                        Optional.empty());
        mesh.put(given.key(), given.encode());
        assertThat(port(mesh.table(3), db)).hasValue(9100);
    }

    @Test
    void table_builtChangeByChange_equalsTheRebuiltOne() {
        SplittableRandom random = new SplittableRandom(1);
        NameTable table = mesh.publish(NameTable.empty(id(3)), 3);
        for (int step = 0; step < 2_000; step++) {
            int peer = 1 + random.nextInt(3);
            String host = "h" + (1 + random.nextInt(4));
            switch (random.nextInt(6)) {
                case 0 -> mesh.register(peer, node(host, 9000 + peer, random.nextInt(9)));
                case 1 -> mesh.unregister(peer, "app");
                case 2 -> mesh.describe(peer, "10.0.0." + peer, "h" + peer, host);
                case 3 -> mesh.phase(peer, random.nextBoolean() ? Phase.LIVING : Phase.ORPHANED);
                case 4 -> mesh.map("app@" + host, "10.0.0." + peer, 9001);
                default -> mesh.unmap("app@" + host);
            }
            table = mesh.publish(table, 3);
            assertThat(table.entries()).as("step %d", step).isEqualTo(mesh.table(3).entries());
        }
    }

    private static PublishedNode node(String host, int port, long millis) {
        return verified(since("app", host, port, millis), host, Optional.of((long) port));
    }

    private static Optional<Integer> port(NameTable table, FullName name) {
        return table.lookup(name).map(NodeEntry::port);
    }
}
