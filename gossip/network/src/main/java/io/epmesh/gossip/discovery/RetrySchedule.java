package io.epmesh.gossip.discovery;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Decides at which of an [AddressBook]'s addresses to look for more peers, and when.
///
/// An address is *unoccupied* while no living peer listens there. Such addresses are retried
/// periodically. That joins a mesh, heals a partition of any length, and finds a host that was
/// reinstalled. Each source of addresses (a seed list, a DNS name and so on) has its own budget of
/// attempts in each round, which is one call of [#due]. So a source full of dead entries delays no
/// other source.
///
/// In a large mesh, the search for a lost peer is left to the peers that were sending to it. The
/// host of a peer that is only paused accepts every connection, and the peer has to answer all
/// those handshakes when it resumes. Partitions still heal, because every partition separates some
/// peers that were neighbours.
final class RetrySchedule {
    /// How many addresses of the most recently lost peers are retried forever, like seeds. The
    /// addresses of other lost peers are retried rarely and only for a week, since a fleet of
    /// containers leaves thousands behind.
    static final int RETRIED_FOREVER = 6;

    private static final long FORGET_AFTER = TimeUnit.DAYS.toNanos(7);
    private static final long MIN_PAUSE = TimeUnit.MILLISECONDS.toNanos(400);
    static final long MAX_PAUSE = TimeUnit.SECONDS.toNanos(6);
    private static final long RARE_PAUSE = TimeUnit.SECONDS.toNanos(60);

    /// The backoff between attempts is the time that the address has been unoccupied, divided by
    /// this number.
    private static final int PAUSE_SHARE = 8;

    /// A whole mesh tries the address of a lost peer about as often as this many peers would.
    private static final int SEARCHERS = 8;

    /// How long the schedule remembers that a message was sent to an address. Within this time a
    /// peer sends to each of its neighbours, including suspects until they are declared dead.
    private static final long RECENT = TimeUnit.SECONDS.toNanos(30);

    /// In each round a source gets one attempt, plus one for each group of this many retries that
    /// are due.
    private static final int DUE_PER_ATTEMPT = 3;

    private static final int MAX_ATTEMPTS = 3;

    /// A seed may have two possible ports. The less likely port is tried as well on every third
    /// attempt. Alternating between the ports would double the time that a partition needs to heal.
    private static final int ATTEMPTS_PER_ALTERNATIVE = 3;

    /// This peer's relation to the peer that listened at an address that is now unoccupied.
    private enum Role {
        /// This peer was sending to the peer when the peer was lost. Only a few peers have this
        /// role.
        NEIGHBOUR,

        /// This peer saw the peer go down but was not sending to it, so it can leave the search to
        /// the peer's neighbours.
        BYSTANDER,

        /// This peer did not see a peer go down at the address. It cannot leave the search to the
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

    private final Set<InetSocketAddress> met;
    private final Consumer<InetSocketAddress> giveUp;
    private final IntSupplier living;
    private final RandomGenerator random;
    private final Map<String, List<InetSocketAddress>> sources = new LinkedHashMap<>();
    private Map<InetSocketAddress, Search> searches = new HashMap<>();
    private final Map<InetSocketAddress, InetSocketAddress> alternatives = new HashMap<>();
    private final Map<InetSocketAddress, Long> sentAt = new HashMap<>();
    private Set<InetSocketAddress> occupiedLastRound = Set.of();
    private Set<InetSocketAddress> withOtherKey = Set.of();

    /// @param met a view of the addresses where peers were met, the most recently alive last
    /// @param giveUp removes an address from those
    /// @param living the number of other peers that count as running
    RetrySchedule(
            Set<InetSocketAddress> met,
            Consumer<InetSocketAddress> giveUp,
            IntSupplier living,
            RandomGenerator random) {
        this.met = met;
        this.giveUp = giveUp;
        this.living = living;
        this.random = random;
    }

    void offer(String source, List<InetSocketAddress> addresses) {
        sources.put(source, List.copyOf(addresses));
    }

    void alternatives(Map<InetSocketAddress, InetSocketAddress> bySeed) {
        alternatives.clear();
        bySeed.forEach((seed, other) -> {
            alternatives.put(seed, other);
            alternatives.put(other, seed);
        });
    }

    void sent(InetSocketAddress address, long now) {
        sentAt.put(address, now);
    }

    void refusedKey(List<InetSocketAddress> addresses) {
        withOtherKey = Set.copyOf(addresses);
    }

    /// The addresses to try now: a few of each source at most, usually none.
    List<InetSocketAddress> due(Set<InetSocketAddress> occupied, long now) {
        sentAt.values().removeIf(at -> now - at > RECENT);
        Map<InetSocketAddress, Search> before = searches;
        searches = new HashMap<>();
        List<InetSocketAddress> chosen = new ArrayList<>();
        for (List<InetSocketAddress> source : sources.values()) {
            List<Search> candidates =
                    source.stream()
                            .filter(it -> !occupied.contains(it))
                            .filter(it -> !occupied.contains(alternatives.getOrDefault(it, it)))
                            .limit(AddressBook.MAX_PER_SOURCE)
                            .map(this::likelier)
                            .map(it -> searchAt(it, before, now, minPause(it) - MIN_PAUSE))
                            .toList();
            for (InetSocketAddress seed :
                    choose(candidates, MAX_ATTEMPTS, it -> seedPause(it, now), now)) {
                chosen.add(seed);
                dueAlternative(seed).ifPresent(chosen::add);
            }
        }
        chosen.addAll(lostPeers(occupied, before, now));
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

    /// The minimum pause between attempts at a seed. For a seed where a known peer listened, the
    /// pause grows with the mesh: all peers lose the seed at the same moment, and if each retried
    /// quickly, all would connect to it when it restarts. The pause is capped in a mesh of any
    /// size, since this peer may be the only one that can reach the seed.
    private long minPause(InetSocketAddress seed) {
        return met.contains(seed) ? Math.min(share() * MIN_PAUSE, MAX_PAUSE) : MIN_PAUSE;
    }

    /// The factor by which this peer lengthens its pauses, so that the whole mesh makes about as
    /// many attempts as [#SEARCHERS] peers would.
    private int share() {
        return Math.max(1, living.getAsInt() / SEARCHERS);
    }

    /// The factor for a peer in this role. Neighbours do not lengthen their pauses, since a peer
    /// has few neighbours in a mesh of any size.
    private int share(Role role) {
        return role == Role.NEIGHBOUR ? 1 : share();
    }

    private List<InetSocketAddress> lostPeers(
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
                        .filter(it -> living.getAsInt() == 0 || !withOtherKey.contains(it.address))
                        .limit(RETRIED_FOREVER)
                        .toList();
        List<Search> older = candidates.stream().filter(it -> !lasting.contains(it)).toList();
        older.stream()
                .filter(it -> now - it.since > FORGET_AFTER)
                .forEach(it -> giveUp.accept(it.address));
        return Stream.concat(
                        choose(ours(lasting, now), MAX_ATTEMPTS, it -> lastingPause(it, now), now)
                                .stream(),
                        choose(ours(older, now), 1, it -> share * pause(it, RARE_PAUSE, now), now)
                                .stream())
                .toList();
    }

    /// Filters out the addresses whose search this peer leaves to other peers for now. A bystander
    /// still tries each address occasionally, since its path to the peer may recover before the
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
}
