package io.epmesh.gossip.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Waits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.DialFailure;
import io.epmesh.gossip.transport.MeshKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A peer with a wrong key must not treat the mesh's refusals as "nobody answers". It would count
/// as joined, and its applications would form a second cluster.
class RefusedKeyTest {
    private static final InetSocketAddress OWN = new InetSocketAddress("192.0.2.1", 4370);
    private static final InetSocketAddress OTHER = new InetSocketAddress("192.0.2.2", 4470);
    private static final PeerId OTHER_ID = new PeerId(2, 2);
    private static final DialFailure REFUSED = new DialFailure(DialFailure.Step.KEY, "another key");

    @TempDir Path directory;
    private long now;
    private MeshKey right;

    @BeforeEach
    void meetAnotherPeer() throws Exception {
        right = key("right");
        PeerSearch earlier = start(right, OTHER);
        earlier.book().learn(OTHER_ID, 1, OTHER);
        earlier.book().view(Set.of(OTHER_ID));
        earlier.review();
    }

    @Test
    void seed_refusesANewKeyAndGoesDown_peerKeepsWaiting() throws Exception {
        PeerSearch search = start(key("wrong"), OTHER);
        search.problems().failed(OTHER, REFUSED);
        search.problems().failed(OTHER, new DialFailure(DialFailure.Step.CONNECT, "refused"));

        assertThat(startsAlone(search)).isFalse();
    }

    @Test
    void formerPeer_refusesANewKey_peerKeepsWaitingAndSaysWhy() throws Exception {
        MeshKey wrong = key("wrong");
        start(wrong, OWN).review();
        PeerSearch search = start(wrong, OWN);
        search.problems().failed(OTHER, REFUSED);

        assertThat(startsAlone(search)).isFalse();
        assertThat(search.report().problems())
                .singleElement()
                .asString()
                .contains("192.0.2.2:4470 (another key)");
    }

    @Test
    void otherKey_atAFormerPeersAddress_doesNotDelayStartup() throws Exception {
        PeerSearch search = start(right, OWN);
        search.problems().failed(OTHER, REFUSED);

        assertThat(startsAlone(search)).isTrue();
        assertThat(search.report().problems()).isEmpty();
    }

    @Test
    void otherKey_onIncomingConnection_isReportedAndDoesNotDelayStartup() throws Exception {
        PeerSearch search = start(right, OTHER);
        search.problems().otherKey(OTHER.getAddress());

        assertThat(startsAlone(search)).isTrue();
        assertThat(search.report().otherKeys()).containsExactly("192.0.2.2");
    }

    @Test
    void seed_refusesAKeyThatHasWorked_peerWaitsOnlyWhileItDoes() throws Exception {
        PeerSearch search = start(right, OTHER);
        search.problems().failed(OTHER, REFUSED);
        assertThat(startsAlone(search)).isFalse();

        search.problems().failed(OTHER, new DialFailure(DialFailure.Step.CONNECT, "refused"));
        assertThat(startsAlone(search)).isTrue();
    }

    @Test
    void seed_whoseKeyHasWorked_isHeldUpByTwoOtherSeedsButNotByOne() throws Exception {
        InetSocketAddress third = new InetSocketAddress("192.0.2.3", 4470);
        PeerSearch search = start(right, OWN, OTHER, third);
        search.problems().failed(OTHER, REFUSED);
        search.problems().failed(third, REFUSED);
        assertThat(startsAlone(search)).isFalse();

        search.problems().failed(third, new DialFailure(DialFailure.Step.CONNECT, "refused"));
        assertThat(startsAlone(search)).isTrue();
    }

    /// The other half of the mesh may have the right key, so its addresses stay for a week.
    @Test
    void otherKey_afterJoining_dropsTheAddressAfterAWeek_unlessAMemberIsThere() throws Exception {
        InetSocketAddress living = new InetSocketAddress("192.0.2.3", 4470);
        InetSocketAddress deadMember = new InetSocketAddress("192.0.2.4", 4470);
        PeerSearch search = start(right, OWN);
        search.book().learn(new PeerId(3, 3), 1, living);
        search.book().learn(new PeerId(4, 4), 1, deadMember);
        search.book().view(Set.of(new PeerId(3, 3)));
        search.problems().failed(OTHER, REFUSED);
        search.problems().failed(deadMember, REFUSED);
        search.review();
        search.book().dueAddresses();
        assertThat(search.book().met()).containsExactly(deadMember, OTHER, living);

        now += Duration.ofDays(7).plusSeconds(1).toNanos();
        search.book().dueAddresses();
        assertThat(search.book().met()).containsExactly(deadMember, living);
    }

    private boolean startsAlone(PeerSearch search) {
        now += InitialDiscovery.REJOIN_NANOS;
        return search.initial().isOver();
    }

    private MeshKey key(String name) throws IOException {
        MeshKey.create(directory.resolve(name));
        return MeshKey.read(directory.resolve(name));
    }

    /// With a literal address in `join`, a search has no thread to close.
    private PeerSearch start(MeshKey key, InetSocketAddress... seeds) throws InterruptedException {
        var join =
                new NetworkSettings.Join(
                        Stream.of(seeds)
                                .<JoinTarget>map(it ->
                                        new JoinTarget.Peer(
                                                it.getHostString(),
                                                it.getPort(),
                                                OptionalInt.empty()))
                                .toList(),
                        Optional.of(directory.resolve("peers")));
        var place = new NetworkSettings.Place(OWN.getAddress(), OWN.getPort(), Optional.empty());
        var settings =
                new NetworkSettings(
                        "test", new PeerId(1, 1), 1, () -> place, join, Optional.empty());
        PeerSearch search = new PeerSearch(settings, Waits.HANG, Waits.HANG, () -> now);
        search.start();
        search.use(key);
        search.listens(OWN, OWN);
        return search;
    }
}
