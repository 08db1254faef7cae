package io.epmesh.gossip.discovery;

import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.Destination;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Records where peers listen, and decides at which addresses to look for more peers. It does no
/// I/O, so the simulator runs it too. Thread-safe: its monitor guards all fields.
///
/// An address is *unoccupied* while no living member listens there. Such addresses are retried
/// periodically. That joins a mesh, heals a partition of any length, and finds a host that was
/// reinstalled. Each source of addresses (a seed list, a DNS name and so on) has its own budget of
/// attempts in each round, which is one call of [#dueAddresses]. So a source full of dead entries
/// delays no other source.
///
/// In a large mesh, the search for a lost member is left to the peers that were sending to it. The
/// host of a peer that is only paused accepts every connection, and the peer has to answer all
/// those handshakes when it resumes. Partitions still heal, because every partition separates some
/// peers that were neighbours.
public final class AddressBook {
    public static final int MAX_PER_SOURCE = 256;
    static final int MAX_MET = 1_024;

    /// How many addresses of the most recently lost members are retried forever, like seeds. The
    /// addresses of other lost members are retried rarely and only for a week, since a fleet of
    /// containers leaves thousands behind.
    static final int RETRIED_FOREVER = 6;

    private static final long FORGET_AFTER = TimeUnit.DAYS.toNanos(7);
    private static final long MIN_PAUSE = TimeUnit.MILLISECONDS.toNanos(400);
    private static final long MAX_PAUSE = TimeUnit.SECONDS.toNanos(6);
    private static final long RARE_PAUSE = TimeUnit.SECONDS.toNanos(60);

    /// The backoff between attempts is the time that the address has been unoccupied, divided by
    /// this number.
    private static final int PAUSE_SHARE = 8;

    /// A whole mesh tries the address of a lost member about as often as this many peers would.
    private static final int SEARCHERS = 8;

    /// How long the book remembers that a message was sent to an address. Within this time a peer
    /// sends to each of its neighbours, including suspects until they are declared dead.
    private static final long RECENT = TimeUnit.SECONDS.toNanos(30);

    /// In each round a source gets one attempt, plus one for each group of this many retries that
    /// are due.
    private static final int DUE_PER_ATTEMPT = 3;

    private static final int MAX_ATTEMPTS = 3;

    /// A seed may have two possible ports. The less likely port is tried as well on every third
    /// attempt. Alternating between the ports would double the time that a partition needs to heal.
    private static final int ATTEMPTS_PER_ALTERNATIVE = 3;

    /// This peer's relation to the member that listened at an address that is now unoccupied.
    private enum Role {
        /// This peer was sending to the member when the member was lost. Only a few peers have this
        /// role.
        NEIGHBOUR,

        /// This peer saw the member go down but was not sending to it, so it can leave the search
        /// to the member's neighbours.
        BYSTANDER,

        /// This peer did not see a member go down at the address. It cannot leave the search to the
        /// peers that did, since they may have stopped.
        UNRELATED
    }

    private static final class Search {
        final InetSocketAddress address;
        final Role role;

        /// The minimum pause between attempts in a large mesh, before it is multiplied by [#share].
        /// Zero unless this peer is a bystander.
        final long bystanderPause;

        final long since;
        long due;
        long attempts;

        /// When the address was last tried, or became unoccupied.
        long triedAt;

        Search(InetSocketAddress address, Role role, long bystanderPause, long since, long due) {
            this.address = address;
            this.role = role;
            this.bystanderPause = bystanderPause;
            this.since = since;
            this.due = due;
            this.triedAt = since;
        }
    }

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
            return destination.incarnation() > current.incarnation() || now - heardAt > MAX_PAUSE
                    ? new Incarnations(destination, now, current)
                    : new Incarnations(current, heardAt, destination);
        }
    }

    private final PeerId self;
    private final LongSupplier nanoTime;
    private final RandomGenerator random;
    private final Map<PeerId, Incarnations> peers = new LinkedHashMap<>(); // oldest first
    private final Map<String, List<InetSocketAddress>> sources = new LinkedHashMap<>();

    /// The addresses where peers were met. The peer at the last one was alive most recently.
    private final SequencedSet<InetSocketAddress> met = new LinkedHashSet<>();

    /// For each known peer that has left the mesh, the incarnation that left.
    private final Map<PeerId, Long> departed = new HashMap<>();

    private Map<InetSocketAddress, Search> searches = new HashMap<>();
    private final Map<InetSocketAddress, InetSocketAddress> alternatives = new HashMap<>();
    private final Map<InetSocketAddress, Long> sentAt = new HashMap<>();
    private Set<InetSocketAddress> occupiedLastRound = Set.of();
    private Set<InetSocketAddress> withOtherKey = Set.of();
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
        this.random = random;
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
        if (met.contains(listens) || !isMember(peer)) {
            return;
        }
        if (living.contains(peer)) {
            meet(listens);
        } else if (met.size() < MAX_MET) {
            met.addFirst(listens); // this peer has not seen it alive, see view
        }
    }

    /// Stops looking for a peer that has left the mesh. Its address stays if another member listens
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
                .filter(peer -> !isMember(peer))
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
    /// key. While this peer is not alone, those without a known member are retried rarely and only
    /// for a week.
    synchronized void refusedKey(Set<InetSocketAddress> addresses) {
        withOtherKey = Set.copyOf(addresses.stream().filter(it -> !hasMemberAt(it)).toList());
        forgetUnlessMember(
                departed.keySet().stream()
                        .flatMap(peer -> find(peer).stream())
                        .map(Destination::listens)
                        .filter(addresses::contains)
                        .toList());
    }

    /// Stops looking at those of the addresses where no known member listens.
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
                .anyMatch(it -> it.listens().equals(address) && isMember(it.peer()));
    }

    /// Whether a peer is known, living or dead, and has not left.
    private boolean isMember(PeerId peer) {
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
    /// there. See `Role.NEIGHBOUR`.
    public synchronized Optional<Destination> findForSending(PeerId peer) {
        Optional<Destination> destination = find(peer);
        destination.ifPresent(it -> sentAt.put(it.listens(), nanoTime.getAsLong()));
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

    /// Sets the members that count as running.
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

    /// The other members that count as running.
    public synchronized Set<PeerId> living() {
        return living;
    }

    /// Replaces the addresses of a source.
    ///
    /// @param addresses the most promising first; only the first 256 unoccupied ones are tried
    public synchronized void offer(String source, List<InetSocketAddress> addresses) {
        sources.put(source, List.copyOf(addresses));
    }

    /// Sets each seed's alternative address: the same host at another port. If a member listens at
    /// either address, neither is tried.
    synchronized void alternatives(Map<InetSocketAddress, InetSocketAddress> bySeed) {
        alternatives.clear();
        bySeed.forEach((seed, other) -> {
            alternatives.put(seed, other);
            alternatives.put(other, seed);
        });
    }

    /// Adds addresses where this peer met others before it restarted.
    ///
    /// @param addresses from [#met]
    public synchronized void remember(Collection<InetSocketAddress> addresses) {
        addresses.forEach(this::meet);
    }

    /// The addresses where peers were met, to be stored for the next start. They are ordered by
    /// when their peers were last alive, so those of the living members come last.
    public synchronized SequencedSet<InetSocketAddress> met() {
        SequencedSet<InetSocketAddress> ordered = new LinkedHashSet<>(met);
        met.stream().filter(occupied()::contains).forEach(ordered::addLast);
        return ordered;
    }

    /// The addresses to try now: a few of each source at most, usually none.
    public synchronized List<InetSocketAddress> dueAddresses() {
        long now = nanoTime.getAsLong();
        sentAt.values().removeIf(at -> now - at > RECENT);
        Set<InetSocketAddress> occupied = occupied();
        Map<InetSocketAddress, Search> before = searches;
        searches = new HashMap<>();
        List<InetSocketAddress> chosen = new ArrayList<>();
        for (List<InetSocketAddress> source : sources.values()) {
            List<Search> candidates =
                    source.stream()
                            .filter(it -> !occupied.contains(it))
                            .filter(it -> !occupied.contains(alternatives.getOrDefault(it, it)))
                            .limit(MAX_PER_SOURCE)
                            .map(this::likelier)
                            .map(it -> searchAt(it, before, now, minPause(it) - MIN_PAUSE))
                            .toList();
            for (InetSocketAddress seed :
                    choose(candidates, MAX_ATTEMPTS, it -> seedPause(it, now), now)) {
                chosen.add(seed);
                dueAlternative(seed).ifPresent(chosen::add);
            }
        }
        chosen.addAll(formerMembers(occupied, before, now));
        occupiedLastRound = occupied;
        return chosen;
    }

    private InetSocketAddress likelier(InetSocketAddress seed) {
        InetSocketAddress other = alternatives.getOrDefault(seed, seed);
        return met.contains(other) && !met.contains(seed) ? other : seed;
    }

    /// The seed's alternative address, if it is to be tried with this attempt. It is first tried
    /// with the second attempt, since the first attempt usually succeeds.
    private Optional<InetSocketAddress> dueAlternative(InetSocketAddress seed) {
        return Optional.ofNullable(searches.get(seed))
                .filter(it -> it.attempts % ATTEMPTS_PER_ALTERNATIVE == 2)
                .map(_ -> alternatives.get(seed));
    }

    private long seedPause(Search search, long now) {
        return Math.max(minPause(search.address), pause(search, MAX_PAUSE, now));
    }

    /// The minimum pause between attempts at a seed. For a seed that was a member, the pause grows
    /// with the mesh: all peers lose the seed at the same moment, and if each retried quickly, all
    /// would connect to it when it restarts. The pause is capped in a mesh of any size, since this
    /// peer may be the only one that can reach the seed.
    private long minPause(InetSocketAddress seed) {
        return met.contains(seed) ? Math.min(share() * MIN_PAUSE, MAX_PAUSE) : MIN_PAUSE;
    }

    /// The factor by which this peer lengthens its pauses, so that the whole mesh makes about as
    /// many attempts as [#SEARCHERS] peers would.
    private int share() {
        return Math.max(1, living.size() / SEARCHERS);
    }

    /// The factor for a peer in this role. Neighbours do not lengthen their pauses, since a member
    /// has few neighbours in a mesh of any size.
    private int share(Role role) {
        return role == Role.NEIGHBOUR ? 1 : share();
    }

    private List<InetSocketAddress> formerMembers(
            Set<InetSocketAddress> occupied, Map<InetSocketAddress, Search> before, long now) {
        int share = share();
        List<Search> candidates =
                met.stream()
                        .filter(it -> !occupied.contains(it) && !searches.containsKey(it))
                        .map(it -> searchAt(it, before, now, (share(role(it)) - 1) * MIN_PAUSE))
                        .sorted(Comparator.comparingLong(it -> it.since - now))
                        .toList()
                        .reversed();
        List<Search> lasting =
                candidates.stream()
                        .filter(it -> living.isEmpty() || !withOtherKey.contains(it.address))
                        .limit(RETRIED_FOREVER)
                        .toList();
        List<Search> older = candidates.stream().filter(it -> !lasting.contains(it)).toList();
        older.stream()
                .filter(it -> now - it.since > FORGET_AFTER)
                .forEach(it -> met.remove(it.address));
        return Stream.concat(
                        choose(ours(lasting, now), MAX_ATTEMPTS, it -> lastingPause(it, now), now)
                                .stream(),
                        choose(ours(older, now), 1, it -> share * pause(it, RARE_PAUSE, now), now)
                                .stream())
                .toList();
    }

    /// Filters out the addresses whose search this peer leaves to other peers for now. A bystander
    /// still tries each address occasionally, since its path to the member may recover before the
    /// neighbours' paths do. In a small mesh or partition, all peers search.
    private List<Search> ours(List<Search> candidates, long now) {
        int share = share();
        return candidates.stream()
                .filter(it -> share == 1 || now - it.triedAt >= share * it.bystanderPause)
                .toList();
    }

    private long lastingPause(Search search, long now) {
        return share(search.role) * pause(search, MAX_PAUSE, now);
    }

    /// Chooses the addresses to try now, and schedules their next attempts. Untried addresses come
    /// first, in list order, then the most overdue.
    private List<InetSocketAddress> choose(
            List<Search> candidates, int maxAttempts, ToLongFunction<Search> maxPause, long now) {
        List<Search> due =
                candidates.stream()
                        .filter(it -> now - it.due >= 0)
                        .distinct()
                        .sorted(
                                Comparator.comparingLong(
                                        it -> it.attempts > 0 ? it.due - now : Long.MIN_VALUE))
                        .toList();
        long retries = due.stream().filter(it -> it.attempts > 0).count();
        List<Search> chosen =
                due.stream().limit(Math.min(1 + retries / DUE_PER_ATTEMPT, maxAttempts)).toList();
        for (Search each : chosen) {
            long pause = maxPause.applyAsLong(each);
            each.due = now + random.nextLong(pause / 2, pause);
            each.triedAt = now;
            each.attempts++;
        }
        return chosen.stream().map(it -> it.address).toList();
    }

    /// Continues the search at an address, or begins one whose first attempt is within `delay`.
    private Search searchAt(
            InetSocketAddress address, Map<InetSocketAddress, Search> known, long now, long delay) {
        Search search = known.computeIfAbsent(address, _ -> newSearch(address, now, delay));
        searches.put(address, search);
        return search;
    }

    private Search newSearch(InetSocketAddress address, long now, long delay) {
        Role role = role(address);
        long bystanderPause =
                role == Role.BYSTANDER ? random.nextLong(RARE_PAUSE / 2, RARE_PAUSE) : 0;
        return new Search(address, role, bystanderPause, now, now + random.nextLong(delay + 1));
    }

    private Role role(InetSocketAddress address) {
        if (!occupiedLastRound.contains(address)) {
            return Role.UNRELATED;
        }
        return sentAt.containsKey(address) ? Role.NEIGHBOUR : Role.BYSTANDER;
    }

    private static long pause(Search search, long longest, long now) {
        return Math.clamp((now - search.since) / PAUSE_SHARE, MIN_PAUSE, longest);
    }

    private Set<InetSocketAddress> occupied() {
        Set<InetSocketAddress> occupied = new HashSet<>();
        living.forEach(peer -> find(peer).ifPresent(it -> occupied.add(it.listens())));
        Optional.ofNullable(own).ifPresent(occupied::add);
        return occupied;
    }

    private void wasAlive(PeerId peer) {
        find(peer).filter(_ -> isMember(peer)).ifPresent(it -> meet(it.listens()));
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
