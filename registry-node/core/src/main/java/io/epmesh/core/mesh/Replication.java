package io.epmesh.core.mesh;

import io.epmesh.api.disk.DataModes;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.system.ProcessFacts;
import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.lookup.MeshView;
import io.epmesh.gossip.BroughtWrites;
import io.epmesh.gossip.Changes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.runtime.Gossip;
import io.epmesh.gossip.status.Vitals;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PeerHosts;
import io.epmesh.names.table.NameEvents;
import io.epmesh.names.table.NameTable;
import io.epmesh.names.table.PeerIncarnations;
import io.epmesh.names.watch.NameHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/// This peer's part in the mesh: its gossip, and the table published from it. The gossip thread
/// writes the table; any thread may read it.
public final class Replication
        implements Gossip.Listener, MeshView, ReplicatedMesh.Published, AutoCloseable {
    private final Path directory;
    private final IdentityRenewal renewal;
    private final LocalNodes nodes;
    private final Function<Identity, Network> networks;
    private final Consumer<Throwable> onBug;
    private final SecureRandom random = new SecureRandom();
    private final EventLog events = new EventLog(random.nextInt());
    private final PeerIncarnations runs = new PeerIncarnations();
    private final List<Runnable> nameListeners = new CopyOnWriteArrayList<>();
    private final List<BiConsumer<Snapshot, Changes>> snapshotListeners =
            new CopyOnWriteArrayList<>();
    private final SavedPeersFile savedPeersFile;
    private final DataModes modes;
    private volatile NameHistory history;
    private volatile SavedPeers savedPeers = SavedPeers.NONE;

    /// Null until something is published.
    private volatile @Nullable Gossip gossip;

    /// @param networks creates the network of an identity
    /// @param onBug called when a broken invariant has stopped gossip: the peer must stop too
    public Replication(
            Path directory,
            String mesh,
            LocalNodes nodes,
            Function<Identity, Network> networks,
            Consumer<Throwable> onBug,
            IdentityRenewal.Threads threads)
            throws DataDirectory.InUseException, IOException {
        this.directory = directory;
        this.nodes = nodes;
        this.networks = networks;
        this.onBug = onBug;
        this.renewal = new IdentityRenewal(this, directory, mesh, threads);
        this.history = begin(identity(), random);
        this.savedPeersFile =
                new SavedPeersFile(directory, () -> savedPeers.all(), nodes::hosts, onBug);
        this.modes = new DataModes(directory, onBug);
        if (identity().persistent()) {
            savedPeers = SavedPeers.of(savedPeersFile.read(), Instant.now());
        }
    }

    /// Publishes the journal and this peer's entries to this host, so that lookups find them. Call
    /// it when this peer's entries are complete.
    public void publish() throws IOException {
        Identity self = identity();
        Network network = networks.apply(self);
        gossip = Gossip.of(self, renewal.data().journal(), network, new Self(), random, this);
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
        renewal.retryIfFailed();
    }

    /// Joins the mesh again, after the [IdentityRenewal] has closed the previous gossip.
    void restart() throws IOException {
        publish();
        nameListeners.forEach(Runnable::run); // even if this host has no names
        running().start();
        running().ownChanged(); // changes in between went to the old gossip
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
        return absentSavedPeers().stream().map(SavedPeer::description).toList();
    }

    /// The peers that knew this host before it restarted; none if it had left the mesh, or has a
    /// new name. Call this before [#publish].
    public Set<PeerId> previouslyKnownPeers() {
        return savedPeersFile.saysLeft() || savedPeersFile.saysRenamed()
                ? Set.of()
                : savedPeers.absent().keySet();
    }

    /// Records on disk that this peer has left the mesh. At its next start it then knows that the
    /// other peers have dropped its host name.
    public void left() {
        if (identity().persistent()) {
            savedPeersFile.left();
        }
    }

    @Override
    public List<SavedPeer> absentSavedPeers() {
        return savedPeers.absentAt(Instant.now());
    }

    @Override
    public NameHistory history() {
        return history;
    }

    /// The events that this peer has seen, under all of its identities.
    public EventLog events() {
        return events;
    }

    @Override
    public Runnable onChange(Runnable changed) {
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

    /// {@return how many writer ids the mesh has used}
    public int writerIds() {
        Gossip now = gossip;
        return now == null ? 0 : now.writerIds();
    }

    /// {@return the current write failures of the mappings journal and of the file `members`}
    public List<UnwrittenFile> unwritten() {
        return Stream.concat(unwrittenJournal().stream(), savedPeersFile.unwritten().stream())
                .toList();
    }

    private Optional<UnwrittenFile> unwrittenJournal() {
        return renewal.data()
                .failure()
                .or(() -> Optional.ofNullable(gossip).flatMap(Gossip::journalFailure))
                .map(it ->
                        UnwrittenFile.Kind.MAPPINGS.failed(
                                directory.resolve(MeshFiles.JOURNAL), it));
    }

    public Identity identity() {
        return renewal.data().identity();
    }

    @Override
    public void published(Snapshot snapshot, Changes changes) {
        if (renewal.isLeaving()) {
            return; // this host keeps its last table meanwhile
        }
        NameHistory before = history;
        if (!snapshot.self().equals(before.table().snapshot().self())) { // a new identity
            before = begin(identity(), random);
            savedPeers = SavedPeers.of(savedPeers.all(), Instant.now());
        }
        history = before.next(before.table().next(snapshot, changes, absentHosts(snapshot)));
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

    /// The hosts that this peer remembers, and that gossip has not reported since its start.
    private Set<PeerHosts.Host> absentHosts(Snapshot snapshot) {
        return absentSavedPeers().stream()
                .filter(it -> !snapshot.owners().containsKey(it.id()))
                .map(it -> PeerHosts.Host.of(it.id(), it.description(), false))
                .collect(Collectors.toSet());
    }

    @SuppressWarnings("ReferenceEquality") // equals would walk all members at each change of a name
    private void remember(Changes changes) {
        SavedPeers next = savedPeers.next(history.table(), changes, Instant.now());
        if (next != savedPeers) {
            savedPeers = next;
            if (identity().persistent()) {
                savedPeersFile.changed();
            }
        }
    }

    @Override
    public void identityTaken(boolean wasForgotten) {
        renewal.request(wasForgotten);
    }

    @Override
    public void keyReplaced(BroughtWrites brought) {
        BroughtFile.write(directory, brought);
        System.getLogger(Replication.class.getName())
                .log(
                        System.Logger.Level.INFO,
                        "this peer has a new key; mappings that it brings into the mesh of that"
                                + " key: {0}",
                        table().mappings().size());
    }

    @Override
    public void failed(Throwable bug) {
        onBug.accept(bug);
    }

    @Override
    public void close() {
        renewal.stop();
        Gossip last = gossip;
        if (last != null) {
            last.close();
        }
        savedPeersFile.close();
        modes.close();
        renewal.data().close();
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
        public BroughtWrites brought() {
            return identity().persistent() ? BroughtFile.read(directory) : BroughtWrites.NONE;
        }

        @Override
        public Vitals vitals() {
            return new Vitals(
                    ProcessFacts.uptimeMillis(),
                    ProcessFacts.residentBytes().orElse(0),
                    System.currentTimeMillis());
        }
    }
}
