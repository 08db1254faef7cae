package io.epmesh.simulator;

import static java.util.Objects.requireNonNull;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.discovery.AddressBook;
import io.epmesh.gossip.entries.Publication;
import io.epmesh.gossip.transport.Destination;
import io.epmesh.gossip.wire.Packet;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Decides which host gets a packet. Each peer has the production [AddressBook].
///
/// A mesh built for measurements has no address books, whose memory would grow with the square of
/// its size. There a peer knows every address, and looks for unknown peers at random hosts.
final class SimulatedTransport {
    private final SimulatedMesh mesh;
    private final SplittableRandom random;
    private final Map<SimulatedPeer, AddressBook> books = new HashMap<>();
    private final Map<Run, SimulatedPeer> hosts = new HashMap<>();
    private final Map<PeerId, SimulatedPeer> newest = new HashMap<>();
    private final boolean hasBooks;

    /// The hosts in every peer's `join`.
    private List<SimulatedPeer> seeds;

    private record Run(PeerId peer, long incarnation) {
        static Run of(SimulatedPeer host) {
            return new Run(host.id(), host.incarnation());
        }
    }

    SimulatedTransport(SimulatedMesh mesh, SplittableRandom random, boolean hasBooks) {
        this.hasBooks = hasBooks;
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
        if (hasBooks) {
            AddressBook book =
                    new AddressBook(peer.id(), () -> peer.gossipClock(mesh.now()), random.split());
            book.listens(address(peer));
            book.remember(peer.disk.met);
            offerSeeds(book);
            books.put(peer, book);
        }
    }

    /// Whether the latest incarnation with this id is still running.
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
                learn(book, new Run(owner.id(), owner.stateVersion().incarnation()));
            }
            if (owner.phase() == Phase.LIVING) {
                living.add(owner.id());
            }
        }
        book.view(living);
        peer.disk.met = book.met();
    }

    void received(SimulatedPeer peer, byte[] message) {
        AddressBook book = books.get(peer);
        if (book != null) {
            WireHeader header = WireHeader.of(message);
            learn(book, new Run(header.sender(), header.heartbeat().incarnation()));
        }
    }

    private void learn(AddressBook book, Run run) {
        book.learn(run.peer(), run.incarnation(), address(requireNonNull(hosts.get(run))));
    }

    /// Calls `transmit` for each host that the packet goes to, once it is connected.
    void send(SimulatedPeer from, Packet packet, Consumer<SimulatedPeer> transmit) {
        AddressBook book = books.get(from);
        int bytes = packet.bytes().length();
        switch (packet) {
            case Packet.ToIncarnation to -> {
                Optional<Destination> run =
                        Optional.ofNullable(book)
                                .flatMap(it -> it.find(to.peer(), to.incarnation()));
                send(from, to.peer(), run.map(it -> host(it.listens())), bytes, transmit);
            }
            case Packet.To to -> {
                Optional<SimulatedPeer> host =
                        book == null
                                ? Optional.ofNullable(newest.get(to.peer()))
                                : book.findForSending(to.peer()).map(it -> host(it.listens()));
                send(from, to.peer(), host, bytes, transmit);
            }
            case Packet.ToUnoccupied _ ->
                    (book == null
                                    ? anyUnknownHost(from)
                                    : book.dueAddresses().stream().map(this::host))
                            .filter(to -> to != from)
                            .forEach(to ->
                                    mesh.connections.explore(from, to, () -> transmit.accept(to)));
        }
    }

    private void send(
            SimulatedPeer from,
            PeerId id,
            Optional<SimulatedPeer> host,
            int bytes,
            Consumer<SimulatedPeer> transmit) {
        host.ifPresent(to -> {
            if (to == from) {
                // The packet is addressed to an id that this host had earlier.
                from.running().ifPresent(replica -> replica.unreachable(id));
            } else {
                mesh.connections.send(from, to, id, bytes, () -> transmit.accept(to));
            }
        });
    }

    private Stream<SimulatedPeer> anyUnknownHost(SimulatedPeer from) {
        SimulatedPeer host = mesh.peers.get(random.nextInt(mesh.peers.size()));
        OwnerView known = from.shown().owners().get(host.id());
        return known != null && known.phase() == Phase.LIVING ? Stream.empty() : Stream.of(host);
    }

    /// Puts a host behind a NAT, which ends its connections.
    void hide(SimulatedPeer host) {
        host.onlyDials = true;
        mesh.connections.closeAll(host);
    }

    /// A host's simulated address: loopback, with the host's number as the port.
    private static InetSocketAddress address(SimulatedPeer host) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), host.number);
    }

    private SimulatedPeer host(InetSocketAddress address) {
        return mesh.peer(address.getPort());
    }
}
