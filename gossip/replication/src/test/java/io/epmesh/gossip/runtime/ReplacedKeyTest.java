package io.epmesh.gossip.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.WriteOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A host that moved from staging to production overwrote production's mappings with those of
/// staging. A peer with a replaced key must keep its data out of another mesh, and keep it if its
/// own mesh has the new key.
class ReplacedKeyTest {
    private static final int OLD = 1;
    private static final int NEW = 2;

    private final MemoryNetworks networks = new MemoryNetworks();
    private final List<MeshPeer> peers = new ArrayList<>();
    private long incarnation;

    @TempDir private Path directory;

    @AfterEach
    void close() {
        peers.forEach(MeshPeer::close);
    }

    @Test
    void movedPeer_meetsAPeerWithOtherMappings_sharesNothing() throws Exception {
        MeshPeer production = withMapping(start(1, NEW), "production");
        MeshPeer moved = restartWithNewKey(withMapping(start(2, OLD), "staging"));

        assertKeptOut(moved, production, "production");
        assertThat(mappings(moved)).containsExactly("staging");
    }

    @Test
    void movedPeer_getsTheKeyWhileItRuns_sharesNothing() throws Exception {
        MeshPeer production = withMapping(start(1, NEW), "production");
        MeshPeer moved = withMapping(start(2, OLD), "staging");
        MeshPeer staging = start(3, OLD);
        awaitMappings(staging, "staging");
        moved.known = Set.of(staging.id);

        networks.replaceKey(moved.id, NEW);

        assertKeptOut(moved, production, "production");
    }

    @Test
    void movedPeer_meetsAMeshWithoutMappings_sharesNothing() throws Exception {
        MeshPeer production = meshOfTwo(1, 2);

        assertKeptOut(restartWithNewKey(withMapping(start(3, OLD), "staging")), production);
    }

    /// Otherwise it would still count its former members as its own mesh after it has moved back.
    @Test
    void movedPeer_withoutMappings_startsAfreshToo() throws Exception {
        MeshPeer production = withMapping(start(1, NEW), "production");

        assertKeptOut(restartWithNewKey(start(2, OLD)), production, "production");
    }

    @Test
    void bothHaveANewKey_theOneThatStartedFirstKeepsItsMappings() throws Exception {
        MeshPeer production = restartWithNewKey(withMapping(start(2, OLD), "production"));
        MeshPeer moved = restartWithNewKey(withMapping(start(1, OLD), "staging"));

        assertKeptOut(moved, production, "production");
    }

    @Test
    void bothHaveANewKey_theSeedKeepsItsMappings() throws Exception {
        MeshPeer moved = restartWithNewKey(withMapping(start(1, OLD), "staging"));
        networks.addSeed(id(2));
        MeshPeer production = restartWithNewKey(withMapping(start(2, OLD), "production"));

        assertKeptOut(moved, production, "production");
    }

    /// The mapping is the first of the mesh, so the peers have no writer in common.
    @Test
    void stolenHost_othersReplaceTheKeyOneByOne_keepAWriteFromInBetween() throws Exception {
        List<MeshPeer> mesh = List.of(start(1, OLD), start(2, OLD), start(3, OLD));
        for (MeshPeer peer : mesh) {
            peer.await(it -> it.livingOthers().size() == 2);
            peer.known = peer.gossip.snapshot().livingOthers();
        }

        networks.replaceKey(id(1), NEW);
        withMapping(mesh.getFirst(), "db");
        networks.replaceKey(id(2), NEW);
        networks.replaceKey(id(3), NEW);

        assertShared(mesh, "db");
    }

    /// The peers remember no members, as with a data directory of an early release.
    @Test
    void allRestartWithANewKey_withDifferentWrites_keepThemAll() throws Exception {
        MeshPeer one = withMapping(start(1, OLD), "shared");
        MeshPeer two = start(2, OLD);
        awaitMappings(two, "shared");
        two.close();
        withMapping(one, "later");

        assertShared(List.of(restartWithNewKey(one), restartWithNewKey(two)), "later", "shared");
    }

    @Test
    void lonePeer_getsANewKeyAndThenAnEmptyNeighbour_sharesItsMappings() throws Exception {
        MeshPeer lone = restartWithNewKey(withMapping(start(1, OLD), "db"));

        assertShared(List.of(lone, start(2, NEW)), "db");
    }

    @Test
    void seed_withANewKey_isJoinedByALonePeerWithAMapping_keepsBoth() throws Exception {
        networks.addSeed(id(1));
        MeshPeer neighbour = withMapping(start(2, NEW), "web");

        MeshPeer seed = restartWithNewKey(withMapping(start(1, OLD), "db"));

        assertShared(List.of(seed, neighbour), "db", "web");
    }

    @Test
    void seed_withANewKey_meetsAMeshWithOtherMappings_sharesNothing() throws Exception {
        MeshPeer production = withMapping(meshOfTwo(2, 3), "production");
        networks.addSeed(id(1));

        MeshPeer moved = restartWithNewKey(withMapping(start(1, OLD), "staging"));

        assertKeptOut(moved, production, "production");
    }

    @Test
    void seed_withANewKey_meetsEmptyPeersThatHaveMetEachOther_sharesItsMappings() throws Exception {
        MeshPeer neighbour = meshOfTwo(2, 3);
        networks.addSeed(id(1));

        MeshPeer seed = restartWithNewKey(withMapping(start(1, OLD), "db"));

        assertShared(List.of(seed, neighbour), "db");
    }

    @Test
    void peer_leavesAndReturnsWithTheNewKeyOfItsMesh_keepsItsMappings() throws Exception {
        MeshPeer stays = withMapping(start(1, OLD), "shared");
        MeshPeer leaves = start(2, OLD);
        awaitMappings(leaves, "shared");
        networks.replaceKey(stays.id, NEW);
        withMapping(leaves, "own");
        MeshPeer.await(leaves.gossip.leave());
        MeshPeer newcomer = start(3, NEW);
        assertShared(List.of(stays, newcomer), "shared");
        stays.close();

        assertShared(List.of(newcomer, restartWithNewKey(leaves)), "own", "shared");
    }

    private void assertKeptOut(MeshPeer moved, MeshPeer mesh, String... mappings) throws Exception {
        moved.awaitOtherMesh();
        MeshPeer afresh = start(9, NEW); // the moved host, after it has set its data aside
        afresh.await(it -> it.livingOthers().contains(mesh.id));
        assertShared(List.of(mesh, afresh), mappings);
        assertThat(mesh.gossip.snapshot().owners()).doesNotContainKey(moved.id);
        assertThat(networks.isConfirmed(moved.id)).isFalse();
    }

    private void assertShared(List<MeshPeer> mesh, String... mappings) {
        for (MeshPeer peer : mesh) {
            awaitMappings(peer, mappings);
            networks.time.advanceUntil("confirmed", () -> networks.isConfirmed(peer.id));
            assertThat(peer.hasMetOtherMesh()).isFalse();
        }
    }

    private MeshPeer meshOfTwo(int first, int second) throws IOException {
        List<MeshPeer> both = List.of(start(first, NEW), start(second, NEW));
        both.forEach(peer -> peer.await(it -> !it.livingOthers().isEmpty()));
        return both.getFirst();
    }

    private MeshPeer start(int number, int key) throws IOException {
        networks.setKey(id(number), key);
        return start(number);
    }

    private MeshPeer start(int number) throws IOException {
        incarnation++;
        MeshPeer peer = MeshPeer.of(number, incarnation, directory.resolve("" + number), networks);
        peers.add(peer);
        return peer.start();
    }

    private MeshPeer restartWithNewKey(MeshPeer peer) throws IOException {
        peer.close();
        networks.replaceKey(peer.id, NEW);
        return start((int) peer.id.low());
    }

    private static MeshPeer withMapping(MeshPeer peer, String name) throws Exception {
        var put = MappingChange.put(new Key(2, bytes(name)), bytes("value"));
        assertThat(MeshPeer.await(peer.gossip.write(List.of(put))))
                .isEqualTo(new WriteOutcome.Done());
        return peer;
    }

    private static void awaitMappings(MeshPeer peer, String... names) {
        Set<Key> keys =
                Stream.of(names).map(it -> new Key(2, bytes(it))).collect(Collectors.toSet());
        peer.await(it -> it.mappings().keySet().equals(keys));
    }

    private static List<String> mappings(MeshPeer peer) {
        return peer.gossip.snapshot().mappings().keySet().stream()
                .map(it -> new String(it.name().toArray(), UTF_8))
                .toList();
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }

    private static PeerId id(int number) {
        return new PeerId(0, number);
    }
}
