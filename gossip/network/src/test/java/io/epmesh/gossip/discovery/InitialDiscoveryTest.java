package io.epmesh.gossip.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InitialDiscoveryTest {
    private static final InetSocketAddress OWN = at("240.0.0.1");
    private static final InetSocketAddress OTHER = at("240.0.0.2");
    private static final JoinTarget SEED = new JoinTarget.Peer("seed", 4370, OptionalInt.empty());
    private static final JoinTarget SECOND = new JoinTarget.Peer("h2", 4370, OptionalInt.empty());
    private static final long DAY = Duration.ofDays(1).toNanos();

    private final Map<JoinTarget, List<InetSocketAddress>> answers = new HashMap<>();
    private final Set<InetSocketAddress> refusing = new HashSet<>();
    private long now;

    @Test
    void noJoin_isOver_evenIfThePortDoesNotOpen() {
        InitialDiscovery search =
                new InitialDiscovery(List.of(), () -> answers, () -> false, _ -> false, () -> now);
        assertThat(search.isOver()).as("it may have been in a mesh").isFalse();
        search.remember(List.of());
        assertThat(search.isOver()).isTrue();
    }

    @Test
    void joinNamesOnlyThisHost_isOverOnceThatIsKnown_andStaysOver() {
        InitialDiscovery search = listening(List.of(), SEED);
        assertThat(search.isOver()).isFalse();
        answers.put(SEED, List.of(OWN, at("127.0.1.1")));
        assertThat(search.isOver()).isTrue();
        answers.put(SEED, List.of(OTHER));
        assertThat(search.isOver()).isTrue();
        assertThat(search.hasStartedFirst()).isFalse();
    }

    @Test
    void newPeer_withAnotherSeedOrMulticast_goesOnWaiting() {
        InitialDiscovery bySeed = listening(List.of(), SEED);
        JoinTarget group = new JoinTarget.Multicast(4370);
        InitialDiscovery byMulticast = listening(List.of(), group);
        answers.putAll(Map.of(SEED, List.of(OWN, OTHER), group, List.of()));
        now += DAY;
        assertThat(bySeed.isOver()).isFalse();
        assertThat(byMulticast.isOver()).isFalse();
    }

    @Test
    void firstHostOfJoin_theOtherHasNoPeer_startsAloneAfterTheTimeOfARestart() {
        InitialDiscovery search = listening(List.of(), SEED, SECOND);
        answers.putAll(Map.of(SEED, List.of(at("127.0.1.1")), SECOND, List.of(OTHER)));
        refusing.add(OTHER);
        now += InitialDiscovery.REJOIN_NANOS - 1;
        assertThat(search.isOver()).isFalse();
        now++;
        assertThat(search.isOver()).isTrue();
        assertThat(search.isOnlySeed()).isTrue();
        assertThat(search.hasStartedFirst()).isTrue();
    }

    @Test
    void firstHostOfJoin_theOtherIsUnresolvedOrSilent_goesOnWaiting() {
        InitialDiscovery search = listening(List.of(), SEED, SECOND);
        now += DAY;
        answers.put(SEED, List.of(OWN));
        assertThat(search.isOver()).isFalse();
        answers.put(SECOND, List.of(OTHER));
        assertThat(search.isOver()).isFalse();
    }

    @Test
    void laterHostOfJoin_theFirstHasNoPeer_goesOnWaiting() {
        InitialDiscovery search = listening(List.of(), SEED, SECOND);
        answers.putAll(Map.of(SEED, List.of(OTHER), SECOND, List.of(OWN)));
        refusing.add(OTHER);
        now += DAY;
        assertThat(search.isOver()).isFalse();
    }

    @Test
    void sharedList_thatStaysEmpty_endsTheSearch_butNotOneThatFails() {
        JoinTarget list = new JoinTarget.Directory(Path.of("/shared"));
        InitialDiscovery search = listening(List.of(), list);
        answers.put(list, List.of());
        assertThat(search.isOver()).isFalse();
        answers.clear();
        now += InitialDiscovery.LISTING_NANOS;
        assertThat(search.isOver()).isFalse();
        answers.put(list, List.of());
        assertThat(search.isOver()).isTrue();
    }

    @Test
    void formerMember_triesItsKnownPeersForSomeSeconds() {
        InitialDiscovery search = listening(List.of(OTHER));
        now += InitialDiscovery.REJOIN_NANOS - 1;
        assertThat(search.isOver()).isFalse();
        now++;
        assertThat(search.isOver()).isTrue();
    }

    private InitialDiscovery listening(List<InetSocketAddress> remembered, JoinTarget... targets) {
        InitialDiscovery search =
                new InitialDiscovery(
                        List.of(targets),
                        () -> answers,
                        () -> false,
                        refusing::contains,
                        () -> now);
        search.remember(remembered);
        search.listens(OWN, OWN);
        return search;
    }

    private static InetSocketAddress at(String literal) {
        return new InetSocketAddress(InetAddress.ofLiteral(literal), 4370);
    }
}
