package io.epmesh.core.mesh;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Staleness;
import io.epmesh.api.report.Status;
import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.network.RoundTrip;
import io.epmesh.base.system.SystemResolver;
import io.epmesh.core.lookup.Resolver;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.MappingGrowth;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.runtime.Gossip;
import io.epmesh.names.ForgetTarget;
import io.epmesh.names.FullName;
import io.epmesh.names.LiveIterator;
import io.epmesh.names.MappingEdits;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.MappingRequest;
import io.epmesh.names.MappingTarget;
import io.epmesh.names.NameReservation;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodeMapping;
import io.epmesh.names.OwnNodes;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PeerEntry;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.ResolvedHost;
import io.epmesh.names.Scope;
import io.epmesh.names.events.EventHistory;
import io.epmesh.names.table.MappingChanges;
import io.epmesh.names.table.MeshTotals;
import io.epmesh.names.table.NameCounts;
import io.epmesh.names.table.NameIterator;
import io.epmesh.names.table.NameTable;
import io.epmesh.names.watch.NameHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/// This peer's [Mesh]: reads from the published table, writes to gossip. Thread-safe.
public final class ReplicatedMesh implements Mesh {
    /// Runs slow work, such as the lookup of a host name, which may take seconds.
    private static final Executor BACKGROUND =
            task -> Thread.ofVirtual().name("resolve").start(task);

    private final Published published;
    private final Resolver resolver;
    private final Replication replication;
    private final SharedQuery<Status> statuses;
    private final SharedQuery<Status> statusesNearby;
    private final PendingNames pendingNames;
    private final MappingCheck mappingCheck;
    private final ThisPeer self;

    /// Clients poll the list of peers, so a peer's names are counted only once after each change.
    /// Weak keys are compared by identity, and the maps are immutable.
    private final Cache<Map<Key, Bytes>, Integer> nameCounts =
            Caffeine.newBuilder().weakKeys().executor(Runnable::run).build();

    /// Read access to the state that [Replication] publishes.
    public interface Published {
        NameHistory history();

        /// The peers that are only remembered from before a restart.
        List<SavedPeer> absentSavedPeers();

        /// See [Mesh#onChange].
        Runnable onChange(Runnable changed);
    }

    /// The peer as a whole, which this package cannot refer to.
    public interface ThisPeer {
        /// See [Mesh#readiness].
        Readiness readiness(Optional<String> host);

        /// Whether this peer has started a mesh because the other hosts in `join` had no peer.
        boolean hasStartedFirst();

        OwnNodes localNodes();

        /// Called when this peer has left the mesh.
        void left();

        void stopSoon();
    }

    public ReplicatedMesh(
            Published published,
            Resolver resolver,
            Replication replication,
            Convergence convergence,
            PendingNames pendingNames,
            MappingCheck mappingCheck,
            ThisPeer self) {
        this.published = published;
        this.resolver = resolver;
        this.replication = replication;
        this.statuses = new SharedQuery<>(convergence::ask);
        this.statusesNearby = new SharedQuery<>(convergence::askNearby);
        this.pendingNames = pendingNames;
        this.mappingCheck = mappingCheck;
        this.self = self;
    }

    @Override
    public Iterator<Optional<NodeEntry>> names(Scope scope, Predicate<FullName> wanted) {
        return switch (scope) {
            case MESH ->
                    new SelectedEntries(
                            new NameIterator(this::table), wanted, it -> table().entries(it));
            case LOCAL ->
                    new SelectedEntries(
                            new LiveIterator<FullName, FullName>(
                                    () -> table().namesHere(), List::of),
                            wanted,
                            it -> table().entriesHere(it));
        };
    }

    @Override
    public NameCounts counts() {
        return table().counts();
    }

    @Override
    public MeshTotals totals() {
        return table().totals();
    }

    @Override
    public NameHistory history() {
        return published.history();
    }

    @Override
    public EventHistory events() {
        return replication.events().history();
    }

    @Override
    public Runnable onChange(Runnable changed) {
        return published.onChange(changed);
    }

    @Override
    public boolean isReserved(FullName node) {
        NameTable now = table();
        return now.snapshot().owners().values().stream()
                .filter(owner -> now.isLiving(owner.id()))
                .anyMatch(owner -> NameReservation.isAmong(owner.entries(), node));
    }

    @Override
    public CompletionStage<MappingCheck.Result> mappingLeadsTo(MappingCheck.Client client) {
        return mappingCheck.leadsTo(client, table());
    }

    @Override
    public OwnNodes localNodes() {
        return self.localNodes();
    }

    @Override
    public Optional<NodeEntry> lookup(String node) {
        return resolver.entry(node, table());
    }

    @Override
    public NodeEntry withDoubt(NodeEntry entry) {
        return resolver.withDoubt(entry, table());
    }

    @Override
    public ResolvedHost resolvedHost(String host) {
        return resolver.resolvedHosts().forConnection(host, table());
    }

    @Override
    public Optional<CompletionStage<Void>> pendingName(String node) {
        return pendingNames.await(node);
    }

    @Override
    public CompletionStage<Optional<Staleness>> catchUp() {
        if (isAlone()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return replication
                .running()
                .catchUp(() -> !published.absentSavedPeers().isEmpty())
                // Catching up fails if gossip is overloaded or restarts under a new identity. All
                // other living peers then count as unconfirmed.
                .exceptionally(_ -> table().snapshot().livingOthers())
                .thenApply(this::staleness);
    }

    @Override
    public RoundTrip slowestLink() {
        return isAlone() ? RoundTrip.FAST : replication.running().roundTrips().slowest();
    }

    private Optional<Staleness> staleness(Set<PeerId> unconfirmed) {
        List<String> hosts =
                Stream.concat(
                                hosts(unconfirmed),
                                published.absentSavedPeers().stream()
                                        .map(it -> it.description().hosts().getFirst()))
                        .distinct()
                        .sorted(NaturalOrder.TEXTS)
                        .toList();
        boolean caughtUp = hasCaughtUp();
        if (caughtUp && hosts.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Staleness(caughtUp, hosts.isEmpty() ? failingSeeds() : hosts));
    }

    private List<String> failingSeeds() {
        return readiness(Optional.empty()).problems().stream()
                .map(JoinProblem::target)
                .distinct()
                .toList();
    }

    /// The host names of the given peers, for a warning. If several peers share a name, the peer's
    /// id is used instead, so that the user can pass it to `epmesh forget`.
    private Stream<String> hosts(Set<PeerId> peers) {
        if (peers.isEmpty()) {
            return Stream.empty();
        }
        NameTable now = table();
        Map<String, Long> uses =
                now.descriptions().values().stream()
                        .collect(
                                Collectors.groupingBy(
                                        it -> it.hosts().getFirst(), Collectors.counting()));
        return peers.stream()
                .map(peer ->
                        now.description(peer)
                                .map(it -> it.hosts().getFirst())
                                .filter(host -> uses.getOrDefault(host, 0L) == 1)
                                .orElse(peer.toString()));
    }

    /// Whether this peer has received the mesh's data since it started, or has nobody to get it
    /// from. Having joined is not enough, because a restarted peer counts as joined after some
    /// seconds even if it has reached nobody.
    private boolean hasCaughtUp() {
        Gossip now = replication.running();
        return now.hasCaughtUp() || (now.isOnlySeed() && published.absentSavedPeers().isEmpty());
    }

    private boolean isAlone() {
        return table().snapshot().owners().size() == 1
                && published.absentSavedPeers().isEmpty()
                && hasCaughtUp();
    }

    @Override
    public Iterator<PeerEntry> peers() {
        // The absent peers are read lazily, after the table, so that a peer that reappears during
        // the iteration is not listed twice.
        Stream<PeerEntry> absent =
                Stream.of(published)
                        .flatMap(it -> it.absentSavedPeers().stream())
                        .map(SavedPeer::entry);
        return Stream.concat(
                        StreamSupport.stream(
                                Spliterators.spliteratorUnknownSize(peersOfTable(), 0), false),
                        absent)
                .iterator();
    }

    private Iterator<PeerEntry> peersOfTable() {
        return new LiveIterator<>(
                () -> table().peers(),
                place -> {
                    NameTable now = table();
                    return Optional.ofNullable(now.snapshot().owners().get(place.id())).stream()
                            .map(owner -> peer(owner, now))
                            .toList();
                });
    }

    @Override
    public Iterator<MappingEntry> mappings() {
        return new LiveIterator<>(
                () -> table().mappings(), name -> List.copyOf(table().mappingsOf(name).values()));
    }

    @Override
    public boolean knowsMesh() {
        Gossip now = replication.running();
        return now.hasCaughtUp() || (now.hasJoined() && hasCaughtUp() && !self.hasStartedFirst());
    }

    @Override
    public Readiness readiness(Optional<String> host) {
        return self.readiness(host);
    }

    @Override
    public CompletionStage<Status> status() {
        return statuses.ask();
    }

    @Override
    public CompletionStage<Status> statusNearby() {
        return statusesNearby.ask();
    }

    @Override
    public CompletionStage<WriteOutcome> addMapping(MappingRequest request) {
        return add(request, UnaryOperator.identity());
    }

    /// A large batch takes milliseconds, which would delay lookups on the caller's event loop.
    @Override
    public CompletionStage<Edited> editMappings(MappingEdits edits) {
        return CompletableFuture.completedFuture(edits)
                .thenComposeAsync(it -> edit(new PreparedEdits(it, table())), BACKGROUND);
    }

    private CompletionStage<Edited> edit(PreparedEdits batch) {
        CompletionStage<WriteOutcome> written =
                write(batch.changes().stream().flatMap(List::stream).toList());
        MappingEdits changed = batch.changed();
        return written.thenApply(outcome -> new Edited(outcome, changed));
    }

    @Override
    public CompletionStage<MappingGrowth> measure(MappingEdits edits) {
        return CompletableFuture.supplyAsync(
                () -> replication.running().measure(new PreparedEdits(edits, table()).changes()),
                BACKGROUND);
    }

    @Override
    public CompletionStage<WriteOutcome> addLate(MappingRequest request, Instant made) {
        return add(request, change -> change.asOf(made.toEpochMilli()));
    }

    @Override
    public CompletionStage<WriteOutcome> removeLate(FullName node, Instant made) {
        return write(
                MappingChanges.remove(node, table()).stream()
                        .map(change -> change.asOf(made.toEpochMilli()))
                        .toList());
    }

    private CompletionStage<WriteOutcome> add(
            MappingRequest request, UnaryOperator<MappingChange> dated) {
        return CompletableFuture.supplyAsync(
                        () ->
                                MappingTarget.of(
                                        request,
                                        table().peerHosts(),
                                        SystemResolver::resolve,
                                        SystemResolver.within(
                                                SystemResolver.BRIEFLY, SystemResolver::resolve)),
                        BACKGROUND)
                .thenCompose(target -> put(request, target, dated));
    }

    @Override
    public CompletionStage<WriteOutcome> removeMapping(String node) {
        boolean knowsMesh = hasCaughtUp();
        return write(MappingChanges.remove(FullName.parse(node), table()))
                .thenApply(outcome ->
                        outcome instanceof WriteOutcome.Done done && !done.changed() && !knowsMesh
                                ? notCaughtUp(node)
                                : outcome);
    }

    private static WriteOutcome notCaughtUp(String node) {
        return new WriteOutcome.Refused(
                ("this peer has no mapping of %s, but has not caught up with its mesh since it"
                                + " started. Try again when it has, or on another host")
                        .formatted(node));
    }

    @Override
    public CompletionStage<WriteOutcome> forget(String peer) {
        return withTarget(peer, this::forget);
    }

    @Override
    public CompletionStage<WriteOutcome> checkForget(String peer) {
        return withTarget(peer, id -> replication.running().checkForget(id));
    }

    /// Runs an action on the peer that `name` stands for. A peer that is only remembered may be
    /// running, so the action first waits for the barrier, which expects such peers after a start.
    private CompletionStage<WriteOutcome> withTarget(
            String name, Function<PeerId, CompletionStage<WriteOutcome>> action) {
        List<PeerEntry> peers = new ArrayList<>();
        peers().forEachRemaining(peers::add);
        return switch (ForgetTarget.of(name, peers)) {
            case ForgetTarget.Found(PeerEntry found) -> {
                PeerId id = PeerId.parse(found.id());
                yield remembered(id).isPresent()
                        ? catchUp().thenCompose(_ -> action.apply(id))
                        : action.apply(id);
            }
            case ForgetTarget.Left() ->
                    CompletableFuture.completedFuture(new WriteOutcome.Done(false));
            case ForgetTarget.Refused(String reason) ->
                    CompletableFuture.completedFuture(new WriteOutcome.Refused(reason));
        };
    }

    private Optional<SavedPeer> remembered(PeerId peer) {
        return published.absentSavedPeers().stream().filter(it -> it.id().equals(peer)).findFirst();
    }

    private CompletionStage<WriteOutcome> forget(PeerId peer) {
        return remembered(peer)
                .map(it ->
                        replication
                                .running()
                                .forget(peer, it.incarnation(), it.description().encode()))
                .orElseGet(() -> replication.running().forget(peer));
    }

    @Override
    public CompletionStage<WriteOutcome> leave(CompletionStage<?> answered) {
        return replication
                .running()
                .leave()
                .thenApply(outcome -> {
                    if (outcome instanceof WriteOutcome.Done) {
                        self.left();
                        answered.thenRun(self::stopSoon);
                    }
                    return outcome;
                });
    }

    private NameTable table() {
        return history().table();
    }

    private static PeerEntry.State state(OwnerView owner) {
        if (owner.quarantined()) {
            return PeerEntry.State.QUARANTINED;
        }
        return switch (owner.phase()) {
            case LIVING -> PeerEntry.State.UP;
            case ORPHANED -> PeerEntry.State.ORPHANED;
            case LEFT -> PeerEntry.State.LEFT;
        };
    }

    private PeerEntry peer(OwnerView owner, NameTable now) {
        boolean isSelf = owner.id().equals(now.snapshot().self());
        Optional<PeerDescription> description = now.description(owner.id());
        return new PeerEntry(
                owner.id().toString(),
                now.hostsOf(owner.id()),
                state(owner),
                description.map(PeerDescription::advertise).orElse(List.of()),
                description.map(PeerDescription::epmdPort).orElse(0),
                description.map(PeerDescription::gossipAddress).orElse(""),
                description.map(PeerDescription::version).orElse(""),
                owner.stateVersion().incarnation(),
                nameCounts.get(owner.entries(), PublishedNode::count),
                isSelf ? Optional.of(Duration.ZERO) : replication.running().silence(owner.id()),
                isSelf,
                description.map(PeerDescription::relayPort).orElse(0),
                description.map(PeerDescription::alternativeAddresses).orElse(List.of()),
                description.map(PeerDescription::keys).orElse(List.of()));
    }

    private CompletionStage<WriteOutcome> put(
            MappingRequest request,
            Optional<MappingTarget> target,
            UnaryOperator<MappingChange> dated) {
        if (target.isEmpty()) {
            return CompletableFuture.completedFuture(
                    new WriteOutcome.Refused(
                            "nxdomain: host '%s' does not resolve here (expected: a known host, or an address)"
                                    .formatted(request.hostName())));
        }
        NameTable now = table();
        NodeMapping mapping = NodeMapping.of(request, target.get(), now.hostsHere().getFirst());
        boolean isRepeated = PreparedEdits.isRepeated(request, target.get(), now);
        return write(MappingChanges.put(mapping, now).stream().map(dated).toList())
                .thenApply(outcome ->
                        isRepeated && outcome instanceof WriteOutcome.Done
                                ? new WriteOutcome.Done(false)
                                : outcome);
    }

    private CompletionStage<WriteOutcome> write(List<MappingChange> changes) {
        return replication.running().write(changes);
    }
}
