package io.epmesh.addon.dns.hosts;

import io.epmesh.api.config.HostFacts;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.ResolvConf;
import io.epmesh.base.threads.PacedTask;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.core.lookup.DomainNames;
import io.epmesh.core.lookup.HostNodes;
import io.epmesh.core.lookup.MeshView;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameTable;
import io.epmesh.names.watch.NameHistory;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keeps the hosts file in step with the mesh and with the system's resolver. The thread
/// `resolver-files` owns the mutable fields; any thread may call [#changed] and read [#state].
final class HostsKeeper {
    /// Checks start in small batches, because a burst could make the name server drop the queries
    /// of applications.
    private static final int CHECKS_PER_BATCH = 16;

    private static final long BATCH_PAUSE_MILLIS = 50;

    /// The file and its inputs. Immutable.
    ///
    /// @param nodes by host part
    record State(
            HostsSelection.Result selection,
            Map<String, HostNodes> nodes,
            Map<PeerId, PeerDescription> peers) {
        /// Whether the hosts file may still change for `host`. If `host` is empty, checks the hosts
        /// of all peers and registered nodes.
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

    /// The peers that may be missing from the name table.
    ///
    /// @param hasJoined whether this peer has joined the mesh; until then, any host may be missing
    /// @param peers the missing peers that were known before this peer restarted
    private record Absent(boolean hasJoined, List<PeerDescription> peers) {
        Set<String> names() {
            return peers.stream()
                    .flatMap(it -> it.hosts().stream())
                    .map(DomainNames::lower)
                    .collect(Collectors.toSet());
        }

        Predicate<InetAddress> addresses() {
            Set<InetAddress> addresses =
                    peers.stream()
                            .flatMap(it ->
                                    Stream.concat(it.advertise().stream(), it.hosts().stream()))
                            .flatMap(it -> Addresses.parseRemote(it).stream())
                            .collect(Collectors.toSet());
            return address -> !hasJoined || addresses.contains(address);
        }
    }

    private final List<String> configuredNames;
    private final MeshView mesh;
    private final MappedHosts mapped;
    private final TaskThread thread;
    private final Consumer<HostsSelection.Result> writer;
    private final BackgroundChecks checks;
    private final PacedTask updates;
    private final NodesByHost nodes = new NodesByHost();
    private final NetworkChoices choices = new NetworkChoices();

    private volatile State state =
            new State(
                    HostsSelection.Result.restored(HostsFile.EMPTY, HostsFile.EMPTY, Set.of()),
                    Map.of(),
                    Map.of());

    private Absent absent = new Absent(false, List.of());
    private Set<String> excluded = Set.of();
    private Set<String> aliases = Set.of();
    private ResolvConf conf = ResolvConf.EMPTY;

    /// Whether a check's result or the system's settings have changed since the last selection.
    private boolean isStale = true;

    private boolean hasQueuedChecks;

    /// @param configuredNames the value of `host-name`; empty if that is not set
    /// @param workers runs the checks, which block
    /// @param writer writes the files; may block
    HostsKeeper(
            List<String> configuredNames,
            MeshView mesh,
            MappedHosts mapped,
            TaskThread thread,
            Executor workers,
            Consumer<HostsSelection.Result> writer) {
        this.configuredNames = List.copyOf(configuredNames);
        this.mesh = mesh;
        this.mapped = mapped;
        this.thread = thread;
        this.writer = writer;
        this.checks = new BackgroundChecks(workers, thread, this::checked);
        this.updates = new PacedTask(thread, this::update);
    }

    State state() {
        return state;
    }

    /// Initialises the state from the files that were saved before the peer restarted.
    void restore(HostsSelection.Result saved) {
        state = new State(saved, Map.of(), Map.of());
    }

    /// Schedules an update after the name table has changed.
    void changed() {
        updates.request();
    }

    /// Repeats all checks, because new resolver settings may change every result.
    void systemChanged(ResolverSettings system) {
        excluded = system.ownNames();
        List<String> defaults = HostFacts.readNames().stream().map(DomainNames::lower).toList();
        aliases =
                configuredNames.stream()
                        .map(DomainNames::lower)
                        .filter(it -> !defaults.contains(it))
                        .collect(Collectors.toSet());
        conf = system.conf();
        isStale = true;
        checks.repeatAll();
        update();
    }

    /// Runs the periodic update. It repeats at most two checks, so the DNS load does not grow with
    /// the mesh.
    void tick() {
        checks.repeatOldest();
        if (!updates.isPending()) {
            update();
        }
    }

    void resolveAgain(String host) {
        checks.repeat(new ResolverCheck.Resolves(DomainNames.lower(host)));
        if (!hasQueuedChecks) {
            startChecks();
        }
    }

    /// Handles a new result. While checks are queued, possibly thousands, results are applied only
    /// at each tick.
    private void checked() {
        isStale = true;
        if (!hasQueuedChecks) {
            changed();
        }
    }

    @SuppressWarnings("ReferenceEquality") // unchanged maps are reused, and equals is slow
    private void update() {
        long start = System.nanoTime();
        Absent absentNow = new Absent(mesh.hasJoined(), mesh.absentPeers());
        NameHistory newest = mesh.history(); // read last, so it is as new as hasJoined
        boolean hasChanged =
                nodes.follow(newest)
                        || newest.table().descriptions() != state.peers()
                        || !absentNow.equals(absent);
        absent = absentNow;
        updates.workedSince(start);
        if (isStale || hasChanged) {
            isStale = false;
            select(newest.table());
        }
        if (!hasQueuedChecks) {
            startChecks();
        }
    }

    /// Recomputes and writes the hosts file. This visits all hosts, so it is the costly part of an
    /// update.
    private void select(NameTable table) {
        HostsSelection.Input input =
                new HostsSelection.Input(
                        table,
                        nodes.current(),
                        absent.addresses(),
                        absent.names(),
                        excluded,
                        aliases,
                        conf);
        long start = System.nanoTime();
        checks.beginRound();
        HostsSelection.Result selection =
                new HostsSelection(input, state.selection(), checks::result, mapped).select();
        checks.endRound();
        choices.log(table, nodes.current().keySet(), selection.resolved());
        updates.workedSince(start);
        writer.accept(selection);
        state = new State(selection, nodes.current(), table.descriptions());
    }

    private void startChecks() {
        hasQueuedChecks = checks.start(CHECKS_PER_BATCH);
        if (hasQueuedChecks) {
            var _ = thread.schedule(this::startChecks, BATCH_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }
}
