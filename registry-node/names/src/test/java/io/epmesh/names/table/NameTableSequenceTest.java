package io.epmesh.names.table;

import static io.epmesh.names.MeshState.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.FollowedHost;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingValue;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Applies random changes. An incrementally updated table must equal a table built from scratch,
/// and all peers must give the same answers for full names.
class NameTableSequenceTest {
    private static final int PEERS = 4;
    private static final int STEPS = 300;
    private static final List<String> NAMES = List.of("a", "b", "c", "ö", "a@b", "");
    private static final List<String> HOSTS =
            List.of("h1", "h2", "h3", "h4", "shared", "localhost", "127.0.0.1");

    private final MeshState mesh = new MeshState();

    @Tag("integration")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void incrementalTable_randomChanges_equalsRebuiltTable(long seed) {
        Random random = new Random(seed);
        for (int peer = 1; peer <= PEERS; peer++) {
            mesh.describe(peer, "10.0.0." + peer, "h" + peer, "shared");
        }
        // A table without mappings builds their index in bulk, and any other one by one.
        for (long i = 100 * (seed % 2); i > 0; i--) {
            mesh.map("other%d@elsewhere".formatted(i), "10.0.0.8", 8000);
        }
        NameTable followed = mesh.publish(NameTable.empty(id(1)), 1);
        for (int step = 0; step < STEPS; step++) {
            for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
                change(random);
            }
            NameTable before = followed;
            followed = mesh.publish(before, 1);
            String when = "seed %d, step %d".formatted(seed, step);
            assertSame(followed, mesh.table(1), when);
            assertListsAgree(before, followed, when);
        }
        assertAllPeersAgree();
    }

    private void change(Random random) {
        int peer = 1 + random.nextInt(PEERS);
        String name = NAMES.get(random.nextInt(NAMES.size()));
        String host = HOSTS.get(random.nextInt(HOSTS.size()));
        switch (random.nextInt(11)) {
            case 0, 1, 2 -> mesh.register(peer, registration(name, host, random));
            case 3 -> mesh.unregister(peer, name);
            case 4 -> mesh.map("x" + name.replace("@", "") + "@" + host, "10.0.0.9", 8001, "h1");
            case 5 -> mesh.unmap("x" + name.replace("@", "") + "@" + host);
            case 6 -> mesh.describe(peer, "10.0.1." + random.nextInt(9), hosts(peer, random));
            case 7 -> mesh.phase(peer, phase(peer, random));
            case 8 -> mesh.setCheckResults(peer, checkResults(random));
            case 9 -> mapFollowing(host, peer, random);
            default -> mesh.write(peer, PeerDescription.KEY, Bytes.utf8("not of this version"));
        }
    }

    private void mapFollowing(String host, int peer, Random random) {
        FollowedHost followed =
                new FollowedHost(
                        host,
                        Optional.of(id(peer)).filter(_ -> random.nextBoolean()),
                        Optional.empty(),
                        Optional.empty());
        FullName node = new FullName("xa", "h" + (1 + random.nextInt(PEERS)));
        String address = "10.0.1." + random.nextInt(9);
        NodeMapping mapping =
                new NodeMapping(
                        node,
                        new MappingValue(Optional.empty(), 8001, false, false),
                        address,
                        "h1",
                        Optional.of(followed));
        mesh.put(mapping.key(), mapping.encode());
    }

    private static PublishedNode registration(String name, String host, Random random) {
        PublishedNode node =
                MeshState.since(name, host, 9000 + random.nextInt(9), random.nextInt(3));
        return random.nextBoolean() ? node : MeshState.verified(node, host, Optional.of(3L));
    }

    private static String[] hosts(int peer, Random random) {
        String other = HOSTS.get(random.nextInt(HOSTS.size()));
        return new String[] {"h" + peer, other};
    }

    /// Picks a random phase. Peer 1 reads the table, so it is always alive.
    private static Phase phase(int peer, Random random) {
        List<Phase> phases = List.of(Phase.values());
        return peer == 1 ? Phase.LIVING : phases.get(random.nextInt(phases.size()));
    }

    private static Map<String, EntryCheckResult> checkResults(Random random) {
        Map<String, EntryCheckResult> checkResults = new HashMap<>();
        for (String name : NAMES) {
            if (random.nextBoolean()) {
                List<EntryCheckResult> all = List.of(EntryCheckResult.values());
                checkResults.put(name, all.get(random.nextInt(all.size())));
            }
        }
        return checkResults;
    }

    private static void assertSame(NameTable actual, NameTable expected, String when) {
        assertThat(actual.entries()).as(when).isEqualTo(expected.entries());
        assertThat(actual.entriesHere()).as(when).isEqualTo(expected.entriesHere());
        assertThat(actual.mappings()).as(when).isEqualTo(expected.mappings());
        assertThat(actual.counts()).as(when).isEqualTo(CountedNames.of(expected));
        assertThat(expected.counts()).as(when).isEqualTo(CountedNames.of(expected));
        for (int i = 0; i < 9; i++) {
            InetAddress address = InetAddress.ofLiteral("10.0.1." + i);
            assertThat(actual.mappedAddresses().contains(address))
                    .as(when)
                    .isEqualTo(expected.mappedAddresses().contains(address));
        }
        assertThat(actual.peers()).as(when).isEqualTo(expected.peers());
        assertThat(actual.hostsHere()).as(when).isEqualTo(expected.hostsHere());
        for (String host : HOSTS) {
            assertThat(actual.peerOfHost(host)).as(when).isEqualTo(expected.peerOfHost(host));
            for (String name : List.of("a", "b", "c", "ö", "xa", "xb")) {
                FullName node = new FullName(name, host);
                assertThat(actual.lookup(node)).as(when).isEqualTo(expected.lookup(node));
            }
        }
        for (String name : NAMES) {
            assertThat(actual.lookupHere(name)).as(when).isEqualTo(expected.lookupHere(name));
        }
    }

    /// Checks the methods that merge the indexes against the list of all entries.
    private static void assertListsAgree(NameTable before, NameTable table, String when) {
        List<NodeEntry> all = table.entries();
        assertThat(all.stream().map(NodeEntry::node).distinct().toList())
                .as(when)
                .isSorted()
                .isEqualTo(table.names());
        List<NodeEntry> iterated = new ArrayList<>();
        new NameIterator(() -> table).forEachRemaining(it -> iterated.addAll(table.entries(it)));
        assertThat(iterated)
                .as(when)
                .containsExactlyElementsOf(
                        table.names().stream().flatMap(it -> table.entries(it).stream()).toList());
        assertThat(table.removed())
                .as(when)
                .isEqualTo(
                        before.names().stream()
                                .filter(it -> before.winner(it).isPresent())
                                .filter(it -> table.entries(it).isEmpty())
                                .toList());
        for (String host : HOSTS) {
            List<NodeEntry> winners =
                    table.names().stream()
                            .filter(it -> it.host().equals(host))
                            .flatMap(it -> table.winner(it).stream())
                            .toList();
            assertThat(table.winnersOf(host)).as(when).isEqualTo(winners);
            assertThat(table.registeredOn(host))
                    .as(when)
                    .isEqualTo(winners.stream().filter(it -> it.peer().isPresent()).toList());
            assertThat(table.mappingsOn(host))
                    .as(when)
                    .isEqualTo(
                            all.stream()
                                    .filter(it -> it.node().host().equals(host))
                                    .filter(it -> it.peer().isEmpty())
                                    .toList());
        }
    }

    private void assertAllPeersAgree() {
        NameTable first = mesh.table(1);
        for (int peer = 2; peer <= PEERS; peer++) {
            NameTable other = mesh.table(peer);
            for (NodeEntry entry : first.entries()) {
                if (!entry.node().hasLoopbackHost()) {
                    assertThat(other.lookup(entry.node())).isEqualTo(first.lookup(entry.node()));
                }
            }
        }
    }
}
