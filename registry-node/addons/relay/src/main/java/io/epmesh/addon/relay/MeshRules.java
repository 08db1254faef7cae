package io.epmesh.addon.relay;

import io.epmesh.addon.relay.RuleCommands.Decision;
import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableList;
import io.epmesh.addon.relay.api.Gatekeeper;
import io.epmesh.addon.relay.api.RelayStatistics;
import io.epmesh.addon.relay.api.Rules;
import io.epmesh.addon.relay.rules.KnownRules;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.RuleId;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.addon.relay.rules.RuleTable;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.core.mesh.SharedQuery;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.MappingChange;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Verifier;
import io.epmesh.names.events.Event;
import io.epmesh.names.table.NameTable;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// The rules of the mesh as this peer knows them. Applies them to its relay, and removes those that
/// have ended. The thread `rules` owns the mutable state; any thread may call.
public final class MeshRules implements Rules, RelayStatistics, AutoCloseable {
    private static final Logger LOG = System.getLogger(MeshRules.class.getName());
    private static final Duration TICK = Duration.ofSeconds(1);
    private static final int SWEEP_TICKS = 30;
    private static final int MAX_PENDING_COMMANDS = 256;

    /// A fixed, arbitrary input for [Verifier], whose choice for this id is the peer that removes
    /// stale rules.
    private static final PeerId SWEEP_ELECTION_ID = new PeerId(0, 0);

    private final TaskThread thread;
    private final CommandQueue queue;
    private final StoppedNodes stopped;
    private final FreshNodes freshNodes;
    private final Supplier<KnownRules.Time> clock;
    private final Supplier<NameTable> names;
    private final Function<List<MappingChange>, CompletionStage<WriteOutcome>> write;
    private final Consumer<List<Event.Draft>> events;
    private final SharedQuery<CableList> listing = new SharedQuery<>(this::list);

    /// One permit per command in progress. Further ones are refused, which bounds the thread's
    /// queue.
    private final Semaphore commandPermits = new Semaphore(MAX_PENDING_COMMANDS);

    /// Published changes that were not read yet. One task reads them all.
    private final AtomicReference<Optional<PendingChanges>> pending =
            new AtomicReference<>(Optional.empty());

    private KnownRules knownRules = new KnownRules();
    private Optional<PeerId> self = Optional.empty();
    private int ticks;

    /// The ids of the rules that were made with [#hold] and have not been released.
    private final Set<RuleId> holding = new HashSet<>();

    /// Completes when the relay has applied the rules in `table`.
    private volatile CompletionStage<Void> governed = CompletableFuture.completedFuture(null);

    /// Whether a call of [#tick] is scheduled.
    private boolean ticking;

    /// The timer for the next rule's expiry, if that is less than a tick away.
    private Optional<Future<?>> expiry = Optional.empty();

    /// Written by the thread `rules`, like `control`.
    private volatile RuleTable table = RuleTable.EMPTY;

    /// Empty until [#attach].
    private volatile Optional<CableControl> control = Optional.empty();

    /// This peer's id in the last published snapshot; written by the publishing thread.
    private volatile Optional<PeerId> publisher = Optional.empty();

    /// @param changed keys since the last snapshot that was read
    private record PendingChanges(Snapshot newest, Set<Key> changed) {
        static Optional<PendingChanges> add(
                Optional<PendingChanges> before, Snapshot newest, List<Key> keys) {
            Set<Key> changed = new HashSet<>(keys);
            before.ifPresent(it -> changed.addAll(it.changed()));
            return Optional.of(new PendingChanges(newest, changed));
        }
    }

    /// @param write to the replicated state
    /// @param events gets an event for each cut and fix
    /// @param onBug called when a broken invariant has stopped the thread: the peer must stop too
    public MeshRules(
            Supplier<NameTable> names,
            Function<List<MappingChange>, CompletionStage<WriteOutcome>> write,
            Consumer<List<Event.Draft>> events,
            Consumer<Throwable> onBug) {
        this(
                names,
                write,
                events,
                () -> new KnownRules.Time(System.nanoTime(), System.currentTimeMillis()),
                onBug);
    }

    MeshRules(
            Supplier<NameTable> names,
            Function<List<MappingChange>, CompletionStage<WriteOutcome>> write,
            Consumer<List<Event.Draft>> events,
            Supplier<KnownRules.Time> clock,
            Consumer<Throwable> onBug) {
        this.clock = clock;
        this.names = names;
        this.write = write;
        this.events = events;
        this.thread = new TaskThread("rules", onBug);
        this.queue = new CommandQueue(thread);
        this.stopped = new StoppedNodes(() -> clock.get().nanos());
        this.freshNodes =
                new FreshNodes(names, () -> clock.get().wallMillis(), MeshRules::timer, this::run);
    }

    /// Takes a change of the replicated state. On the gossip thread it never blocks.
    ///
    /// The first snapshot under a peer id comes from the thread that creates gossip, before gossip
    /// runs. That call waits until the relay has the rules, so that no lookup is answered without
    /// them.
    public void published(Snapshot snapshot, Changes changes) {
        stopped.published(names.get());
        freshNodes.published();
        boolean isNewIdentity = !publisher.equals(Optional.of(snapshot.self()));
        List<Key> keys = changes.mappings().stream().filter(KnownRules::reads).toList();
        if (keys.isEmpty() && !isNewIdentity) {
            return;
        }
        publisher = Optional.of(snapshot.self());
        boolean isScheduled =
                pending.getAndUpdate(before -> PendingChanges.add(before, snapshot, keys))
                        .isPresent();
        CompletableFuture<Void> applied = new CompletableFuture<>();
        if (isNewIdentity || !isScheduled) {
            run(() -> {
                try {
                    applyChanges();
                } finally {
                    applied.complete(null);
                }
            });
        }
        if (isNewIdentity && !thread.isShutdown()) {
            applied.join();
        }
    }

    /// Starts to govern the cables of this peer's relay. Existing rules apply to them when this
    /// returns. Called once at the start, by a thread that may wait.
    public void attach(CableControl relay) {
        CompletableFuture<CompletionStage<Void>> begun = new CompletableFuture<>();
        run(() -> {
            try {
                control = Optional.of(relay);
                begun.complete(relay.govern(policy()));
            } finally {
                begun.complete(CompletableFuture.completedFuture(null)); // in case govern threw
            }
        });
        if (!thread.isShutdown()) {
            begun.thenCompose(Function.identity()).join();
        }
    }

    @Override
    public CompletionStage<CableList> cables() {
        return listing.ask();
    }

    /// Like [#cables], but without its limit on the rate, which would delay a loop of commands.
    CompletionStage<CableList> list() {
        return meshCables()
                .thenApply(
                        cables -> new CableList(table.entries(), cables.cables(), cables.silent()));
    }

    private CompletionStage<MeshCables> meshCables() {
        return control.map(CableControl::meshCables).orElseGet(MeshRules::noCables);
    }

    private static CompletionStage<MeshCables> noCables() {
        return CompletableFuture.completedFuture(new MeshCables(List.of(), List.of()));
    }

    @Override
    public List<RuleEntry> entries() {
        return table.entries();
    }

    @Override
    public long resets(Gatekeeper.Limit limit) {
        return control.map(it -> it.resets(limit)).orElse(0L);
    }

    @Override
    public CompletionStage<List<CableEntry>> ownCables() {
        return control.map(CableControl::cables)
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
    }

    @Override
    public CompletionStage<RuleResult> cut(RuleRequest request) {
        RuleId id = new RuleId(ThreadLocalRandom.current().nextLong());
        return submit(this::meshCables, commands -> commands.cut(request, id, Optional.empty()));
    }

    @Override
    public CompletionStage<RuleResult> hold(RuleRequest request, CompletionStage<Void> released) {
        RuleId id = new RuleId(ThreadLocalRandom.current().nextLong());
        Optional<PeerId> holder = Optional.of(names.get().snapshot().self());
        run(() -> holding.add(id));
        Runnable release =
                () -> {
                    holding.remove(id);
                    removeReleased();
                };
        return submit(this::meshCables, commands -> commands.cut(request, id, holder))
                .whenComplete((_, _) -> released.thenRunAsync(release, this::run));
    }

    /// Removes this peer's held rules that no session holds any more. Each tick calls this again,
    /// to retry failed writes and to remove rules left from before a restart.
    private void removeReleased() {
        self.ifPresent(it -> remove(knownRules.released(it, holding)));
    }

    private void remove(List<MappingChange> ended) {
        if (!ended.isEmpty()) {
            writeFrom(0, ended).thenAccept(it -> LOG.log(Level.DEBUG, "cables: removed: {0}", it));
        }
    }

    @Override
    public CompletionStage<RuleResult> fix(Optional<Sides> sides) {
        return sides.isPresent()
                ? submit(this::meshCables, commands -> commands.fix(sides.get()))
                : submit(MeshRules::noCables, RuleCommands::fixAll); // waits for no other peer
    }

    @Override
    public CompletionStage<RuleResult> end(RuleId rule) {
        return submit(MeshRules::noCables, commands -> commands.end(rule));
    }

    /// Decides on the thread `rules`, and answers after the change is applied to the relay.
    private CompletionStage<RuleResult> submit(
            Supplier<CompletionStage<MeshCables>> query, Function<RuleCommands, Decision> decide) {
        if (!commandPermits.tryAcquire()) {
            return refused(
                    "%d cuts and fixes are already in progress. Try again later"
                            .formatted(MAX_PENDING_COMMANDS));
        }
        // Inside a stage, an exception cannot skip the release.
        return CompletableFuture.completedFuture(query)
                .thenCompose(it -> freshNodes.run(fresh -> attempt(it, decide, fresh)))
                .whenComplete((_, _) -> commandPermits.release());
    }

    private CompletionStage<RuleResult> attempt(
            Supplier<CompletionStage<MeshCables>> query,
            Function<RuleCommands, Decision> decide,
            Set<NodeEntry> fresh) {
        return query.get()
                .thenCompose(it -> queue.add(() -> execute(decide.apply(commands(it, fresh)))));
    }

    private static CompletableFuture<?> timer(Duration time) {
        return new CompletableFuture<>()
                .completeOnTimeout(true, time.toMillis(), TimeUnit.MILLISECONDS);
    }

    private RuleCommands commands(MeshCables cables, Set<NodeEntry> fresh) {
        boolean hasRelay = control.filter(CableControl::isOn).isPresent();
        NameTable now = names.get();
        return new RuleCommands(
                now, cables, hasRelay, table, knownRules, new NameCheck(now, stopped, fresh));
    }

    private CompletionStage<RuleResult> execute(Decision decision) {
        return switch (decision) {
            case Decision.Refused(String reason) -> refused(reason);
            case Decision.Write(var changes, var warnings, var report) ->
                    writeFrom(0, changes)
                            .thenComposeAsync(it -> governed.thenApply(_ -> it), thread)
                            .thenApply(it -> new RuleResult(it, warnings, report));
        };
    }

    /// Writes the changes from index `first` on, in batches. A fix can exceed the limit of one
    /// write if peers accepted cuts on both sides of a partition.
    private CompletionStage<WriteOutcome> writeFrom(int first, List<MappingChange> changes) {
        if (changes.isEmpty()) {
            return CompletableFuture.completedFuture(new WriteOutcome.Done());
        }
        int end = Math.min(first + Limits.CHANGES, changes.size());
        return write.apply(changes.subList(first, end))
                .thenCompose(outcome ->
                        switch (outcome) {
                            case WriteOutcome.Done _ when end < changes.size() ->
                                    writeFrom(end, changes);
                            case WriteOutcome.Refused(String reason) when first > 0 ->
                                    partly(first, changes.size(), reason);
                            case WriteOutcome _ -> CompletableFuture.completedFuture(outcome);
                        });
    }

    /// Reports a partial write as unknown, because a refusal would mean that nothing has changed.
    private static CompletionStage<WriteOutcome> partly(int done, int all, String reason) {
        return CompletableFuture.completedFuture(
                new WriteOutcome.Unknown(
                        "only %d of %d pairs were changed (%s). Repeat the command for the rest"
                                .formatted(done, all, reason)));
    }

    private static CompletionStage<RuleResult> refused(String reason) {
        return CompletableFuture.completedFuture(RuleResult.refused(reason));
    }

    /// Commands in progress are still answered; later ones are refused.
    @Override
    public void close() {
        run(queue::close);
    }

    private void applyChanges() {
        pending.getAndSet(Optional.empty())
                .ifPresent(it -> applyChanges(it.newest(), it.changed()));
    }

    private void applyChanges(Snapshot snapshot, Collection<Key> changed) {
        if (self.equals(Optional.of(snapshot.self()))) {
            knownRules.update(snapshot, changed, clock.get());
        } else { // first snapshot, or this peer has a new id
            self = Optional.of(snapshot.self());
            knownRules = new KnownRules();
            knownRules.update(snapshot, snapshot.mappings().keySet(), clock.get());
        }
        refresh();
    }

    private void tick() {
        ticking = false;
        refresh();
        removeReleased();
        if (++ticks % SWEEP_TICKS == 0) {
            sweep();
        }
    }

    /// Recomputes the rules in force. Schedules a tick while there are rules, because they expire.
    private void refresh() {
        if (knownRules.size() > 0 && !ticking) {
            ticking = schedule(this::tick, TICK).isPresent();
        }
        KnownRules.Time now = clock.get();
        expiry.ifPresent(it -> it.cancel(false));
        expiry =
                knownRules
                        .nextEnd(now)
                        .filter(it -> it.compareTo(TICK) < 0)
                        .flatMap(it -> schedule(this::refresh, it));
        RuleTable before = table;
        RuleTable after = knownRules.table(now);
        table = after;
        events.accept(RuleEvents.between(before, after, knownRules));
        if (!after.hasSameRules(before)) {
            control.ifPresent(relay -> governed = relay.govern(policy()));
        }
    }

    /// Schedules a task; empty if the peer has stopped. The timer only submits the task, because an
    /// exception thrown inside a cancelled timer would be lost.
    private Optional<Future<?>> schedule(Runnable task, Duration delay) {
        try {
            return Optional.of(
                    thread.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS));
        } catch (RejectedExecutionException closed) {
            return Optional.empty(); // the peer has stopped
        }
    }

    /// Removes stale rules from the replicated state. Only one elected peer does so, because a
    /// removal is a write, and the mesh keeps a version-vector entry for every writer forever.
    private void sweep() {
        List<MappingChange> stale = knownRules.stale(clock.get());
        Snapshot snapshot = names.get().snapshot();
        if (!stale.isEmpty()
                && Verifier.of(SWEEP_ELECTION_ID, snapshot).equals(Optional.of(snapshot.self()))) {
            remove(stale);
        }
    }

    RulePolicy policy() {
        return new RulePolicy(table, this::isSlowedElsewhere, names, this::changesApplied);
    }

    /// Completes when the relay has applied all changes published so far; never if this peer has
    /// stopped.
    private CompletionStage<Void> changesApplied() {
        return CompletableFuture.supplyAsync(() -> governed, this::run)
                .thenCompose(Function.identity());
    }

    /// Whether a node's host has its own relay, which then delays what that node sends.
    private boolean isSlowedElsewhere(FullName sender) {
        NameTable now = names.get();
        String here = now.snapshot().self().toString();
        return now.lookup(sender)
                .filter(entry -> entry.state() == NodeEntry.State.UP)
                .filter(entry -> !entry.peer().equals(Optional.of(here)))
                .filter(entry -> TargetLocator.hasRelay(entry, now))
                .isPresent();
    }

    private void run(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.log(Level.DEBUG, "cables: skipped a task, this peer has stopped");
        }
    }
}
