package io.epmesh.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.WriterId;
import io.epmesh.names.table.MappingChanges;
import io.epmesh.names.table.NameEvents;
import io.epmesh.names.table.NameTable;
import io.epmesh.names.table.PeerIncarnations;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How mappings relate to registrations and to the mappings of other hosts.
class MappingRulesTest {
    private static final FullName B = FullName.parse("b@h2");
    private static final FullName LOCAL = FullName.parse("a@localhost");
    private final MeshState mesh = new MeshState();

    @BeforeEach
    void twoHosts() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2", "10.1.0.2");
        mesh.register(2, MeshState.verified("b@h2", 9000));
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.2,9000,false",
        "10.1.0.2,9000,false",
        "10.0.0.2,1,true",
        "10.0.0.9,9000,true"
    })
    void mapping_ofARegisteredNode_conflictsOnlyIfItLeadsElsewhere(
            String address, int port, boolean conflicts) {
        mesh.map("b@h2", address, port);
        assertThat(mesh.table(1).entries(B))
                .hasSize(conflicts ? 2 : 1)
                .allMatch(it -> it.conflicting() == conflicts);
    }

    @Test
    void agreeingMapping_nodeEnds_takesOver() {
        mesh.map("b@h2", "10.0.0.2", 9000);
        NameTable table = mesh.publish(NameTable.empty(MeshState.id(1)), 1);
        mesh.unregister(2, "b");
        assertThat(mesh.publish(table, 1).entries(B))
                .extracting(NodeEntry::source)
                .containsExactly(NodeEntry.Source.MAPPING);
    }

    @Test
    void concurrentPuts_thatAgree_areNoConflict() {
        List<Mapping.Candidate> puts = List.of(put(3, 9000), put(2, 9000), put(1, 9001));
        assertThat(
                        MappingEntry.of(
                                        new Mapping(NodeMapping.key(B), puts),
                                        mesh.table(1).peerHosts())
                                .orElseThrow()
                                .conflicts())
                .extracting(MappingEntry.LosingWrite::port)
                .containsExactly(9001);
    }

    @Test
    void override_winsOnOtherHostsOnly_withoutConflictOrLostNode() {
        NameTable before = mesh.publish(NameTable.empty(MeshState.id(1)), 1);
        add(
                new NodeMapping(
                        B,
                        new MappingValue(Optional.empty(), 19000, true, false),
                        "10.0.0.2",
                        "h1",
                        Optional.empty()));
        Changes changes = mesh.changes();
        NameTable after = mesh.publish(before, 1);
        assertThat(after.entries(B)).extracting(NodeEntry::port).containsExactly(19000);
        assertThat(after.overriddenHere()).isEmpty();
        assertThat(NameEvents.between(before, after, changes, new PeerIncarnations())).hasSize(1);
        assertThat(mesh.table(2).entries(B)).extracting(NodeEntry::port).containsExactly(9000);
        assertThat(mesh.table(2).overriddenHere()).isEqualTo(Map.of(B, 19000));
    }

    @Test
    void override_twoRegistrations_isStillAConflict() {
        mesh.describe(3, "10.0.0.3", "h3");
        mesh.register(3, MeshState.verified("b@h2", 9000));
        add(
                new NodeMapping(
                        B,
                        new MappingValue(Optional.empty(), 19000, true, false),
                        "10.0.0.2",
                        "h1",
                        Optional.empty()));
        assertThat(mesh.table(1).lookup(B).orElseThrow().conflicting()).isTrue();
    }

    @Test
    void localhost_mappedOnTwoHosts_eachHasItsOwn() {
        add(local("h1", 8081));
        add(local("h2", 8091));
        assertThat(mesh.table(1).lookup(LOCAL).map(NodeEntry::port)).contains(8081);
        assertThat(mesh.table(2).lookup(LOCAL).map(NodeEntry::port)).contains(8091);
        assertThat(mesh.table(1).mappingsOf(LOCAL)).hasSize(2);
    }

    @Test
    void removeLocalhost_removesOnlyOwnAndDepartedHostsMappings() {
        List.of("h1", "h2", "gone").forEach(host -> add(local(host, 1)));
        assertThat(MappingChanges.remove(LOCAL, mesh.table(1)))
                .extracting(MappingChange::key)
                .containsExactly(local("h1", 1).key(), local("gone", 1).key());
    }

    @Test
    void localhost_underTheSharedKey_isReplacedByItsWriterAlone() {
        mesh.map("a@localhost", "127.0.0.1", 8081, "h1");
        assertThat(MappingChanges.put(local("h2", 1), mesh.table(2))).hasSize(1);
        assertThat(MappingChanges.put(local("h1", 1), mesh.table(1)))
                .contains(MappingChange.remove(NodeMapping.key(LOCAL)));
    }

    private void add(NodeMapping mapping) {
        mesh.put(mapping.key(), mapping.encode());
    }

    private static NodeMapping local(String writer, int port) {
        return new NodeMapping(
                LOCAL,
                new MappingValue(Optional.empty(), port, false, false),
                "127.0.0.1",
                writer,
                Optional.empty());
    }

    private static Mapping.Candidate put(int writer, int port) {
        return new Mapping.Candidate(
                new Dot(new WriterId(1, writer), 1),
                writer,
                new NodeMapping(
                                B,
                                new MappingValue(Optional.empty(), port, false, false),
                                "10.0.0.2",
                                "h" + writer,
                                Optional.empty())
                        .encode());
    }
}
