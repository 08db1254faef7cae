package io.epmesh.gossip.discovery;

import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.Destination;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Records where peers listen, and where others were met or may be found. [RetrySchedule] decides
/// when to try those addresses. Neither does I/O, so the simulator runs them too. Thread-safe: the
/// book's monitor guards all fields, and the schedule.
public final class AddressBook {
    public static final int MAX_PER_SOURCE = 256;
    static final int MAX_MET = 1_024;

    /// Up to two incarnations of one peer, as exist after its host was cloned. The newest is
    /// current, unless it has been silent while an older incarnation still sends: a clone may have
    /// stopped before the original noticed it.
    ///
    /// @param other the most recently heard incarnation besides the current one
    private record Incarnations(Destination current, long heardAt, Destination other) {
        Incarnations and(Destination destination, long now) {
            if (destination.incarnation() == current.incarnation()) {
                return new Incarnations(destination, now, other);
            }
            return destination.incarnation() > current.incarnation()
                            || now - heardAt > RetrySchedule.MAX_PAUSE
                    ? new Incarnations(destination, now, current)
                    : new Incarnations(current, heardAt, destination);
        }
    }

    private final PeerId self;
    private final LongSupplier nanoTime;
    private final Map<PeerId, Incarnations> peers = new LinkedHashMap<>(); // oldest first

    /// The addresses where peers were met. The peer at the last one was alive most recently.
    private final SequencedSet<InetSocketAddress> met = new LinkedHashSet<>();

    /// For each known peer that has left the mesh, the incarnation that left.
    private final Map<PeerId, Long> departed = new HashMap<>();

    private final RetrySchedule retries;
    private Set<PeerId> living = Set.of();
    private @Nullable InetSocketAddress own;

    /// An empty book.
    ///
    /// @param nanoTime a monotonic clock
    /// @param random varies the pauses, or two peers behind a round-robin load balancer could each
    ///   reach only itself
    public AddressBook(PeerId self, LongSupplier nanoTime, RandomGenerator random) {
        this.self = self;
        this.nanoTime = nanoTime;
        this.retries =
                new RetrySchedule(
                        Collections.unmodifiableSet(met), met::remove, () -> living.size(), random);
    }

    /// Sets this peer's own address, which is never tried.
    ///
    /// @param address that others dial
    public synchronized void listens(InetSocketAddress address) {
        own = address;
    }

    /// Records where a peer listens. A full book drops the oldest peer that is not living.
    ///
    /// @param incarnation the incarnation of the peer that listens there
    /// @param listens the resolved address at which to dial the peer
    public synchronized void learn(PeerId peer, long incarnation, InetSocketAddress listens) {
        if (peer.equals(self)) {
            return;
        }
        Destination destination = new Destination(peer, incarnation, listens);
        long now = nanoTime.getAsLong();
        peers.merge(
                peer,
                new Incarnations(destination, now, destination),
                (known, _) -> known.and(destination, now));
        dropSurplusPeer();
        if (met.contains(listens) || !isLiving(peer)) {
            return;
        }
        if (living.contains(peer)) {
            meet(listens);
        } else if (met.size() < MAX_MET) {
            met.addFirst(listens); // this peer has not seen it alive, see view
        }
    }

    /// Stops looking for a peer that has left the mesh. Its address stays if another peer listens
    /// there, and returns if the peer joins again.
    public synchronized void left(PeerId peer, long incarnation, InetSocketAddress listened) {
        forgetUnlessMember(List.of(listened, depart(peer, incarnation, listened)));
    }

    /// Notes that a dead peer was forgotten. It may run behind a partition and have forgotten this
    /// peer too, so its address is still tried: until [#purged], or until it has another key.
    public synchronized void forgotten(PeerId peer, long incarnation, InetSocketAddress listened) {
        InetSocketAddress address = depart(peer, incarnation, listened);
        if (met.contains(address) && !hasMemberAt(address)) {
            met.addFirst(address);
        }
    }

    /// The peers that have left the mesh, and at whose addresses this peer no longer looks.
    public synchronized List<Destination> gone() {
        return departed.keySet().stream()
                .filter(peer -> !isLiving(peer))
                .flatMap(peer -> find(peer).stream())
                .filter(it -> !met.contains(it.listens()))
                .toList();
    }

    /// Notes that the mesh no longer lists a peer, not even as one that has left.
    public synchronized void purged(PeerId peer) {
        if (departed.containsKey(peer)) {
            find(peer).ifPresent(it -> forgetUnlessMember(List.of(it.listens())));
        }
    }

    /// Returns where the peer was last known to listen.
    private InetSocketAddress depart(PeerId peer, long incarnation, InetSocketAddress listened) {
        Destination last = new Destination(peer, incarnation, listened);
        Incarnations known =
                peers.computeIfAbsent(
                        peer, _ -> new Incarnations(last, nanoTime.getAsLong(), last));
        departed.put(peer, incarnation);
        dropSurplusPeer();
        return known.current().listens();
    }

    /// Stops looking for forgotten peers whose addresses have refused this peer's key, and so
    /// belong to another mesh by now. Other addresses stay, because either side may have a wrong
    /// key. While this peer is not alone, those without a known peer are retried rarely and only
    /// for a week.
    synchronized void refusedKey(Set<InetSocketAddress> addresses) {
        retries.refusedKey(addresses.stream().filter(it -> !hasMemberAt(it)).toList());
        forgetUnlessMember(
                departed.keySet().stream()
                        .flatMap(peer -> find(peer).stream())
                        .map(Destination::listens)
                        .filter(addresses::contains)
                        .toList());
    }

    /// Stops looking at those of the addresses where no known peer listens.
    private void forgetUnlessMember(Collection<InetSocketAddress> addresses) {
        for (InetSocketAddress address : addresses) {
            if (met.contains(address) && !hasMemberAt(address)) {
                met.remove(address);
            }
        }
    }

    private boolean hasMemberAt(InetSocketAddress address) {
        return peers.values().stream()
                .map(Incarnations::current)
                .anyMatch(it -> it.listens().equals(address) && isLiving(it.peer()));
    }

    /// Whether a peer is known, living or dead, and has not left.
    private boolean isLiving(PeerId peer) {
        Long leftAs = departed.get(peer);
        return find(peer).filter(it -> leftAs == null || it.incarnation() > leftAs).isPresent();
    }

    private void dropSurplusPeer() {
        if (peers.size() > Limits.OWNERS) {
            peers.keySet().stream()
                    .filter(it -> !living.contains(it))
                    .findFirst()
                    .ifPresent(oldest -> {
                        peers.remove(oldest);
                        departed.remove(oldest);
                    });
        }
    }

    /// Where a peer's current incarnation listens; empty if unknown.
    public synchronized Optional<Destination> find(PeerId peer) {
        return Optional.ofNullable(peers.get(peer)).map(Incarnations::current);
    }

    /// Returns where a peer's current incarnation listens, and records that a message is being sent
    /// there. The schedule leaves the search for a lost peer to those that were sending to it.
    public synchronized Optional<Destination> findForSending(PeerId peer) {
        Optional<Destination> destination = find(peer);
        destination.ifPresent(it -> retries.sent(it.listens(), nanoTime.getAsLong()));
        return destination;
    }

    /// Where a specific incarnation of a peer listens; empty if unknown.
    ///
    /// @param incarnation the current incarnation, or one from which a message has just arrived
    public synchronized Optional<Destination> find(PeerId peer, long incarnation) {
        return Optional.ofNullable(peers.get(peer)).stream()
                .flatMap(incarnations -> Stream.of(incarnations.current(), incarnations.other()))
                .filter(destination -> destination.incarnation() == incarnation)
                .findFirst();
    }

    /// Sets the peers that count as running.
    ///
    /// @param members without this peer
    public synchronized void view(Set<PeerId> members) {
        Set<PeerId> before = living;
        living = Set.copyOf(members);
        Stream.concat(
                        before.stream().filter(it -> !members.contains(it)),
                        members.stream().filter(it -> !before.contains(it)))
                .sorted() // the simulator needs an order that does not depend on hashing
                .forEach(this::wasAlive);
    }

    /// The other peers that count as running.
    public synchronized Set<PeerId> living() {
        return living;
    }

    /// Replaces the addresses of a source.
    ///
    /// @param addresses the most promising first; only the first 256 unoccupied ones are tried
    public synchronized void offer(String source, List<InetSocketAddress> addresses) {
        retries.offer(source, addresses);
    }

    /// Sets each seed's alternative address: the same host at another port. If a peer listens at
    /// either address, neither is tried.
    synchronized void alternatives(Map<InetSocketAddress, InetSocketAddress> bySeed) {
        retries.alternatives(bySeed);
    }

    /// Adds addresses where this peer met others before it restarted.
    ///
    /// @param addresses from [#met]
    public synchronized void remember(Collection<InetSocketAddress> addresses) {
        addresses.forEach(this::meet);
    }

    /// The addresses where peers were met, to be stored for the next start. They are ordered by
    /// when their peers were last alive, so those of the living peers come last.
    public synchronized SequencedSet<InetSocketAddress> met() {
        SequencedSet<InetSocketAddress> ordered = new LinkedHashSet<>(met);
        met.stream().filter(occupied()::contains).forEach(ordered::addLast);
        return ordered;
    }

    /// The addresses to try now: a few of each source at most, usually none.
    public synchronized List<InetSocketAddress> dueAddresses() {
        return retries.due(occupied(), nanoTime.getAsLong());
    }

    private Set<InetSocketAddress> occupied() {
        Set<InetSocketAddress> occupied = new HashSet<>();
        living.forEach(peer -> find(peer).ifPresent(it -> occupied.add(it.listens())));
        Optional.ofNullable(own).ifPresent(occupied::add);
        return occupied;
    }

    private void wasAlive(PeerId peer) {
        find(peer).filter(_ -> isLiving(peer)).ifPresent(it -> meet(it.listens()));
    }

    private void meet(InetSocketAddress address) {
        met.addLast(address);
        dropSurplusAddress();
    }

    private void dropSurplusAddress() {
        if (met.size() > MAX_MET) {
            Set<InetSocketAddress> occupied = occupied();
            met.remove(
                    met.stream()
                            .filter(it -> !occupied.contains(it))
                            .findFirst()
                            .orElse(met.getFirst()));
        }
    }
}
