package io.epmesh.core.mesh;

import io.epmesh.api.disk.DataModes;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.system.ProcessFacts;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.lookup.MeshView;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.journal.Journal;
import io.epmesh.gossip.runtime.Gossip;
import io.epmesh.gossip.status.Vitals;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameEvents;
import io.epmesh.names.table.NameTable;
import io.epmesh.names.table.PeerIncarnations;
import io.epmesh.names.watch.NameHistory;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/// This peer's part in the mesh: its data directory, its gossip, and the table published from it.
/// Restarts under a new identity if another peer turns out to use the same one. The gossip thread
/// writes the table; any thread may read it.
public final class Replication implements Gossip.Listener, MeshView, AutoCloseable {
    /// How long a change of identity waits for the disk before the peer continues with a temporary
    /// identity.
    private static final Duration DISK_TIMEOUT = Duration.ofSeconds(2);

    /// How often a directory that could not be used is tried again.
    private static final Duration RETRY = Duration.ofSeconds(2);

    /// Time for a temporary identity's last messages to reach the others.
    private static final long LEAVE_GRACE_MILLIS = 300;

    private static final System.Logger LOG = System.getLogger(Replication.class.getName());

    private final Path directory;
    private final String mesh;

    /// The thread for changes of identity. They cannot run on the gossip thread, because they stop
    /// it.
    private final TaskThread renewals;

    private final Disk disk;
    private final LocalNodes nodes;
    private final Function<Identity, Network> networks;
    private final Consumer<Throwable> onBug;
    private volatile DataDirectory data;
    private final SecureRandom random = new SecureRandom();
    private final EventLog events = new EventLog(random.nextInt());
    private final PeerIncarnations runs = new PeerIncarnations();
    private final List<Runnable> nameListeners = new CopyOnWriteArrayList<>();
    private final List<BiConsumer<Snapshot, Changes>> snapshotListeners =
            new CopyOnWriteArrayList<>();
    private final MembersFile membersFile;
    private final DataModes modes;
    private volatile NameHistory history;
    private volatile RememberedMembers members = RememberedMembers.NONE;

    /// Null until something is published.
    private volatile @Nullable Gossip gossip;

    private volatile boolean closed;

    /// Set while a temporary identity leaves. This host keeps its last table meanwhile.
    private volatile boolean leaving;

    /// @param networks creates the network of an identity
    /// @param onBug called when a broken invariant has stopped gossip: the peer must stop too
    public Replication(
            Path directory,
            String mesh,
            LocalNodes nodes,
            Function<Identity, Network> networks,
            Consumer<Throwable> onBug,
            Deadlines deadlines)
            throws DataDirectory.InUseException, IOException {
        this(
                directory,
                mesh,
                nodes,
                networks,
                onBug,
                new Disk(
                        it -> DataDirectory.open(it, mesh),
                        deadlines.of("disk", DISK_TIMEOUT),
                        RETRY));
    }

    /// Opens the data directory. Blocks for as long as the disk takes.
    interface Opener {
        DataDirectory open(Path directory) throws DataDirectory.InUseException, IOException;
    }

    /// @param timeout see [#DISK_TIMEOUT]
    /// @param retry see [#RETRY]
    record Disk(Opener opener, Duration timeout, Duration retry) {}

    Replication(
            Path directory,
            String mesh,
            LocalNodes nodes,
            Function<Identity, Network> networks,
            Consumer<Throwable> onBug,
            Disk disk)
            throws DataDirectory.InUseException, IOException {
        this.directory = directory;
        this.mesh = mesh;
        this.renewals = new TaskThread("new-identity", onBug);
        renewals.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy()); // after close
        this.disk = disk;
        this.nodes = nodes;
        this.networks = networks;
        this.onBug = onBug;
        this.data = disk.opener().open(directory);
        this.history = begin(data.identity(), random);
        this.membersFile = new MembersFile(directory, () -> members.all(), nodes::hosts, onBug);
        this.modes = new DataModes(directory, onBug);
        if (data.identity().persistent()) {
            members = RememberedMembers.of(membersFile.read(), Instant.now());
        }
    }

    /// Publishes the journal and this peer's entries to this host, so that lookups find them. Call
    /// it when this peer's entries are complete.
    public void publish() throws IOException {
        gossip = gossip();
        ownChanged(); // a node may have been adopted meanwhile
    }

    /// Notifies gossip that this host's nodes or this peer's description have changed.
    public void ownChanged() {
        Gossip now = gossip;
        if (now != null) { // otherwise gossip reads them when it starts
            now.ownChanged();
        }
    }

    /// Joins the mesh.
    public void start() throws IOException {
        if (gossip == null) {
            publish();
        }
        running().start();
        modes.start();
        retryLater();
    }

    public NameTable table() {
        return history.table();
    }

    @Override
    public boolean hasJoined() {
        Gossip now = gossip;
        return now != null && now.hasJoined();
    }

    @Override
    public List<PeerDescription> absentPeers() {
        return absentMembers().stream().map(RememberedMember::description).toList();
    }

    /// The peers that knew this host before it restarted; none if it had left the mesh, or has a
    /// new name. Call this before [#publish].
    public Set<PeerId> previouslyKnownPeers() {
        return membersFile.saysLeft() || membersFile.saysRenamed()
                ? Set.of()
                : members.absent().keySet();
    }

    /// Records on disk that this peer has left the mesh. At its next start it then knows that the
    /// other peers have dropped its host name.
    public void left() {
        if (data.identity().persistent()) {
            membersFile.left();
        }
    }

    private List<RememberedMember> absentMembers() {
        return members.absentAt(Instant.now());
    }

    @Override
    public NameHistory history() {
        return history;
    }

    /// The events that this peer has seen, under all of its identities.
    public EventLog events() {
        return events;
    }

    public ReplicatedMesh.Published published() {
        return new ReplicatedMesh.Published(
                () -> history, this::absentMembers, events::history, this::onChange);
    }

    private Runnable onChange(Runnable changed) {
        nameListeners.add(changed);
        Runnable endEvents = events.onChange(changed);
        return () -> {
            nameListeners.remove(changed);
            endEvents.run();
        };
    }

    /// Calls `listener` with each published state, on the gossip thread.
    public void onPublished(BiConsumer<Snapshot, Changes> listener) {
        snapshotListeners.add(listener);
    }

    public Gossip running() {
        return Objects.requireNonNull(gossip, "nothing was published yet");
    }

    /// {@return the current write failures of the mappings journal and of the file `members`}
    public List<UnwrittenFile> unwritten() {
        return Stream.concat(unwrittenJournal().stream(), membersFile.unwritten().stream())
                .toList();
    }

    private Optional<UnwrittenFile> unwrittenJournal() {
        return data.failure()
                .or(() -> Optional.ofNullable(gossip).flatMap(Gossip::journalFailure))
                .map(it ->
                        UnwrittenFile.Kind.MAPPINGS.failed(
                                directory.resolve(MeshFiles.JOURNAL), it));
    }

    public Identity identity() {
        return data.identity();
    }

    @Override
    public void published(Snapshot snapshot, Changes changes) {
        if (leaving) {
            return;
        }
        NameHistory before = history;
        if (!snapshot.self().equals(before.table().snapshot().self())) { // a new identity
            before = begin(data.identity(), random);
            members = RememberedMembers.of(members.all(), Instant.now());
        }
        history = before.next(before.table().next(snapshot, changes));
        remember(changes);
        nodes.publishDuplicateNames(history.table().peerHosts().sameNamePeersHere());
        events.add(NameEvents.between(before.table(), history.table(), changes, runs));
        snapshotListeners.forEach(listener -> listener.accept(snapshot, changes));
        for (PeerId predecessor : Predecessors.find(history.table(), changes)) {
            var _ = running().forget(predecessor); // refused if that peer is alive
        }
        if (history.version().number() != before.version().number()) {
            nameListeners.forEach(Runnable::run);
        }
    }

    @SuppressWarnings("ReferenceEquality") // equals would walk all members at each change of a name
    private void remember(Changes changes) {
        RememberedMembers next = members.next(history.table(), changes, Instant.now());
        if (next != members) {
            members = next;
            if (data.identity().persistent()) {
                membersFile.changed();
            }
        }
    }

    @Override
    public void identityTaken(boolean wasForgotten) {
        if (!leaving) {
            renewals.execute(() -> renewIdentity(wasForgotten));
        }
    }

    @Override
    public void failed(Throwable bug) {
        onBug.accept(bug);
    }

    @Override
    public void close() {
        closed = true;
        renewals.shutdown();
        Gossip last = gossip;
        if (last != null) {
            last.close();
        }
        membersFile.close();
        modes.close();
        data.close();
    }

    private static NameHistory begin(Identity identity, SecureRandom random) {
        return NameHistory.begin(random.nextLong(), NameTable.empty(identity.peer()));
    }

    private final class Self implements Gossip.Self {
        @Override
        public PMap<Key, Bytes> entries() {
            return nodes.entries();
        }

        @Override
        public Vitals vitals() {
            return new Vitals(
                    ProcessFacts.uptimeMillis(),
                    ProcessFacts.residentBytes().orElse(0),
                    System.currentTimeMillis());
        }
    }

    private Gossip gossip() throws IOException {
        return Gossip.of(
                data.identity(),
                data.journal(),
                networks.apply(data.identity()),
                new Self(),
                random,
                this);
    }

    /// Continues under a new identity. While the disk hangs, the identity is temporary and has no
    /// journal: the old gossip may still be writing it.
    private void renewIdentity(boolean wasForgotten) {
        try {
            Gossip before = running();
            DataDirectory held = data;
            before.close();
            CompletableFuture<DataDirectory> reopened = new CompletableFuture<>();
            Thread.ofPlatform()
                    .name("new-identity")
                    .daemon()
                    .start(() -> reopen(before, held, wasForgotten, reopened));
            try {
                restartWith(reopened.get(disk.timeout().toMillis(), TimeUnit.MILLISECONDS));
            } catch (TimeoutException hangs) {
                restartWith(DataDirectory.none());
                replaceTemporary(reopened.get());
            }
            retryLater();
        } catch (IOException | ExecutionException | RuntimeException e) {
            onBug.accept(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Runs on its own thread, because the disk may hang.
    private void reopen(
            Gossip before,
            DataDirectory held,
            boolean wasForgotten,
            CompletableFuture<DataDirectory> reopened) {
        try {
            before.awaitJournal();
            held.close();
            if (held.identity().persistent()) {
                DataDirectory.renew(directory, wasForgotten);
            }
            reopened.complete(disk.opener().open(directory));
        } catch (IOException
                | DataDirectory.InUseException
                | InterruptedException
                | RuntimeException e) {
            reopened.completeExceptionally(e);
        }
    }

    private void retryLater() {
        if (!data.identity().persistent()) {
            var _ = renewals.schedule(this::retry, disk.retry().toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void retry() {
        if (closed || leaving || data.identity().persistent()) {
            return; // a change of identity may have opened the directory
        }
        try {
            DataDirectory next = data.retry(directory, mesh);
            if (next.identity().persistent()) {
                replaceTemporary(next);
            } else {
                data = next;
                retryLater();
            }
        } catch (DataDirectory.InUseException | Journal.NewerFormatException e) {
            LOG.log(Level.ERROR, "{0}. This peer keeps its temporary identity", e.getMessage());
        }
    }

    /// Switches from a temporary identity to the one in `next`. The temporary identity first leaves
    /// the mesh, because the other peers would otherwise list it as dead.
    private void replaceTemporary(DataDirectory next) {
        leaving = true;
        var _ = running().leave();
        var _ =
                renewals.schedule(
                        () -> afterLeaving(next), LEAVE_GRACE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void afterLeaving(DataDirectory next) {
        running().close();
        leaving = false;
        try {
            restartWith(next);
        } catch (IOException e) {
            onBug.accept(e);
        }
    }

    private void restartWith(DataDirectory next) throws IOException {
        data = next;
        publish();
        nameListeners.forEach(Runnable::run); // even if this host has no names
        running().start();
        running().ownChanged(); // changes in between went to the old gossip
        if (closed) {
            close();
        }
    }
}
