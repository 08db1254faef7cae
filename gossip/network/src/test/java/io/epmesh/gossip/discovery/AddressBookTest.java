package io.epmesh.gossip.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.Destination;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.Condition;
import org.junit.jupiter.api.Test;

class AddressBookTest {
    private static final PeerId ONE = new PeerId(0, 1);
    private static final InetSocketAddress A = place(1);
    private static final InetSocketAddress B = place(2);
    private static final Duration TURN = Duration.ofMillis(1_500);

    private long now = -5; // the clock may start anywhere
    private final AddressBook book =
            new AddressBook(new PeerId(9, 9), () -> now, new SplittableRandom(1));

    private static InetSocketAddress place(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static List<InetSocketAddress> places(int from, int count) {
        return IntStream.range(from, from + count).mapToObj(AddressBookTest::place).toList();
    }

    /// Advances the clock by `seconds`, and returns the addresses that an idle peer tries
    /// meanwhile.
    private List<InetSocketAddress> tried(int seconds) {
        List<InetSocketAddress> all = new ArrayList<>();
        for (int turn = 0; turn < Duration.ofSeconds(seconds).dividedBy(TURN); turn++) {
            now += TURN.toNanos();
            all.addAll(book.dueAddresses());
        }
        return all;
    }

    @Test
    void dueAddresses_seedWithAnAlternative_addsItToEveryThirdAttempt() {
        book.offer("hosts", List.of(A));
        book.alternatives(Map.of(A, B));
        assertThat(tried(60)).startsWith(A, A, B, A, A, A, B);
    }

    @Test
    void dueAddresses_memberAtTheAlternative_triesNothingUntilItIsLost() {
        book.offer("hosts", List.of(A));
        book.alternatives(Map.of(A, B));
        book.learn(ONE, 1, B);
        book.view(Set.of(ONE));
        assertThat(tried(60)).isEmpty();

        book.view(Set.of());
        assertThat(tried(60)).startsWith(B, B, A, B, B, B, A);
    }

    @Test
    void met_isOrderedByWhenThePeersWereLastAlive() {
        PeerId two = new PeerId(0, 2);
        book.remember(List.of(B, place(7), A, place(8)));
        book.learn(ONE, 1, A);
        book.learn(two, 1, B);
        book.view(Set.of(ONE, two));
        book.view(Set.of(two));
        book.learn(new PeerId(0, 3), 1, place(9)); // another peer reports a dead peer

        assertThat(book.met()).containsExactly(place(9), place(7), place(8), A, B);
    }

    @Test
    void met_full_keepsTheLiving() {
        book.remember(places(10, AddressBook.MAX_MET));
        book.learn(ONE, 1, A);
        book.view(Set.of(ONE));
        book.remember(places(5_000, AddressBook.MAX_MET));

        assertThat(book.met()).hasSize(AddressBook.MAX_MET).endsWith(A);
    }

    @Test
    void left_isNotTried_untilThePeerJoinsAgain() {
        book.learn(ONE, 1, A);
        book.view(Set.of(ONE));
        book.view(Set.of());
        book.left(ONE, 1, A);
        book.learn(ONE, 1, A); // a late message
        assertThat(tried(60)).isEmpty();
        assertThat(book.met()).isEmpty();

        book.learn(ONE, 2, A);
        assertThat(tried(60)).contains(A);
    }

    @Test
    void forgotten_isStillTried_untilItRefusesTheKey() {
        book.remember(List.of(B));
        book.learn(ONE, 1, A);
        book.forgotten(ONE, 1, A);
        assertThat(tried(60)).contains(A);

        book.refusedKey(Set.of(A, B));
        assertThat(book.met()).containsExactly(B);
    }

    /// Half of a mesh has restarted with a wrong key, and only these addresses lead back to it.
    @Test
    void rememberedAddress_refusesTheKeyOfAPeerWithCompany_isStillTried() {
        book.remember(List.of(A, B));
        book.learn(ONE, 1, A);
        book.view(Set.of(ONE));

        book.refusedKey(Set.of(B));

        assertThat(tried(60)).contains(B);
    }

    /// The alert EpmeshStrangers of the other mesh allows a connection every 10 s.
    @Test
    void rememberedAddress_keepsRefusingTheKey_isTriedRarely_unlikeADeadMember() {
        book.remember(List.of(A, B));
        book.learn(ONE, 1, A);
        book.learn(new PeerId(0, 2), 1, place(3));
        book.view(Set.of(new PeerId(0, 2)));
        book.refusedKey(Set.of(A, B));
        tried(600);

        assertThat(tried(600))
                .areAtLeast(100, new Condition<>(A::equals, "the member's"))
                .filteredOn(B::equals)
                .hasSizeBetween(10, 20);
    }

    @Test
    void left_addressOfAnotherMemberOrASeed_isStillTried() {
        book.offer("join", List.of(B));
        book.learn(ONE, 1, A);
        book.left(new PeerId(0, 2), 1, A);
        book.left(new PeerId(0, 3), 1, B);

        assertThat(tried(60)).contains(A, B);
    }

    @Test
    void learn_olderIncarnation_keepsTheNewer() {
        book.learn(ONE, 2, B);
        book.learn(ONE, 1, A);
        assertThat(book.find(ONE)).contains(new Destination(ONE, 2, B));
        assertThat(book.find(ONE, 1)).contains(new Destination(ONE, 1, A));
    }

    /// After a clone has stopped, answers to its original must not keep going to the clone's host.
    @Test
    void learn_olderIncarnationWhileNewerIsSilent_switchesToTheOlder() {
        book.learn(ONE, 2, B);
        now += Duration.ofSeconds(7).toNanos();

        book.learn(ONE, 1, A);
        assertThat(book.find(ONE)).contains(new Destination(ONE, 1, A));

        book.learn(ONE, 2, B);
        assertThat(book.find(ONE)).contains(new Destination(ONE, 2, B));
    }

    @Test
    void learn_full_dropsTheOldestThatIsNotLiving() {
        book.view(Set.of(ONE));
        for (int i = 1; i <= Limits.OWNERS + 1; i++) {
            book.learn(new PeerId(0, i), 1, place(i));
        }
        assertThat(book.find(ONE)).isPresent();
        assertThat(book.find(new PeerId(0, 2))).isEmpty();
        assertThat(book.find(new PeerId(0, Limits.OWNERS + 1))).isPresent();
        assertThat(book.met()).hasSize(AddressBook.MAX_MET);
    }

    @Test
    void dueAddresses_livingMemberOrThisPeer_areLeftOut() {
        book.offer("join", List.of(A, B));
        book.listens(B);
        book.learn(ONE, 1, A);
        book.view(Set.of(ONE));
        assertThat(tried(60)).isEmpty();
    }

    /// A seed's address must still be tried after the peer there has left.
    @Test
    void dueAddresses_seedWhosePeerIsLongGone_isTriedEveryTenSeconds() {
        book.offer("join", places(1, 8));
        book.offer("dead", places(1_000, 10_000));
        book.remember(places(100, 200));
        book.learn(ONE, 1, A);
        tried(60);
        now += Duration.ofDays(30).toNanos();
        for (int i = 0; i < 100; i++) {
            assertThat(tried(10)).contains(A);
        }
    }

    @Test
    void dueAddresses_lostPeersAfterDays_onlyTheLastAreTried() {
        book.learn(ONE, 1, A);
        book.view(Set.of(ONE));
        book.remember(places(100, 200));
        tried(600);
        book.view(Set.of());
        tried(10);
        now += Duration.ofDays(8).toNanos();
        tried(10);
        assertThat(book.met()).hasSize(RetrySchedule.RETRIED_FOREVER).contains(A);
        assertThat(tried(10)).contains(A);
    }

    @Test
    void dueAddresses_thousandsOfDeadEntries_takeTurnsAtABoundedRate() {
        book.offer("dead", places(1, 10_000));
        assertThat(tried(600))
                .hasSizeLessThanOrEqualTo(2 * 600)
                .hasSameElementsAs(places(1, AddressBook.MAX_PER_SOURCE));
    }

    @Test
    void offer_again_replacesTheOldAndTriesTheNewFirst() {
        book.offer("join", places(100, 50));
        tried(600);
        book.offer("join", places(101, 50));
        assertThat(tried(600)).startsWith(place(150)).doesNotContain(place(100));
    }

    @Test
    void dueAddresses_inALargeMesh_eachPeerTriesALostMemberRarely() {
        book.view(members(800));
        book.learn(ONE, 1, A);
        assertThat(tried(3_600)).hasSizeBetween(6, 15);
    }

    /// If all peers dialled a lost seed at once, it would become a neighbour of them all when it
    /// restarts.
    @Test
    void dueAddresses_seedOfALargeMeshJustLost_isLeftToFewPeersAtFirst() {
        int callers = 0;
        for (int peer = 0; peer < 150; peer++) {
            AddressBook other = new AddressBook(ONE, () -> now, new SplittableRandom(peer));
            other.offer("join", List.of(A));
            other.remember(List.of(A));
            other.view(members(150));
            callers += other.dueAddresses().size();
            now += Duration.ofSeconds(1).toNanos();
            callers += other.dueAddresses().size();
        }
        assertThat(callers).isBetween(1, 40);
    }

    /// This peer may be the only one that a firewall lets through to the seed.
    @Test
    void dueAddresses_seedOfALargeMesh_isStillTriedEveryTenSeconds() {
        book.view(members(800));
        book.offer("join", List.of(A));
        book.learn(ONE, 1, A);
        for (int i = 0; i < 100; i++) {
            assertThat(tried(10)).contains(A);
        }
    }

    @Test
    void dueAddresses_lostNeighbourInALargeMesh_isTriedEveryTenSeconds() {
        meetAmong(800);
        assertThat(book.findForSending(ONE)).contains(new Destination(ONE, 1, A));
        book.view(members(800));
        for (int i = 0; i < 100; i++) {
            assertThat(tried(10)).contains(A);
        }
    }

    @Test
    void dueAddresses_lostMemberThatWasNotANeighbourLately_isTriedLateAndRarely() {
        meetAmong(24);
        assertThat(book.findForSending(ONE)).isPresent();
        tried(60);
        book.view(members(24));
        assertThat(tried(90)).isEmpty();
        assertThat(tried(900)).hasSizeBetween(4, 10);
    }

    /// A peer that is cut off loses the peers one after the other.
    @Test
    void dueAddresses_lostMemberLeftToOthers_isTriedOnceFewPeersRemain() {
        meetAmong(800);
        book.view(members(800));
        assertThat(tried(60)).isEmpty();
        book.view(members(15));
        assertThat(tried(10)).contains(A);
    }

    /// The peers that were neighbours of a lost peer may all have restarted.
    @Test
    void dueAddresses_addressFromAnEarlierIncarnation_isNotLeftToOthers() {
        book.remember(List.of(A));
        book.view(members(24));
        assertThat(tried(10)).contains(A);
    }

    @Test
    void dueAddresses_lostSeedThatWasNotANeighbour_isNotLeftToOthers() {
        book.offer("join", List.of(A));
        meetAmong(800);
        book.view(members(800));
        for (int i = 0; i < 100; i++) {
            assertThat(tried(10)).contains(A);
        }
    }

    /// Makes `ONE`, at `A`, a living peer besides so many others.
    private void meetAmong(int others) {
        Set<PeerId> living = new HashSet<>(members(others));
        living.add(ONE);
        book.learn(ONE, 1, A);
        book.view(living);
        assertThat(tried(3)).isEmpty();
    }

    private static Set<PeerId> members(int count) {
        return IntStream.range(2, 2 + count)
                .mapToObj(i -> new PeerId(0, i))
                .collect(Collectors.toSet());
    }
}
