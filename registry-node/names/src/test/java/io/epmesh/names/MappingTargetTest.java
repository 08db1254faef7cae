package io.epmesh.names;

import static io.epmesh.names.MeshState.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Dot;
import io.epmesh.gossip.Mapping;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.WriterId;
import io.epmesh.names.table.NameTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the address of a mapping when it is added on h2, and after hosts have changed. The mapping
/// is read on h1, from an incrementally updated table.
class MappingTargetTest {
    private static final FullName APP = FullName.parse("app@web");

    private final MeshState mesh = new MeshState();
    private final Map<String, String> resolver = new HashMap<>();
    private boolean resolverHangs;
    private NameTable table = NameTable.empty(id(1));

    @BeforeEach
    void threeHosts() {
        mesh.describe(1, "10.0.0.1", "h1");
        mesh.describe(2, "10.0.0.2", "h2", "h2.test", "10.0.0.2", "10.1.0.2");
        mesh.describe(3, "10.0.0.3", "h3");
        resolver.putAll(
                Map.of(
                        "h2", "127.0.1.1",
                        "localhost", "127.0.0.1",
                        "tunnel", "127.0.0.7",
                        "alias", "10.0.0.2",
                        "db", "10.0.0.9"));
    }

    @ParameterizedTest
    @CsvSource({
        // Columns: node, host, imported address, expected address before and after h2 moves.
        "app@h2,       ,          ,          10.0.0.2,  10.0.0.22",
        "app@10.0.0.2, ,          ,          10.0.0.2,  10.0.0.2",
        "app@10.0.0.2, h2,        ,          10.0.0.2,  10.0.0.2",
        "app@10.1.0.2, ,          ,          10.1.0.2,  10.1.0.2",
        "app@web,      h2,        ,          10.0.0.2,  10.0.0.22",
        "app@web,      h2.test,   ,          10.0.0.2,  10.0.0.22",
        "app@web,      10.0.0.2,  ,          10.0.0.2,  10.0.0.22",
        "app@web,      alias,     ,          10.0.0.2,  10.0.0.22",
        "app@web,      localhost, ,          10.0.0.2,  10.0.0.22",
        "app@tunnel,   ,          ,          10.0.0.2,  10.0.0.22",
        "app@web,      h2,        127.0.1.1, 10.0.0.2,  10.0.0.22",
        "app@web,      h2,        10.0.0.77, 10.0.0.2,  10.0.0.22",
        "app@web,      10.0.0.77, 10.0.0.2,  10.0.0.2,  10.0.0.22",
        "app@h2,       ,          10.0.0.2,  10.0.0.2,  10.0.0.22",
        "app@h2,       ,          10.0.0.77, 10.0.0.77, 10.0.0.77",
        "app@web,      h2,        10.1.0.2,  10.1.0.2,  10.1.0.2",
        "app@web,      10.1.0.2,  ,          10.1.0.2,  10.1.0.2",
        "app@h2,       10.0.0.9,  ,          10.0.0.9,  10.0.0.9",
        "app@h2,       127.0.0.1, ,          127.0.0.1, 127.0.0.1",
        "app@h2,       db,        ,          10.0.0.9,  10.0.0.9",
        "app@web,      h3,        ,          10.0.0.3,  10.0.0.3"
    })
    void mapping_hostChangesAddress_followsHostUnlessPinned(
            String node,
            @Nullable String host,
            @Nullable String address,
            String first,
            String then) {
        NodeMapping stored = add(node, host, address);
        assertThat(stored.address()).as("for older peers").isEqualTo(first);
        assertAddress(stored.node(), first);

        mesh.describe(2, "10.0.0.22", "h2");

        assertAddress(stored.node(), then);
        assertThat(table.changed()).as("for watchers").hasSize(first.equals(then) ? 0 : 1);
    }

    @ParameterizedTest
    @CsvSource({
        "app@10.0.0.2, ,         10.0.0.2",
        "app@web,      10.0.0.2, 10.0.0.2",
        "app@h2,       10.0.0.2, 10.0.0.2",
        "app@web,      alias,    10.0.0.2",
        "app@web,      h2,       10.1.0.2",
        "app@h2,       ,         10.1.0.2"
    })
    void peerAdvertisesAnotherAddress_onlyAMappingByItsNameMoves(
            String node, @Nullable String host, String expected) {
        NodeMapping stored = add(node, host, null);
        assertAddress(stored.node(), "10.0.0.2");
        mesh.describe(2, "10.1.0.2", "h2", "10.0.0.2", "10.1.0.2");
        assertAddress(stored.node(), expected);
    }

    @ParameterizedTest
    @CsvSource({
        // Columns: node, given host, expected address after h2 advertises another address, and
        // after h2 has lost its first address.
        "app@10.0.0.2, ,         10.0.0.2, 10.0.0.2",
        "app@10.0.0.2, 10.0.0.2, 10.0.0.2, 10.0.0.2",
        "app@web,      10.0.0.2, 10.0.0.2, 10.1.0.2",
        "app@web,      h2,       10.1.0.2, 10.1.0.2"
    })
    void mappingStoredByVersion050_followsTheSameRules(
            String node, @Nullable String host, String advertised, String lost) {
        NodeMapping stored =
                new NodeMapping(
                        FullName.parse(node),
                        new MappingValue(Optional.ofNullable(host), 9100, false, false),
                        "10.0.0.2",
                        "h1",
                        Optional.of(
                                new FollowedHost(
                                        "h2",
                                        Optional.of(id(2)),
                                        Optional.empty(),
                                        Optional.empty())));
        mesh.put(stored.key(), stored.encode());
        mesh.describe(2, "10.1.0.2", "h2", "10.0.0.2", "10.1.0.2");
        assertAddress(stored.node(), advertised);
        mesh.describe(2, "10.1.0.2", "h2", "10.1.0.2");
        assertAddress(stored.node(), lost);
    }

    @Test
    void dnsName_claimedByTwoPeers_mappingFollowsNeither() {
        add("app@web", "db", null);
        mesh.describe(4, "10.0.0.44", "db");
        mesh.describe(5, "10.0.0.55", "db");
        assertAddress(APP, "10.0.0.9");
        mesh.phase(4, Phase.ORPHANED);
        assertAddress(APP, "10.0.0.9");
    }

    @Test
    void nameOfLoopback_staysLoopbackOnItsOwnHost() {
        add("app@web", "tunnel", null);
        assertThat(mesh.table(2).lookup(APP).map(NodeEntry::address)).hasValue("127.0.0.7");
        assertAddress(APP, "10.0.0.2");
    }

    @ParameterizedTest
    @CsvSource({"app@h2,", "app@web, h2"})
    void peerName_resolvesToSecondaryAddress_isPinnedWhileHostHasIt(
            String name, @Nullable String host) {
        resolver.put("h2", "10.1.0.2");
        NodeMapping stored = add(name, host, null);
        assertThat(stored.address()).as("for older peers").isEqualTo("10.1.0.2");
        assertAddress(stored.node(), "10.1.0.2");

        mesh.describe(2, "10.0.0.22", "h2", "10.0.0.22", "10.1.0.2");
        assertAddress(stored.node(), "10.1.0.2");

        mesh.describe(2, "10.0.0.22", "h2", "10.0.0.22");
        assertAddress(stored.node(), "10.0.0.22");

        mesh.describe(2, "10.0.0.22", "h2", "10.0.0.22", "10.1.0.2");
        assertAddress(stored.node(), "10.1.0.2");
    }

    @Test
    void nameOfAPeer_resolverHangs_leadsToThePeer() {
        resolverHangs = true;
        mesh.phase(3, Phase.ORPHANED);
        assertAddress(add("app@h2", null, null).node(), "10.0.0.2");
        assertAddress(add("app@h3", null, null).node(), "10.0.0.3");
    }

    @Test
    void nameOfAPeer_resolvesToAnAddressThatItsHostLacks_leadsToThePeer() {
        resolver.put("h2", "10.0.0.77");
        assertAddress(add("app@h2", null, null).node(), "10.0.0.2");
    }

    @ParameterizedTest
    @CsvSource({
        "app@localhost,         ,          127.0.0.1",
        "app@localhost,         localhost, 127.0.0.1",
        "app@localhost.unknown, ,          127.0.0.1",
        "app@127.0.0.5,         ,          127.0.0.5",
        "app@localhost,         db,        10.0.0.9"
    })
    void loopbackNodeName_mapsToLoopbackUnlessHostIsGiven(
            String name, @Nullable String host, String expected) {
        NodeMapping stored = add(name, host, null);
        assertThat(stored.address()).isEqualTo(expected);
        assertThat(mesh.table(2).lookup(stored.node()).map(NodeEntry::address)).hasValue(expected);
    }

    @Test
    void nameOfAnotherPeer_thatResolvesToLoopback_isThatPeersHost() {
        resolver.put("h3", "127.0.1.1");
        mesh.phase(3, Phase.ORPHANED);
        add("app@web", "h3", null);
        assertAddress(APP, "10.0.0.3");
    }

    @Test
    void nameOfADeadPeer_isResolved_orOtherwiseFollowed() {
        mesh.phase(3, Phase.ORPHANED);
        add("app@web", "h3", null);
        assertAddress(APP, "10.0.0.3");

        resolver.put("h3", "10.0.0.33");
        add("app@web", "h3", null);
        assertAddress(APP, "10.0.0.33");
    }

    @Test
    void address_ofADeadPeerOrOfSeveral_isKept() {
        mesh.describe(4, "10.0.0.2", "h4");
        mesh.phase(3, Phase.ORPHANED);
        assertThat(add("app@web", "10.0.0.2", null).follows()).isEmpty();
        assertThat(add("app@web", "10.0.0.3", null).follows()).isEmpty();
    }

    @Test
    void dnsName_hostStartsAPeer_mappingFollowsPeer() {
        add("app@web", "db", null);
        assertAddress(APP, "10.0.0.9");
        mesh.describe(4, "10.0.0.44", "db");
        assertAddress(APP, "10.0.0.44");
    }

    @Test
    void hosts_swapAddresses_mappingStaysWithItsHost() {
        add("app@web", "10.0.0.2", null);
        mesh.describe(2, "10.0.0.3", "h2");
        mesh.describe(3, "10.0.0.2", "h3");
        assertAddress(APP, "10.0.0.3");
    }

    @Test
    void host_withDuplicateName_isFollowedThroughMoveAndRename() {
        mesh.describe(3, "10.0.0.3", "h2");
        add("app@web", "10.0.0.3", null);
        assertAddress(APP, "10.0.0.3");
        mesh.describe(3, "10.0.0.33", "h2");
        assertAddress(APP, "10.0.0.33");
        mesh.describe(3, "10.0.0.34", "renamed");
        assertAddress(APP, "10.0.0.34");
    }

    @ParameterizedTest
    @CsvSource({"h2", "10.0.0.2"})
    void peer_leaves_mappingFollowsReplacementNotSameNamedHost(String host) {
        add("app@web", host, null);
        mesh.describe(4, "10.0.0.44", "h2");
        NameTable own = mesh.table(2);
        mesh.describe(
                2,
                own.description(id(2)).orElseThrow().toBuilder()
                        .sameNamePeers(own.peerHosts().sameNamePeersHere())
                        .build());

        mesh.phase(2, Phase.ORPHANED);
        assertAddress(APP, "10.0.0.2");
        mesh.phase(2, Phase.LEFT);
        assertAddress(APP, "10.0.0.2");
        mesh.describe(5, "10.0.0.55", "h2");
        assertAddress(APP, "10.0.0.55");
    }

    @Test
    void host_returnsUnderANewId_isFollowed() {
        add("app@web", "10.0.0.2", null);
        assertAddress(APP, "10.0.0.2");
        mesh.phase(2, Phase.LEFT);
        mesh.describe(4, "10.0.0.44", "h2");
        assertAddress(APP, "10.0.0.44");
    }

    @Test
    void peer_diesThenLeaves_mappingUsesLastThenStoredAddress() {
        add("app@web", "h2", null);
        mesh.describe(2, "10.0.0.22", "h2");
        mesh.phase(2, Phase.ORPHANED);
        assertAddress(APP, "10.0.0.22");
        mesh.phase(2, Phase.LEFT);
        assertAddress(APP, "10.0.0.2");
    }

    @Test
    void hostWithBothFamilies_moves_mappingKeepsItsFamily() {
        mesh.describe(3, bothFamilies("10.0.0.3", "fd00:0:0:0:0:0:0:3"));
        add("app@web", "fd00:0:0:0:0:0:0:3", null);
        mesh.describe(3, bothFamilies("10.0.0.33", "fd00:0:0:0:0:0:0:33"));
        assertAddress(APP, "fd00:0:0:0:0:0:0:33");
    }

    @Test
    void mappingOfARegisteredNode_hostMoves_isNoConflict() {
        mesh.register(2, MeshState.verified("app@web", 9100));
        add("app@web", "10.0.0.2", null);
        table = mesh.publish(table, 1);
        mesh.describe(2, "10.0.0.22", "h2");
        assertThat(mesh.publish(table, 1).entries(APP)).hasSize(1);
    }

    @Test
    void concurrentPuts_beforeAndAfterAMove_areNoConflict() {
        NodeMapping before = add("app@web", "h2", null);
        mesh.describe(2, "10.0.0.22", "h2");
        NodeMapping after = add("app@web", "h2", null);
        Mapping both = new Mapping(after.key(), List.of(put(2, after), put(1, before)));
        assertThat(MappingEntry.of(both, mesh.table(1).peerHosts()).orElseThrow().conflicts())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "h2,        10.0.0.77, 10.0.0.77",
        "localhost, 127.0.0.1, 127.0.0.1",
        "tunnel,    127.0.0.7, 127.0.0.7",
        "h2,        127.0.1.1, 10.0.0.2"
    })
    void mappingOfAnOlderPeer_keepsItsAddress_unlessThatIsAPeersLoopback(
            String host, String stored, String expected) {
        mesh.put(
                NodeMapping.key(APP),
                new NodeMapping(
                                APP,
                                new MappingValue(Optional.of(host), 9100, false, false),
                                stored,
                                "h2",
                                Optional.empty())
                        .encode());
        assertAddress(APP, expected);
    }

    private NodeMapping add(String node, @Nullable String host, @Nullable String address) {
        MappingRequest request =
                new MappingRequest(
                        FullName.parse(node),
                        new MappingValue(Optional.ofNullable(host), 9100, false, false),
                        Optional.ofNullable(address));
        MappingTarget target =
                MappingTarget.of(
                                request,
                                mesh.table(2).peerHosts(),
                                this::resolve,
                                this::resolveBriefly)
                        .orElseThrow();
        NodeMapping mapping = NodeMapping.of(request, target, "h2");
        mesh.put(mapping.key(), mapping.encode());
        return mapping;
    }

    private Optional<String> resolveBriefly(String host) {
        return resolverHangs ? Optional.empty() : resolve(host);
    }

    private Optional<String> resolve(String host) {
        assertThat(resolverHangs).as("waits without limit for %s", host).isFalse();
        return Hosts.isLiteral(host) ? Optional.of(host) : Optional.ofNullable(resolver.get(host));
    }

    private void assertAddress(FullName node, String address) {
        table = mesh.publish(table, 1);
        assertThat(table.lookup(node).map(NodeEntry::address)).hasValue(address);
        assertThat(table.mappingsOf(node).values())
                .extracting(MappingEntry::address)
                .containsExactly(address);
    }

    private static PeerDescription bothFamilies(String v4, String v6) {
        return new PeerDescription(4369, "1", v4 + ":4370", List.of("h3"), List.of(v4, v6));
    }

    private static Mapping.Candidate put(int writer, NodeMapping mapping) {
        return new Mapping.Candidate(new Dot(new WriterId(1, writer), 1), writer, mapping.encode());
    }
}
