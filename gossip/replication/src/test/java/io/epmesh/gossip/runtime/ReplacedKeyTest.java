package io.epmesh.gossip.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Waits;
import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.WriteOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A peer with a replaced key loses no mapping, and displaces none of the new key's mesh. In each
/// conflict here, the brought mapping is the later one, and would win by its time.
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
    void movedPeer_hasAConflict_neverWinsIt_andSharesItsOtherMappings() throws Exception {
        MeshPeer production = put(start(1, NEW), "db", "production");
        List<String> winners = winnersAt(production);
        MeshPeer moved = put(put(start(2, OLD), "db", "staging"), "mock", "staging");

        moved = restartWithNewKey(moved);

        assertJoined(List.of(production, moved), "mock");
        assertThat(winners).containsOnly("production");
    }

    @Test
    void twoPeers_moveTogether_andMeetEachOtherFirst_neverWin() throws Exception {
        MeshPeer production = put(start(1, 3), "db", "production");
        List<String> winners = winnersAt(production);
        MeshPeer one = put(put(start(2, OLD), "db", "staging"), "mock", "staging");
        MeshPeer two = start(3, OLD);
        awaitMappings(two, "db", "mock");

        networks.replaceKey(one.id, NEW);
        networks.replaceKey(two.id, NEW);
        put(one, "later", "staging");
        awaitMappings(two, "db", "mock", "later");
        networks.setKey(production.id, NEW);

        assertJoined(List.of(production, one, two), "mock", "later");
        assertThat(winners).containsOnly("production");
    }

    @Test
    void meshThatOnceReplacedItsKey_stillWinsAgainstAPeerThatMovesLater() throws Exception {
        MeshPeer production = restartWithNewKey(put(start(1, OLD), "db", "production"));
        put(production, "web", "production");
        List<String> winners = winnersAt(production);

        MeshPeer moved = restartWithNewKey(put(start(2, OLD), "db", "staging"));
        assertJoined(List.of(production, moved), "web");
        assertJoined(List.of(start(3, NEW), production, moved), "web");

        assertThat(winners).containsOnly("production");
    }

    /// The new host cannot know that the mapping was brought, so the moved peer must act later.
    @Test
    void movedPeer_sharesWithANewHostFirst_losesInTheEnd() throws Exception {
        MeshPeer production = put(start(1, 3), "db", "production");
        MeshPeer moved = restartWithNewKey(put(start(2, OLD), "db", "staging"));
        MeshPeer newcomer = start(3, NEW);
        awaitMappings(newcomer, "db");

        networks.setKey(production.id, NEW);

        assertJoined(List.of(production, moved, newcomer));
    }

    @Test
    void stolenHost_isRebuiltAndWritesBeforeTheOthersHaveTheKey_nothingIsLost() throws Exception {
        MeshPeer one = put(start(1, OLD), "db", "old");
        MeshPeer two = start(2, OLD);
        awaitMappings(two, "db");
        MeshPeer rebuilt = put(start(3, NEW), "web", "new");

        networks.replaceKey(one.id, NEW);
        networks.replaceKey(two.id, NEW);

        List.of(one, two, rebuilt).forEach(it -> awaitMappings(it, "db", "web"));
    }

    @Test
    void allRestartWithANewKey_withDifferentWrites_keepThemAll() throws Exception {
        MeshPeer one = put(start(1, OLD), "one", "");
        MeshPeer two = put(start(2, 3), "two", "");

        List.of(restartWithNewKey(one), restartWithNewKey(two))
                .forEach(it -> awaitMappings(it, "one", "two"));
    }

    /// Waits until production's value of `db` wins everywhere, and staging's is still there.
    private static void assertJoined(List<MeshPeer> mesh, String... others) {
        for (MeshPeer peer : mesh) {
            awaitMappings(
                    peer, Stream.concat(Stream.of("db"), Stream.of(others)).toArray(String[]::new));
            peer.await(
                    it -> values(it).distinct().toList().equals(List.of("production", "staging")));
        }
    }

    private static List<String> winnersAt(MeshPeer peer) {
        List<String> winners = new CopyOnWriteArrayList<>();
        peer.beforeShowing = it -> values(it).findFirst().ifPresent(winners::add);
        return winners;
    }

    private static Stream<String> values(Snapshot snapshot) {
        return Optional.ofNullable(snapshot.mappings().get(new Key(2, bytes("db")))).stream()
                .flatMap(it -> it.candidates().stream())
                .map(it -> it.value().toUtf8());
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

    /// Each write and each change of a key gets its own millisecond, since that is their order.
    private static MeshPeer put(MeshPeer peer, String name, String value) throws Exception {
        long before = System.currentTimeMillis();
        Waits.await().until(() -> System.currentTimeMillis() > before);
        var put = MappingChange.put(new Key(2, bytes(name)), bytes(value));
        assertThat(MeshPeer.await(peer.gossip.write(List.of(put))))
                .isEqualTo(new WriteOutcome.Done());
        return peer;
    }

    private static void awaitMappings(MeshPeer peer, String... names) {
        Set<Key> keys =
                Stream.of(names).map(it -> new Key(2, bytes(it))).collect(Collectors.toSet());
        peer.await(it -> it.mappings().keySet().equals(keys));
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }

    private static PeerId id(int number) {
        return new PeerId(0, number);
    }
}
