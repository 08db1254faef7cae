package io.epmesh.node.hosts;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.ResolvConf;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.NameHistory;
import io.epmesh.names.NameTable;
import io.epmesh.names.PeerDescription;
import io.epmesh.node.lookup.DomainNames;
import io.epmesh.node.lookup.HostNodes;
import io.epmesh.node.lookup.MeshView;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// Keeps the hosts file in step with the mesh and with the system's resolver. The thread
/// `resolver-files` owns the mutable fields; any thread may call [#changed] and read [#state].
final class HostsKeeper {
    /// Changes within this time share one selection.
    private static final long PAUSE_MILLIS = 50;

    /// A selection visits all hosts. To bound its CPU share, the pause after it is this many times
    /// its duration.
    private static final int PAUSE_FACTOR = 10;

    private static final long MAX_PAUSE_MILLIS = 5_000;

    /// Checks that may start in each [#PAUSE_MILLIS]. A burst could make the name server drop the
    /// queries of applications.
    private static final int MAX_STARTS_PER_PAUSE = 16;

    /// The file and its inputs. Immutable.
    ///
    /// @param nodes by host part
    record State(
            HostsSelection.Result selection,
            Map<String, HostNodes> nodes,
            Map<PeerId, PeerDescription> peers) {
        static State of(HostsFile file, HostsFile resolved) {
            return new State(HostsSelection.Result.restored(file, resolved), Map.of(), Map.of());
        }

        /// Whether the file may still change for a host, or for the host of any peer or registered
        /// node.
        boolean isPending(Optional<String> host, NameTable table) {
            if (host.isEmpty()) {
                return selection.arePeersPending() || !peers.equals(table.descriptions());
            }
            return DomainNames.isHostName(host.get())
                    && (selection.pending().contains(DomainNames.lower(host.get()))
                            || !nodes.getOrDefault(host.get(), HostNodes.NONE)
                                    .equals(HostNodes.of(table, host.get())));
        }
    }

    private final MeshView mesh;
    private final MappedHosts mapped;
    private final TaskThread thread;
    private final Consumer<HostsSelection.Result> writer;
    private final BackgroundChecks checks;
    private final AtomicBoolean isUpdateDue = new AtomicBoolean();
    private volatile State state = State.of(HostsFile.EMPTY, HostsFile.EMPTY);
    private volatile long pausedUntil = System.nanoTime();

    /// Null before the first update.
    private @Nullable NameHistory lastHistory;

    private PMap<String, HostNodes> nodes = HashTreePMap.empty();
    private Set<String> excluded = Set.of();
    private ResolvConf conf = ResolvConf.EMPTY;

    /// Peers that an earlier run knew and that the table lacks.
    private List<PeerDescription> absent = List.of();

    /// Until this peer has joined, any host may be missing.
    private boolean hasJoined;

    /// Whether the selection is older than a check's result, or than the fields above.
    private boolean isStale = true;

    private boolean hasQueuedChecks;

    /// @param writer writes the files; may block
    HostsKeeper(
            MeshView mesh,
            MappedHosts mapped,
            TaskThread thread,
            Consumer<HostsSelection.Result> writer) {
        this.mesh = mesh;
        this.mapped = mapped;
        this.thread = thread;
        this.writer = writer;
        // The system's resolver would block the carrier of a virtual thread.
        this.checks =
                new BackgroundChecks(
                        Thread.ofPlatform().name("host-check").daemon()::start,
                        thread,
                        this::checked);
    }

    State state() {
        return state;
    }

    /// Starts from the files of the last run.
    void restore(HostsFile file, HostsFile resolved) {
        state = State.of(file, resolved);
    }

    /// Schedules an update after the name table has changed.
    void changed() {
        if (isUpdateDue.compareAndSet(false, true)) {
            long remaining = TimeUnit.NANOSECONDS.toMillis(pausedUntil - System.nanoTime());
            long pause = Math.clamp(remaining, PAUSE_MILLIS, MAX_PAUSE_MILLIS);
            var _ = thread.schedule(this::update, pause, TimeUnit.MILLISECONDS);
        }
    }

    /// Repeats all checks, because new resolver settings may change every result.
    void systemChanged(SystemResolver system) {
        excluded = system.ownNames();
        conf = system.conf();
        isStale = true;
        checks.repeatAll();
        update();
    }

    /// Repeats one or two checks, however large the mesh is.
    void tick() {
        checks.repeatOldest();
        update();
    }

    /// Handles a new result. While checks are queued, possibly thousands, results are applied only
    /// at each tick.
    private void checked() {
        isStale = true;
        if (!hasQueuedChecks) {
            changed();
        }
    }

    @SuppressWarnings("ReferenceEquality") // unchanged parts are shared, and equals would walk them
    private void update() {
        isUpdateDue.set(false);
        boolean hasJoinedNow = mesh.hasJoined();
        List<PeerDescription> absentNow = mesh.absentPeers();
        NameHistory newest = mesh.history(); // read last: it must not predate the join
        boolean hasChanged =
                updateNodes(newest)
                        || newest.table().descriptions() != state.peers()
                        || hasJoinedNow != hasJoined
                        || !absentNow.equals(absent);
        hasJoined = hasJoinedNow;
        absent = absentNow;
        if (isStale || hasChanged) {
            isStale = false;
            select(newest.table());
        }
        if (!hasQueuedChecks) {
            startChecks();
        }
    }

    /// Returns whether the nodes of any host have changed.
    private boolean updateNodes(NameHistory newest) {
        NameTable table = newest.table();
        Optional<Set<FullName>> names =
                Optional.ofNullable(lastHistory).flatMap(it -> newest.changedSince(it.version()));
        Set<String> hosts = new HashSet<>(hosts(names.orElseGet(table::names)));
        hosts.addAll(withOtherMappings(table));
        lastHistory = newest;
        boolean hasChanged = names.isEmpty();
        nodes = hasChanged ? HashTreePMap.empty() : nodes;
        for (String host : hosts) {
            HostNodes now = HostNodes.of(table, host);
            if (!now.equals(nodes.getOrDefault(host, HostNodes.NONE))) {
                nodes = now.isEmpty() ? nodes.minus(host) : nodes.plus(host, now);
                hasChanged = true;
            }
        }
        return hasChanged;
    }

    /// The history has only changes of winners, so it lacks a mapping that a registration hides.
    @SuppressWarnings("ReferenceEquality") // as in update
    private List<String> withOtherMappings(NameTable table) {
        if (lastHistory == null
                || lastHistory.table().snapshot().mappings() == table.snapshot().mappings()) {
            return List.of();
        }
        return nodes.entrySet().stream()
                .filter(it -> !it.getValue().registered().isEmpty())
                .filter(it ->
                        !it.getValue().mapped().equals(HostNodes.mappings(table, it.getKey())))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static List<String> hosts(Collection<FullName> names) {
        return names.stream()
                .map(FullName::host)
                .distinct()
                .filter(DomainNames::isHostName)
                .toList();
    }

    private void select(NameTable table) {
        Set<String> absentNames =
                absent.stream()
                        .flatMap(it -> it.hosts().stream())
                        .map(DomainNames::lower)
                        .collect(Collectors.toSet());
        HostsSelection.Input input =
                new HostsSelection.Input(table, nodes, isAbsent(), absentNames, excluded, conf);
        long start = System.nanoTime();
        checks.beginRound();
        HostsSelection.Result selection =
                new HostsSelection(input, state.selection(), checks::result, mapped).select();
        checks.endRound();
        long end = System.nanoTime();
        pausedUntil = end + PAUSE_FACTOR * (end - start);
        writer.accept(selection);
        state = new State(selection, nodes, table.descriptions());
    }

    private Predicate<InetAddress> isAbsent() {
        if (!hasJoined) {
            return _ -> true;
        }
        Set<InetAddress> addresses =
                absent.stream()
                        .flatMap(it -> Stream.concat(it.advertise().stream(), it.hosts().stream()))
                        .flatMap(it -> Addresses.parse(it).stream())
                        .collect(Collectors.toSet());
        return addresses::contains;
    }

    private void startChecks() {
        hasQueuedChecks = checks.start(MAX_STARTS_PER_PAUSE);
        if (hasQueuedChecks) {
            var _ = thread.schedule(this::startChecks, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
