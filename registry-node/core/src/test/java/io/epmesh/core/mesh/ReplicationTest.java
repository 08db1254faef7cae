package io.epmesh.core.mesh;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static io.epmesh.core.local.Nodes.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.local.Nodes;
import io.epmesh.gossip.BroughtWrites;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.Network;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.WriterId;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingValue;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.PeerDescription;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests replication in a mesh of one, over a network that reaches no peer.
class ReplicationTest {
    private static final FullName MAPPED = FullName.parse("d@elsewhere");

    private final LocalNodes nodes =
            new LocalNodes(new PeerDescription(4369, "1", "", List.of("h1"), List.of("10.0.0.1")));
    private final Map<Identity, FakeNetwork> networks = new ConcurrentHashMap<>();
    private final List<Throwable> bugs = new CopyOnWriteArrayList<>();
    private Optional<Replication> open = Optional.empty();

    /// Called for each network that is created, also during a change of identity.
    private volatile Runnable made = () -> {};

    @TempDir private Path temp;

    @AfterEach
    void close() {
        open.ifPresent(Replication::close);
        assertThat(bugs).isEmpty();
    }

    @Test
    void publish_beforeStart_doesNotUseTheNetwork() throws Exception {
        Replication replication = open(temp);
        replication.publish();

        assertThat(replication.table().description(replication.identity().peer())).isPresent();
        assertThat(network(replication).calls).isEmpty();
        replication.start();
        assertThat(network(replication).calls).contains("start");
    }

    @Test
    void ownChanged_newLocalNode_appearsInTheTable() throws Exception {
        Replication replication = open(temp);
        replication.start();
        nodes.put(Nodes.held(node(1, "a", 9001)));
        replication.running().ownChanged();

        await("a is published").until(() -> isKnown(replication, "a@h1"));
    }

    @Test
    void mapping_acknowledged_isThereAfterARestart() throws Exception {
        Replication first = open(temp);
        first.start();
        put(first);
        first.close();

        Replication second = open(temp);
        second.publish();
        assertThat(isKnown(second, "d@elsewhere")).isTrue();
        assertThat(network(first).isClosed()).isTrue();
    }

    @Test
    void mapping_journalWasDeleted_isStillThereAfterARestart() throws Exception {
        Replication first = open(temp);
        first.start();
        Files.delete(temp.resolve("mappings.journal"));
        put(first);
        first.close();

        Replication second = open(temp);
        second.publish();
        assertThat(isKnown(second, "d@elsewhere")).isTrue();
    }

    @Test
    void mapping_withoutDirectory_isRefused() throws Exception {
        Replication replication = open(Files.writeString(temp.resolve("file"), ""));
        replication.start();

        assertThat(write(replication)).isInstanceOf(WriteOutcome.Refused.class);
    }

    @Test
    void identityTaken_takesANewId_andKeepsNodesAndMappings() throws Exception {
        Replication replication = open(temp);
        replication.start();
        put(replication);
        Identity first = replication.identity();
        FakeNetwork firstNetwork = network(replication);

        replication.identityTaken(false);
        nodes.put(Nodes.held(node(1, "a", 9001))); // during the change
        replication.running().ownChanged();

        await("a new identity").until(() -> !replication.identity().peer().equals(first.peer()));
        await("the mapping is kept").until(() -> isKnown(replication, "d@elsewhere"));
        await("the node is published").until(() -> isKnown(replication, "a@h1"));
        await("the new network").until(() -> network(replication).calls.contains("start"));
        assertThat(replication.table().snapshot().self()).isEqualTo(replication.identity().peer());
        assertThat(replication.table().snapshot().owners()).hasSize(1);
        assertThat(firstNetwork.isClosed()).isTrue();
        await("mappings are written again")
                .until(() -> write(replication) instanceof WriteOutcome.Done);
    }

    /// The name table must not be empty between the two identities, or lookups would fail.
    @Test
    void identityTaken_duringTheChange_stillAnswersLookups() throws Exception {
        Replication replication = open(temp);
        replication.start();
        put(replication);
        Identity first = replication.identity();
        List<Boolean> known = new CopyOnWriteArrayList<>();
        made = () -> known.add(isKnown(replication, "d@elsewhere"));

        replication.identityTaken(false);

        await("a new identity").until(() -> !replication.identity().peer().equals(first.peer()));
        await("the new network").until(() -> network(replication).calls.contains("start"));
        assertThat(known).containsExactly(true);
    }

    @Test
    void identityTaken_withoutDirectory_takesANewId() throws Exception {
        Replication replication = open(Files.writeString(temp.resolve("file"), ""));
        replication.start();
        Identity first = replication.identity();

        replication.identityTaken(false);

        await("a new identity").until(() -> !replication.identity().peer().equals(first.peer()));
        await("the new network").until(() -> network(replication).calls.contains("start"));
    }

    @Test
    void keyReplaced_broughtWrites_areKnownAfterARestart() throws Exception {
        var brought =
                new BroughtWrites(7, Map.of(new WriterId(-1, 2), 3L, new WriterId(4, -5), 6L));

        open(temp).keyReplaced(brought);

        assertThat(BroughtFile.read(temp)).isEqualTo(brought);
    }

    @Test
    void close_neverStarted_freesTheDirectory() throws Exception {
        open(temp).close();

        assertThat(open(temp).identity().persistent()).isTrue();
    }

    private Replication open(Path directory) throws Exception {
        Replication replication =
                new Replication(
                        directory,
                        "epmesh",
                        nodes,
                        this::network,
                        bugs::add,
                        IdentityRenewal.Threads.create(bugs::add, _ -> HANG));
        open = Optional.of(replication);
        return replication;
    }

    private Network network(Identity identity) {
        made.run();
        return networks.computeIfAbsent(identity, _ -> new FakeNetwork());
    }

    private FakeNetwork network(Replication replication) {
        FakeNetwork made = networks.get(replication.identity());
        return made == null ? new FakeNetwork() : made;
    }

    static boolean isKnown(Replication replication, String node) {
        return replication.table().lookup(FullName.parse(node)).isPresent();
    }

    static void put(Replication replication) {
        assertThat(write(replication)).isEqualTo(new WriteOutcome.Done());
    }

    static WriteOutcome write(Replication replication) {
        NodeMapping mapping =
                new NodeMapping(
                        MAPPED,
                        new MappingValue(Optional.empty(), 8001, false, false),
                        "10.0.0.9",
                        "h1",
                        Optional.empty());
        return replication
                .running()
                .write(List.of(MappingChange.put(NodeMapping.key(MAPPED), mapping.encode())))
                .toCompletableFuture()
                .orTimeout(HANG.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
