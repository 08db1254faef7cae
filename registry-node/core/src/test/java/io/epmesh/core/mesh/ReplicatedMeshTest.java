package io.epmesh.core.mesh;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.core.local.Nodes.node;
import static io.epmesh.names.MeshState.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.epmesh.api.Samples;
import io.epmesh.api.config.StaticPort;
import io.epmesh.api.report.Readiness;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.local.NameWaits;
import io.epmesh.core.local.Nodes;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.core.lookup.Resolvers;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.discovery.NetworkReport;
import io.epmesh.names.FullName;
import io.epmesh.names.Glob;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingValue;
import io.epmesh.names.MeshState;
import io.epmesh.names.NameReservation;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.OwnNodes;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.Scope;
import io.epmesh.names.table.NameLookup;
import io.epmesh.names.table.NameTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests reads against a state that the test builds, and writes against a real [Replication] with a
/// single peer.
class ReplicatedMeshTest {
    private final MeshState mesh = new MeshState();
    private final AtomicInteger leaves = new AtomicInteger();
    private final AtomicInteger stops = new AtomicInteger();
    private final DistributionHandshake handshake =
            new DistributionHandshake(HANG, Optional::empty);
    private final LocalNodes nodes =
            new LocalNodes(new PeerDescription(4369, "1", "", List.of("h1"), List.of("10.0.0.1")));

    @TempDir private Path temp;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Replication replication;

    @SuppressWarnings("NullAway.Init") // set before each test
    private ReplicatedMesh view;

    @BeforeEach
    void start() throws Exception {
        mesh.describe(1, "10.0.0.1", "h1", "h1.test");
        mesh.describe(2, "10.0.0.2", "h2");
        mesh.describe(3, "10.0.0.3", "h3");
        replication =
                new Replication(
                        temp,
                        "epmesh",
                        nodes,
                        _ -> new FakeNetwork(),
                        ReplicatedMeshTest::failOnBug,
                        IdentityRenewal.Threads.create(ReplicatedMeshTest::failOnBug, _ -> HANG));

        view = view(List.of(), mesh.own(1));
    }

    @AfterEach
    void close() {
        handshake.close();
        replication.close();
    }

    @Test
    void names_eachScope_listsItsNodes() {
        mesh.register(1, MeshState.verified("a@h1", 1));
        mesh.register(2, MeshState.verified("b@h2", 2));

        assertThat(names(Scope.MESH, "*")).extracting(NodeEntry::port).containsExactly(1, 2);
        assertThat(names(Scope.LOCAL, "*")).extracting(NodeEntry::port).containsExactly(1);
    }

    /// The names are read from the table in several steps.
    @Test
    void names_withAPattern_hasAnEmptyElementForEachOtherName() {
        IntStream.range(1, 1_000)
                .forEach(i -> mesh.map("m%d@h%d".formatted(i, i % 7), "10.0.0.9", i));
        mesh.register(2, MeshState.verified("m99x@h2", 2_000));

        assertThat(names(Scope.MESH, "m99?@*")).hasSize(11);
        assertThat(names(Scope.MESH, "*")).extracting(NodeEntry::node).isSorted().hasSize(1_000);
        assertThat(list(view.names(Scope.MESH, _ -> false)))
                .hasSize(1_000)
                .containsOnly(Optional.empty());
    }

    private List<NodeEntry> names(Scope scope, String glob) {
        return list(view.names(scope, Glob.parse(glob)::matches)).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    @Test
    void lookup_shortName_prefersTheLocalNode() {
        mesh.describe(2, "10.0.0.2", "h2", "h1");
        mesh.register(1, MeshState.verified("a@localhost", 1));
        mesh.register(2, MeshState.verified("a@h1", 2));
        mesh.register(2, MeshState.verified("b@h1", 3));

        assertThat(port("a")).hasValue(1);
        assertThat(port("a@h1")).hasValue(2);
        assertThat(port("b")).hasValue(3);
        assertThat(port("c")).isEmpty();
    }

    /// A new node must be found even before it appears in the name table.
    @Test
    void lookup_localNodeAndStaleTable_usesTheRegistration() {
        view = view(List.of(), nodes::entry);
        Registration a = node(1, "a", 9_001);
        nodes.put(Nodes.held(a));
        assertThat(port("a")).hasValue(9_001);
        assertThat(port("a@h1")).hasValue(9_001);

        mesh.register(1, MeshState.assumed("a@h1", 9_000));
        assertThat(port("a@h1")).as("the table shows its former port").hasValue(9_001);

        nodes.remove(a.name());
        assertThat(port("a")).as("the table shows one that has ended").isEmpty();
        assertThat(port("a@h1")).isEmpty();
    }

    @Test
    void lookup_invalidName_throws() {
        assertThatIllegalArgumentException().isThrownBy(() -> view.lookup(""));
        assertThatIllegalArgumentException().isThrownBy(() -> view.lookup("a b"));
        assertThatIllegalArgumentException().isThrownBy(() -> view.lookup("a@b@c"));
    }

    @Test
    void lookup_unknownNode_usesTheFirstStaticRule() {
        mesh.register(2, MeshState.verified("db1@h2", 9002));
        ReplicatedMesh withRules =
                view(
                        List.of(
                                new StaticPort(Glob.parse("db*"), 8100),
                                new StaticPort(Glob.parse("*@h3"), 8200)),
                        mesh.own(1));

        assertThat(withRules.lookup("db1@h2").map(NodeEntry::port)).hasValue(9002);
        assertThat(withRules.lookup("db2@h2"))
                .hasValueSatisfying(entry -> {
                    assertThat(entry.port()).isEqualTo(8100);
                    assertThat(entry.address()).isEqualTo("10.0.0.2");
                    assertThat(entry.source()).isEqualTo(NodeEntry.Source.STATIC);
                });
        assertThat(withRules.lookup("x@h3").map(NodeEntry::port)).hasValue(8200);
        assertThat(withRules.lookup("db@far").map(NodeEntry::address)).hasValue("far");
        assertThat(withRules.lookup("db3").map(NodeEntry::address)).hasValue("10.0.0.1");
        assertThat(withRules.lookup("x@h2")).isEmpty();
    }

    @Test
    void peers_listTheirStates_andMarkThisPeer() throws Exception {
        replication.start();
        mesh.register(2, MeshState.verified("a@h2", 1));
        mesh.write(2, NameReservation.key("b"), NameReservation.value(FullName.parse("b@h2")));
        mesh.phase(2, Phase.ORPHANED);
        mesh.phase(3, Phase.LEFT);

        List<PeerEntry> peers = list(view.peers());
        assertThat(peers)
                .extracting(PeerEntry::state)
                .containsExactlyInAnyOrder(
                        PeerEntry.State.UP, PeerEntry.State.ORPHANED, PeerEntry.State.LEFT);
        assertThat(peers)
                .filteredOn(PeerEntry::self)
                .singleElement()
                .satisfies(self -> {
                    assertThat(self.id()).isEqualTo(id(1).toString());
                    assertThat(self.lastHeard()).hasValue(Duration.ZERO);
                });
        assertThat(peers)
                .filteredOn(peer -> peer.hosts().contains("h2"))
                .singleElement()
                .satisfies(peer -> assertThat(peer.names()).isEqualTo(1));
    }

    @Test
    void peers_ofTooManyEntries_areQuarantinedAndTheirNamesGone() throws Exception {
        replication.start();
        mesh.register(2, MeshState.verified("a@h2", 1));
        mesh.quarantine(2);

        assertThat(list(view.peers()))
                .filteredOn(peer -> peer.id().equals(id(2).toString()))
                .singleElement()
                .returns(PeerEntry.State.QUARANTINED, PeerEntry::state)
                .returns(0, PeerEntry::names);
        assertThat(view.lookup("a@h2")).isEmpty();
    }

    @Test
    void peers_thatLeftLongAgo_areKnownNoLonger() throws Exception {
        replication.start();
        mesh.phase(3, Phase.LEFT);
        mesh.drop(3);

        assertThat(list(view.peers())).noneMatch(peer -> peer.id().equals(id(3).toString()));
    }

    @Test
    void mappings_areInTheOrderOfTheirNames() {
        mesh.map("b@x", "10.0.0.9", 8002, "");
        mesh.map("a@x", "10.0.0.9", 8001, "h2");

        assertThat(list(view.mappings()))
                .extracting(MappingEntry::port)
                .containsExactly(8001, 8002);
        assertThat(list(view.mappings()))
                .extracting(MappingEntry::writer)
                .containsExactly(Optional.of("h2"), Optional.empty());
    }

    @Test
    void forget_unknownAmbiguousOrSelf_isRefused() throws Exception {
        replication.start();
        mesh.describe(4, "10.0.0.4", "h2"); // as if h2 had lost its data directory

        assertRefused(view.forget("nobody"), "peer 'nobody' is not known here");
        assertRefused(
                view.forget("h1"),
                "peer 'h1' is this one. To remove it from the mesh, run `epmesh leave`");
        assertRefused(
                view.forget(id(1).toString()),
                "peer '%s' is this one. To remove it from the mesh, run `epmesh leave`"
                        .formatted(id(1)));
        assertThat(outcome(view.forget("h2")))
                .isInstanceOfSatisfying(
                        WriteOutcome.Refused.class,
                        refused ->
                                assertThat(refused.reason())
                                        .contains(
                                                id(2).toString(),
                                                id(4).toString(),
                                                "Give the full id"));
        assertRefused(view.forget("000"), "peer '000' is not known here"); // too short a prefix
    }

    @Test
    void forget_peerThatHasLeft_succeedsWithoutAChange() throws Exception {
        replication.start();
        mesh.phase(3, Phase.LEFT);
        assertThat(outcome(view.forget("h3"))).isEqualTo(new WriteOutcome.Done(false));
        assertThat(outcome(view.forget(id(3).toString()))).isEqualTo(new WriteOutcome.Done(false));
    }

    @Test
    void forget_byPrefixOrHost_meansThatPeer() throws Exception {
        replication.start();
        String prefix = id(2).toString().substring(0, 16);

        // Gossip in this mesh of one does not know the peer, but the refusal names its whole id.
        assertRefused(view.forget(prefix), "peer %s is not known here".formatted(id(2)));
        assertRefused(view.forget("h2"), "peer %s is not known here".formatted(id(2)));
    }

    @Test
    void addMapping_hostThatDoesNotResolve_isRefused() throws Exception {
        replication.start();

        assertRefused(
                view.addMapping(request("d@elsewhere", Optional.of("no..host"), 8001)),
                "nxdomain: host 'no..host' does not resolve here (expected: a known host, or an address)");
        assertRefused(
                view.addMapping(request("d@no..host", Optional.empty(), 8001)),
                "nxdomain: host 'no..host' does not resolve here (expected: a known host, or an address)");
    }

    @Test
    void addMapping_usesTheGivenHost_orThePeersAddress() throws Exception {
        replication.start();

        assertDone(view.addMapping(request("a@h2", Optional.empty(), 8001)));
        assertDone(view.addMapping(request("b@h2", Optional.of("10.0.0.9"), 8002)));
        assertDone(view.addMapping(request("c@10.0.0.7", Optional.empty(), 8003)));

        ReplicatedMesh written =
                view(replication, resolver(List.of(), nodes::entry), replication::table);
        assertThat(list(written.mappings()))
                .extracting(entry -> entry.node() + " " + entry.address() + " " + entry.host())
                .containsExactly(
                        "c@10.0.0.7 10.0.0.7 Optional.empty",
                        "a@h2 10.0.0.2 Optional.empty",
                        "b@h2 10.0.0.9 Optional[10.0.0.9]");
        assertDone(view.removeMapping("a@h2"));
        assertThat(view.removeMapping("a@h2").toCompletableFuture().join())
                .as("of nothing, on a peer that has not met its mesh")
                .isInstanceOf(WriteOutcome.Refused.class);
        assertThat(list(written.mappings())).hasSize(2);
    }

    @Test
    void leave_done_stopsThePeerOnceItHasAnswered() throws Exception {
        replication.start();

        CompletableFuture<Void> answered = new CompletableFuture<>();
        assertDone(view.leave(answered));
        assertThat(leaves).hasValue(1);
        assertThat(stops).hasValue(0);

        answered.complete(null);
        assertThat(stops).hasValue(1);
        assertThat(replication.table().entries()).isEmpty();
    }

    @Test
    void leave_refused_doesNotStopThePeer() throws Exception {
        replication.start();
        replication.close();

        assertThat(outcome(view.leave(CompletableFuture.completedStage(null))))
                .isInstanceOf(WriteOutcome.Refused.class);
        assertThat(leaves).hasValue(0);
        assertThat(stops).hasValue(0);
    }

    private ReplicatedMesh view(List<StaticPort> rules, NameLookup.Own own) {
        return view(
                new FakePublished(mesh, List.of(), new ArrayList<>()),
                resolver(rules, own),
                () -> mesh.table(1));
    }

    private ReplicatedMesh view(
            ReplicatedMesh.Published published, Resolver resolver, Supplier<NameTable> table) {
        NameWaits waits = new NameWaits(nodes, _ -> {}, _ -> HANG);
        return new ReplicatedMesh(
                published,
                resolver,
                replication,
                convergence(table),
                new PendingNames(published, nodes, waits, _ -> HANG),
                new MappingCheck(handshake),
                new CountingPeer());
    }

    private Resolver resolver(List<StaticPort> rules, NameLookup.Own own) {
        return Resolvers.withoutRelay(rules, Resolvers.host(own, nodes::find));
    }

    private final class CountingPeer implements ReplicatedMesh.ThisPeer {
        @Override
        public Readiness readiness(Optional<String> host) {
            return Samples.readiness(true, false);
        }

        @Override
        public boolean hasStartedFirst() {
            return false;
        }

        @Override
        public OwnNodes localNodes() {
            return new FakeMesh().localNodes;
        }

        @Override
        public void left() {
            leaves.incrementAndGet();
        }

        @Override
        public void stopSoon() {
            stops.incrementAndGet();
        }
    }

    private Convergence convergence(Supplier<NameTable> table) {
        return new Convergence(
                table, reach -> replication.running().statuses(reach), () -> NetworkReport.EMPTY);
    }

    private Optional<Integer> port(String node) {
        return view.lookup(node).map(NodeEntry::port);
    }

    private static void assertRefused(CompletionStage<WriteOutcome> write, String reason) {
        assertThat(outcome(write)).isEqualTo(new WriteOutcome.Refused(reason));
    }

    private static void assertDone(CompletionStage<WriteOutcome> write) {
        assertThat(outcome(write)).isEqualTo(new WriteOutcome.Done());
    }

    private static WriteOutcome outcome(CompletionStage<WriteOutcome> write) {
        return write.toCompletableFuture().orTimeout(HANG.toSeconds(), TimeUnit.SECONDS).join();
    }

    private static void failOnBug(Throwable bug) {
        throw new AssertionError(bug);
    }

    private static <T> List<T> list(Iterator<T> elements) {
        List<T> all = new ArrayList<>();
        elements.forEachRemaining(all::add);
        return all;
    }

    private static MappingRequest request(String node, Optional<String> host, int port) {
        return new MappingRequest(
                FullName.parse(node), new MappingValue(host, port, false, false), Optional.empty());
    }
}
