package io.epmesh.core.mesh;

import io.epmesh.api.Samples;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Staleness;
import io.epmesh.api.report.Status;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.session.SessionHooks;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.MappingGrowth;
import io.epmesh.gossip.MappingSpace;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.ForgetTarget;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEdits;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.OwnNodes;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.ResolvedHost;
import io.epmesh.names.Scope;
import io.epmesh.names.events.Event;
import io.epmesh.names.events.EventHistory;
import io.epmesh.names.table.CountedNames;
import io.epmesh.names.table.MeshTotals;
import io.epmesh.names.table.NameCounts;
import io.epmesh.names.table.NameTable;
import io.epmesh.names.watch.NameHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;

/// A mesh that answers what a test sets, and records what is written.
public class FakeMesh implements Mesh {
    public final LocalNodes localNodes =
            new LocalNodes(
                    new PeerDescription(
                            4369, "1", "10.0.0.1:4370", List.of("h1"), List.of("10.0.0.1")));

    /// Names of the mesh; those of host h1 are local.
    public volatile List<NodeEntry> names = List.of(Samples.LIVE, Samples.MAPPED);

    /// The source of [#names] for the whole mesh.
    public volatile Supplier<Iterator<NodeEntry>> listed = () -> names.iterator();

    /// The result of [#peers()].
    public volatile List<PeerEntry> peers = List.of(Samples.SELF, Samples.SILENT);

    /// The result of [#mappings()].
    public volatile List<MappingEntry> mappings = List.of(Samples.MAPPING);

    /// The result of [#status()].
    public volatile CompletionStage<Status> status =
            CompletableFuture.completedFuture(Samples.DIVERGED);

    /// The result of all writes.
    public volatile CompletionStage<WriteOutcome> result =
            CompletableFuture.completedFuture(new WriteOutcome.Done());

    /// The result of [#history()].
    public volatile NameHistory history = NameHistory.begin(7, NameTable.empty(MeshState.id(1)));

    /// The result of [#events()].
    public volatile EventHistory events = EventHistory.begin(7);

    /// Called after [#publish] and [#happens].
    public final List<Runnable> watchers = new CopyOnWriteArrayList<>();

    /// All writes, as text.
    public final List<String> writes = new CopyOnWriteArrayList<>();

    /// The arguments of [#editMappings].
    public final List<MappingEdits> batches = new CopyOnWriteArrayList<>();

    /// Called by [#leave].
    public volatile Runnable left = () -> {};

    /// Runs when a real peer that has left would begin to stop.
    public volatile Runnable stop = () -> {};

    /// Answers [#readiness].
    public volatile Function<Optional<String>, Readiness> readiness =
            _ -> Samples.readiness(true, false);

    /// The result of [#catchUp()].
    public volatile CompletionStage<Optional<Staleness>> caughtUp =
            CompletableFuture.completedFuture(Optional.empty());

    /// The result of [#slowestLink()].
    public volatile RoundTrip slowestLink = RoundTrip.FAST;

    /// Creates a mesh with the samples.
    public FakeMesh() {}

    @Override
    public NodeEntry withDoubt(NodeEntry entry) {
        return entry;
    }

    @Override
    public ResolvedHost resolvedHost(String host) {
        return ResolvedHost.UNKNOWN;
    }

    /// {@return a mesh whose name table is always the current one of peer 1 in `state`}
    public static FakeMesh following(MeshState state) {
        return new FakeMesh() {
            @Override
            public NameHistory history() {
                return NameHistory.begin(1, state.table(1));
            }
        };
    }

    /// {@return hooks that add nothing to a session}
    public SessionHooks hooks() {
        return new SessionHooks() {};
    }

    @Override
    public Iterator<Optional<NodeEntry>> names(Scope scope, Predicate<FullName> wanted) {
        Iterator<NodeEntry> all =
                switch (scope) {
                    case MESH -> listed.get();
                    case LOCAL ->
                            names.stream().filter(n -> n.node().host().equals("h1")).iterator();
                };
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(all, 0), false)
                .map(it -> Optional.of(it).filter(_ -> wanted.test(it.node())))
                .iterator();
    }

    @Override
    public NameCounts counts() {
        return CountedNames.of(names, mappings);
    }

    @Override
    public MeshTotals totals() {
        return new MeshTotals(
                names.stream().filter(it -> it.peer().isPresent()).count(),
                names.stream().filter(it -> it.conflicting() && it.winner()).count(),
                mappings.size(),
                mappings.stream().filter(it -> !it.conflicts().isEmpty()).count());
    }

    @Override
    public NameHistory history() {
        return history;
    }

    @Override
    public EventHistory events() {
        return events;
    }

    /// Adds events, and notifies the watchers.
    ///
    /// @param drafts the events
    public void happens(Event.Draft... drafts) {
        events = events.next(Samples.AT, List.of(drafts));
        watchers.forEach(Runnable::run);
    }

    @Override
    public Runnable onChange(Runnable changed) {
        watchers.add(changed);
        return () -> watchers.remove(changed);
    }

    /// Publishes a state, and notifies the watchers.
    ///
    /// @param state of a mesh, as peer 1 sees it
    public void publish(MeshState state) {
        history = history.next(state.publish(history.table(), 1));
        watchers.forEach(Runnable::run);
    }

    @Override
    public CompletionStage<MappingCheck.Result> mappingLeadsTo(MappingCheck.Client client) {
        return CompletableFuture.completedStage(MappingCheck.Result.unproved(false));
    }

    @Override
    public OwnNodes localNodes() {
        return localNodes;
    }

    @Override
    public boolean isReserved(FullName node) {
        return false;
    }

    @Override
    public Optional<NodeEntry> lookup(String node) {
        String full = node.contains("@") ? node : node + "@h1";
        return names.stream().filter(n -> n.node().toString().equals(full)).findFirst();
    }

    @Override
    public Optional<CompletionStage<Void>> pendingName(String node) {
        return Optional.empty();
    }

    @Override
    public CompletionStage<Optional<Staleness>> catchUp() {
        return caughtUp;
    }

    @Override
    public RoundTrip slowestLink() {
        return slowestLink;
    }

    @Override
    public Iterator<PeerEntry> peers() {
        return peers.iterator();
    }

    @Override
    public Iterator<MappingEntry> mappings() {
        return mappings.iterator();
    }

    @Override
    public boolean knowsMesh() {
        return readiness(Optional.empty()).joined();
    }

    @Override
    public Readiness readiness(Optional<String> host) {
        return readiness.apply(host);
    }

    @Override
    public CompletionStage<Status> status() {
        return status;
    }

    @Override
    public CompletionStage<Status> statusNearby() {
        return status;
    }

    @Override
    public CompletionStage<WriteOutcome> addMapping(MappingRequest it) {
        String verb = it.override() ? "override" : "add";
        return write("%s %s %s %d".formatted(verb, it.node(), it.host().orElse("-"), it.port()));
    }

    @Override
    public CompletionStage<WriteOutcome> removeMapping(String node) {
        return write("remove " + node);
    }

    /// Records each change as a single write would.
    @Override
    public CompletionStage<Edited> editMappings(MappingEdits edits) {
        batches.add(edits);
        edits.additions().forEach(this::addMapping);
        edits.removals().forEach(it -> removeMapping(it.toString()));
        return result.thenApply(outcome -> new Edited(outcome, edits));
    }

    /// Counts each addition as a new mapping, and ignores sizes.
    @Override
    public CompletionStage<MappingGrowth> measure(MappingEdits edits) {
        List<MappingSpace> growth = new ArrayList<>();
        edits.additions().forEach(_ -> growth.add(new MappingSpace(1, 0)));
        edits.removals().forEach(_ -> growth.add(new MappingSpace(-1, 0)));
        MappingSpace room = new MappingSpace(Limits.MAPPINGS - mappings.size(), 0);
        return CompletableFuture.completedStage(new MappingGrowth(room, growth));
    }

    @Override
    public CompletionStage<WriteOutcome> addLate(MappingRequest it, Instant made) {
        return write("add %s %d as of %s".formatted(it.node(), it.port(), made));
    }

    @Override
    public CompletionStage<WriteOutcome> removeLate(FullName node, Instant made) {
        return write("remove %s as of %s".formatted(node, made));
    }

    @Override
    public CompletionStage<WriteOutcome> forget(String peer) {
        return write("forget " + peer);
    }

    @Override
    public CompletionStage<WriteOutcome> checkForget(String peer) {
        return ForgetTarget.of(peer, peers) instanceof ForgetTarget.Refused(String reason)
                ? CompletableFuture.completedStage(new WriteOutcome.Refused(reason))
                : result;
    }

    @Override
    public CompletionStage<WriteOutcome> leave(CompletionStage<?> answered) {
        left.run();
        answered.thenRun(stop);
        return write("leave");
    }

    /// Creates nodes.
    ///
    /// @param count how many
    /// @return n00000@h1, n00001@h1 and so on
    public static List<NodeEntry> many(int count) {
        List<NodeEntry> nodes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            nodes.add(
                    new NodeEntry(
                            FullName.parse("n%05d@h1".formatted(i)),
                            Samples.LIVE.hostIs(),
                            Samples.LIVE.address(),
                            Samples.LIVE.port(),
                            Samples.LIVE.type(),
                            Samples.LIVE.source(),
                            Samples.LIVE.state(),
                            Samples.LIVE.peer(),
                            Samples.LIVE.creation(),
                            Samples.LIVE.since(),
                            Samples.LIVE.protocol(),
                            Samples.LIVE.rank()));
        }
        return List.copyOf(nodes);
    }

    private CompletionStage<WriteOutcome> write(String what) {
        writes.add(what);
        return result;
    }
}
