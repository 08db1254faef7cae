package io.epmesh.names.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingValue;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.events.Event;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the events that peer 1, h1, reports; peer 2 is h2.
class NameEventsTest {
    private final MeshState mesh = new MeshState();
    private final PeerIncarnations peerIncarnations = new PeerIncarnations();
    private NameTable table = NameTable.empty(MeshState.id(1));

    @BeforeEach
    void begin() {
        mesh.describe(1, "10.0.0.1", "h1");
        events();
    }

    @Test
    void firstTable_emitsOnlyStartedAndAdoptedEvents() {
        PublishedNode adopted = MeshState.adopted(MeshState.verified("a@h1", 1));
        mesh.register(1, adopted);
        mesh.register(1, MeshState.verified("b@h1", 2));
        mesh.map("m@h1", "10.0.0.9", 3);
        table = NameTable.empty(MeshState.id(1));
        mesh.describe(1, "10.0.0.1", "h1");

        assertThat(events())
                .containsExactly(
                        "started host=h1 peer=" + MeshState.id(1) + " version=1",
                        node("adopted", "a@h1", 1, 1));
    }

    @Test
    void peer_eachPhaseChange_emitsAnEvent() {
        mesh.describe(2, "10.0.0.2", "h2", "h2.test");
        assertThat(events()).containsExactly(peer("peer-up"));
        assertThat(moves(Phase.ORPHANED)).containsExactly(peer("peer-orphaned"));
        assertThat(moves(Phase.LIVING)).containsExactly(peer("peer-merged"));
        assertThat(moves(Phase.LEFT)).containsExactly(peer("peer-left"));
    }

    @Test
    void peer_thatWasStartedAgain_isUp() {
        mesh.describe(2, "10.0.0.2", "h2");
        moves(Phase.ORPHANED);
        mesh.restart(2);
        assertThat(moves(Phase.LIVING)).containsExactly(peer("peer-up"));
    }

    @Test
    void peer_newIncarnationArrivesBeforeEntries_emitsPeerUp() {
        mesh.describe(2, "10.0.0.2", "h2");
        events();
        moves(Phase.ORPHANED);
        mesh.restart(2);
        assertThat(moves(Phase.ORPHANED)).isEmpty();
        assertThat(moves(Phase.LIVING)).containsExactly(peer("peer-up"));
    }

    @Test
    void peer_restartsBeforeDeclaredDead_emitsPeerUpOnce() {
        mesh.describe(2, "10.0.0.2", "h2");
        events();
        mesh.restart(2);
        assertThat(moves(Phase.LIVING)).containsExactly(peer("peer-up"));
        assertThat(moves(Phase.LIVING)).isEmpty();
    }

    @Test
    void peer_neverSeenAlive_emitsNoEvent() {
        mesh.describe(2, "10.0.0.2", "h2");
        assertThat(moves(Phase.ORPHANED)).isEmpty();
    }

    @Test
    void peer_exceedsLimits_isQuarantinedAndReleased() {
        mesh.describe(2, "10.0.0.2", "h2");
        events();
        mesh.quarantine(2);
        assertThat(events()).containsExactly(peer("peer-quarantined"));
        assertThat(moves(Phase.LIVING))
                .containsExactly("peer-released host=? peer=" + MeshState.id(2));
    }

    @Test
    void node_registersAndEnds() {
        mesh.register(1, MeshState.assumed("a@h1", 1));
        assertThat(events()).containsExactly(node("registered", "a@h1", 1, 1));
        mesh.register(1, MeshState.verified("a@h1", 1));
        assertThat(events()).as("it said its name").isEmpty();
        mesh.register(1, MeshState.verified("a@h1", 9));
        assertThat(events())
                .as("a restarted node")
                .containsExactly(node("registered", "a@h1", 9, 1));
        mesh.unregister(1, "a");
        assertThat(events()).containsExactly(node("lost", "a@h1", 9, 1));
    }

    @Test
    void node_reportsDifferentHostPart_emitsNamed() {
        mesh.register(1, MeshState.assumed("a@h1", 1));
        events();
        mesh.register(1, MeshState.verified("a@h1.test", 1));
        assertThat(events()).containsExactly(node("named", "a@h1.test", 1, 1) + " was=a@h1");
        mesh.register(1, MeshState.verified("a@mesh", 9));
        assertThat(events())
                .as("a restarted node with another name")
                .containsExactly(node("registered", "a@mesh", 9, 1) + " was=a@h1.test");
    }

    @Test
    void remoteNode_reportsLoopbackName_isLostOnlyWhenItUnregisters() {
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(2, MeshState.assumed("a@h2", 1));
        events();
        mesh.register(2, MeshState.verified("a@localhost", 1));
        assertThat(events()).containsExactly(node("named", "a@localhost", 1, 2) + " was=a@h2");
        mesh.register(1, MeshState.verified("a@localhost", 5));
        assertThat(events()).singleElement().asString().startsWith("registered");
        assertThat(moves(Phase.ORPHANED)).contains(node("orphaned", "a@localhost", 1, 2));
        assertThat(moves(Phase.LIVING)).contains(node("returned", "a@localhost", 1, 2));
        mesh.unregister(2, "a");
        assertThat(events()).containsExactly(node("lost", "a@localhost", 1, 2));
    }

    @Test
    void nodes_ofAPeerThatIsSilent_areOrphaned_withdrawn_andReturn() {
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(2, MeshState.verified("a@h2", 1));
        mesh.register(2, MeshState.verified("b@h2", 2));
        events();
        assertThat(moves(Phase.ORPHANED))
                .containsExactlyInAnyOrder(
                        peer("peer-orphaned"),
                        node("orphaned", "a@h2", 1, 2),
                        node("orphaned", "b@h2", 2, 2));
        mesh.setCheckResults(2, Map.of("a", EntryCheckResult.PROVEN, "b", EntryCheckResult.GONE));
        assertThat(events()).containsExactly(node("withdrawn", "b@h2", 2, 2) + " why=unreachable");
        assertThat(moves(Phase.LIVING))
                .containsExactlyInAnyOrder(
                        peer("peer-merged"),
                        node("returned", "a@h2", 1, 2),
                        node("returned", "b@h2", 2, 2));
    }

    @Test
    void node_survivesPeerRestart_emitsOnlyAdopted() {
        mesh.register(1, MeshState.verified("a@h1", 1));
        events();
        mesh.register(1, MeshState.adopted(MeshState.verified("a@h1", 1)));
        assertThat(events()).containsExactly(node("adopted", "a@h1", 1, 1));
        mesh.register(1, MeshState.verified("a@h1", 1));
        assertThat(events()).as("it has registered again").isEmpty();
    }

    @Test
    void node_ofAPeerThatIsMetOrLeaves_neitherStartsNorEnds() {
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(2, MeshState.verified("a@h2", 1));
        assertThat(events()).containsExactly(peer("peer-up"), node("listed", "a@h2", 1, 2));

        assertThat(moves(Phase.LEFT))
                .containsExactly(
                        peer("peer-left"), node("withdrawn", "a@h2", 1, 2) + " why=peer-left");
    }

    @Test
    void node_movesToThePeerThatReplacesItsOwn_onlyReturns() {
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(2, MeshState.verified("a@h2", 1));
        events();
        moves(Phase.ORPHANED);
        mesh.describe(3, "10.0.0.2", "h2");
        events();

        mesh.register(3, MeshState.verified("a@h2", 1));
        assertThat(events()).singleElement().asString().startsWith("returned node=a@h2");
        assertThat(moves(Phase.LEFT)).noneMatch(it -> it.matches("(withdrawn|lost) .*"));
    }

    @Test
    void commandsOfReleases_emitNoEvents() {
        for (String tool : List.of("rpc-0a1f-shop", "rabbitmqcli-217-rabbit", "shop_maint_1f3a")) {
            mesh.register(1, MeshState.verified(tool + "@h1", 1));
            assertThat(events()).isEmpty();
            mesh.unregister(1, tool);
            assertThat(events()).isEmpty();
        }
        mesh.register(1, MeshState.verified("rpc-server@h1", 1));
        assertThat(events()).containsExactly(node("registered", "rpc-server@h1", 1, 1));
    }

    @Test
    void twoOwnersOfOneName_areAConflict_untilOneIsLeft() {
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.register(1, MeshState.verified("x@mesh", 1));
        events();
        mesh.register(2, MeshState.verified("x@mesh", 2));
        assertThat(events())
                .containsExactly(
                        node("registered", "x@mesh", 2, 2), "conflict node=x@mesh entries=2");
        mesh.unregister(1, "x");
        assertThat(events())
                .containsExactly(node("lost", "x@mesh", 1, 1), "settled node=x@mesh entries=1");
    }

    @Test
    void mapping_isPutReplacedAndRemoved() {
        mesh.map("m@h9", "10.0.0.9", 3);
        assertThat(events()).containsExactly("mapped node=m@h9 address=10.0.0.9 port=3 by=h1");
        mesh.map("m@h9", "10.0.0.9", 4, "h2");
        assertThat(events()).containsExactly("mapped node=m@h9 address=10.0.0.9 port=4 by=h2");
        mesh.unmap("m@h9");
        assertThat(events()).containsExactly("unmapped node=m@h9");
    }

    @Test
    void mapping_isPutAgainUnchanged_onAnyHost_isNoEvent() {
        mesh.map("m@h9", "10.0.0.9", 3);
        events();
        mesh.map("m@h9", "10.0.0.9", 3);
        assertThat(events()).isEmpty();
        mesh.map("m@h9", "10.0.0.9", 3, "h2");
        assertThat(events()).isEmpty();
    }

    @Test
    void mapping_isPutAgainUnchanged_isNoChangeForSubscribers() {
        mesh.map("m@h9", "10.0.0.9", 3);
        events();
        mesh.map("m@h9", "10.0.0.9", 3, "h2");
        events();
        assertThat(table.changed()).isEmpty();
        mesh.map("m@h9", "10.0.0.9", 4, "h2");
        events();
        assertThat(table.changed()).containsExactly(FullName.parse("m@h9"));
    }

    @Test
    void mapping_becomesAnOverride_isAnEvent() {
        mesh.map("m@h9", "10.0.0.9", 3);
        events();
        NodeMapping override =
                new NodeMapping(
                        FullName.parse("m@h9"),
                        new MappingValue(Optional.empty(), 3, true, false),
                        "10.0.0.9",
                        "h1",
                        Optional.empty());
        mesh.put(override.key(), override.encode());
        assertThat(events()).containsExactly("mapped node=m@h9 address=10.0.0.9 port=3 by=h1");
    }

    private List<String> moves(Phase phase) {
        mesh.phase(2, phase);
        return events();
    }

    private List<String> events() {
        Changes changes = mesh.changes();
        NameTable next = mesh.publish(table, 1);
        List<Event.Draft> drafts = NameEvents.between(table, next, changes, peerIncarnations);
        table = next;
        return drafts.stream()
                .map(draft ->
                        draft.kind()
                                + draft.fields().stream()
                                        .map(f -> " " + f.key() + "=" + f.value())
                                        .collect(Collectors.joining()))
                .toList();
    }

    private static String peer(String kind) {
        return kind + " host=h2 peer=" + MeshState.id(2);
    }

    private static String node(String kind, String name, int port, int peer) {
        return "%s node=%s address=10.0.0.%d port=%d peer=%s"
                .formatted(kind, name, peer, port, MeshState.id(peer));
    }
}
