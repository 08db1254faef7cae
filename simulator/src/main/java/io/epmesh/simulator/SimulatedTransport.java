package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.SECOND;
import static java.util.Objects.requireNonNull;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.discovery.AddressBook;
import io.epmesh.gossip.entries.Publication;
import io.epmesh.gossip.wire.Packet;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Decides which host gets a packet. Each peer has the production [AddressBook]. A connection costs
/// two round trips, serves both ways, and ends when it is idle or a peer restarts.
///
/// A mesh to measure has no address books, whose memory would grow with the square of its size.
/// There a peer knows every address, and looks for strangers at random.
final class SimulatedTransport {
    private static final long IDLE = 30 * SECOND;

    private final SimulatedMesh mesh;
    private final SplittableRandom random;
    private final Map<SimulatedPeer, AddressBook> books = new HashMap<>();
    private final Map<Run, SimulatedPeer> hosts = new HashMap<>();
    private final Map<PeerId, SimulatedPeer> newest = new HashMap<>();
    private final Map<Set<Run>, Connection> connections = new HashMap<>();

    /// The hosts in every peer's `join`.
    private List<SimulatedPeer> seeds;

    private record Run(PeerId peer, long incarnation) {
        static Run of(SimulatedPeer host) {
            return new Run(host.id(), host.incarnation());
        }
    }

    private record Connection(long openAt, long usedAt) {}

    SimulatedTransport(SimulatedMesh mesh, SplittableRandom random) {
        this.mesh = mesh;
        this.random = random;
        this.seeds = mesh.peers;
    }

    void join(List<SimulatedPeer> some) {
        seeds = some;
        books.values().forEach(this::offerSeeds);
    }

    private void offerSeeds(AddressBook book) {
        book.offer("join", seeds.stream().map(SimulatedTransport::address).toList());
    }

    void started(SimulatedPeer peer) {
        hosts.put(Run.of(peer), peer);
        newest.put(peer.id(), peer);
        if (mesh.isWatched) {
            AddressBook book =
                    new AddressBook(peer.id(), () -> peer.gossipClock(mesh.now()), random.split());
            book.listens(address(peer));
            book.remember(peer.disk.met);
            offerSeeds(book);
            books.put(peer, book);
        }
    }

    /// Whether the last run of an id is still going on.
    boolean isRunning(PeerId id) {
        SimulatedPeer host = newest.get(id);
        return host != null && host.isRunning() && host.id().equals(id);
    }

    /// Reads addresses from the owners' entries, as the daemon does.
    void published(SimulatedPeer peer, Publication publication) {
        AddressBook book = books.get(peer);
        if (book == null || publication.changes().owners().isEmpty()) {
            return;
        }
        Set<PeerId> living = new HashSet<>();
        for (OwnerView owner : publication.snapshot().owners().minus(peer.id()).values()) {
            if (owner.phase() != Phase.LEFT
                    && publication.changes().entries().containsKey(owner.id())) {
                learn(book, new Run(owner.id(), owner.stamp().incarnation()));
            }
            if (owner.phase() == Phase.LIVING) {
                living.add(owner.id());
            }
        }
        book.view(living);
        peer.disk.met = book.met();
    }

    void received(SimulatedPeer peer, WireHeader header) {
        learn(
                requireNonNull(books.get(peer)),
                new Run(header.sender(), header.beat().incarnation()));
    }

    private void learn(AddressBook book, Run run) {
        book.learn(run.peer(), run.incarnation(), address(requireNonNull(hosts.get(run))));
    }

    List<SimulatedPeer> receivers(SimulatedPeer from, Packet packet) {
        AddressBook book = books.get(from);
        Stream<SimulatedPeer> receivers =
                switch (packet) {
                    case Packet.ToRun to ->
                            Stream.ofNullable(book)
                                    .flatMap(it -> it.find(to.peer(), to.incarnation()).stream())
                                    .map(it -> host(it.listens()));
                    case Packet.To to ->
                            book == null
                                    ? Stream.ofNullable(newest.get(to.peer()))
                                    : book.find(to.peer()).map(it -> host(it.listens())).stream();
                    case Packet.ToStranger _ ->
                            book == null
                                    ? anyStranger(from)
                                    : book.strangers().stream().map(this::host);
                };
        return receivers.filter(to -> to != from && to.isRunning()).toList();
    }

    private Stream<SimulatedPeer> anyStranger(SimulatedPeer from) {
        SimulatedPeer host = mesh.peers.get(random.nextInt(mesh.peers.size()));
        OwnerView known = from.shown().owners().get(host.id());
        return known != null && known.phase() == Phase.LIVING ? Stream.empty() : Stream.of(host);
    }

    /// How long a message takes because of distance and handshakes; empty without a connection.
    OptionalLong connect(SimulatedPeer from, SimulatedPeer to) {
        if (!mesh.isWatched) {
            return OptionalLong.of(0);
        }
        long now = mesh.now();
        long oneWay = Math.max(from.distance, to.distance);
        Set<Run> ends = Set.copyOf(List.of(Run.of(from), Run.of(to)));
        Connection last = connections.get(ends);
        boolean isOpen = last != null && now - last.usedAt() < IDLE;
        if (!isOpen && to.onlyDials) {
            return OptionalLong.empty();
        }
        long openAt = last != null && isOpen ? last.openAt() : now + 4 * oneWay;
        connections.put(ends, new Connection(openAt, now));
        return OptionalLong.of(Math.max(0, openAt - now) + oneWay);
    }

    /// Puts a host behind a NAT, which ends its connections.
    void hide(SimulatedPeer host) {
        host.onlyDials = true;
        connections.keySet().removeIf(ends -> ends.contains(Run.of(host)));
    }

    /// The port stands for the host.
    private static InetSocketAddress address(SimulatedPeer host) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), host.number);
    }

    private SimulatedPeer host(InetSocketAddress address) {
        return mesh.peer(address.getPort());
    }
}
