package io.epmesh.gossip.jgroups;

import static io.epmesh.gossip.jgroups.TestPeer.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.base.ManualIoThread;
import io.epmesh.base.TestPorts;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.JoinWarnings;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.transport.Warnings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DefaultNetworkTest {
    @Test
    void start_alone_isMemberOfOne() throws Exception {
        try (TestPeer lone = TestPeer.start(1)) {
            lone.awaitMembers(1);
            assertThat(lone.members()).containsExactly(lone.id);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void join_seedKnown_twoExchange(String literal) throws Exception {
        InetAddress loopback = InetAddress.getByName(literal);
        try (TestPeer one = TestPeer.start(settings("test", 1, loopback, 0));
                TestPeer two = TestPeer.start(settings("test", 2, loopback, 0, one.address()))) {
            one.awaitMembers(2);
            two.awaitMembers(2);
            two.address();
            two.awaitReceived("to two", () -> one.send(two.id, "to two"));
            one.awaitReceived("to one", () -> two.send(one.id, "to one"));
        }
    }

    @Test
    void broadcast_threeMembers_reachesTheOthersOnly() throws Exception {
        try (TestPeer one = TestPeer.start(1);
                TestPeer two = TestPeer.start(2, one.address());
                TestPeer three = TestPeer.start(3, one.address())) {
            one.awaitMembers(3);
            two.awaitMembers(3);
            three.awaitMembers(3);
            three.address();
            // best effort: messages may be lost while the peers have only just met
            one.awaitReceived("hello", () -> three.broadcast("hello"));
            two.awaitReceived("hello", () -> three.broadcast("hello"));
            three.awaitReceived("after", () -> one.send(three.id, "after"));
            assertThat(three.received()).containsOnly("after");
        }
    }

    @Test
    void close_ofOne_isSeenByTheOther() throws Exception {
        var _ = closeOneOfTwo();
    }

    @Tag("timing")
    @Test
    void close_ofOne_takesLessThanTwoSeconds() throws Exception {
        assertThat(closeOneOfTwo()).isLessThan(Duration.ofSeconds(2));
    }

    private static Duration closeOneOfTwo() throws Exception {
        try (TestPeer one = TestPeer.start(1);
                TestPeer two = TestPeer.start(2, one.address())) {
            one.awaitMembers(2);
            two.awaitMembers(2);
            long before = System.nanoTime();
            two.network.close();
            Duration took = Duration.ofNanos(System.nanoTime() - before);
            one.awaitMembers(1);
            return took;
        }
    }

    @Test
    void join_otherMeshName_neverMixes() throws Exception {
        try (TestPeer one = TestPeer.start(1);
                TestPeer two = TestPeer.start(2, one.address());
                TestPeer other =
                        TestPeer.start(
                                settings(
                                        "other",
                                        3,
                                        InetAddress.getLoopbackAddress(),
                                        0,
                                        one.address()))) {
            other.awaitMembers(1);
            one.awaitMembers(2);
            other.broadcast("stray");
            other.send(one.id, "stray");
            one.awaitReceived("ours", () -> two.send(one.id, "ours"));
            assertThat(one.received()).containsOnly("ours");
            assertThat(other.members()).containsExactly(other.id);
        }
    }

    @Test
    void start_portInUse_joinsOnceItIsFree() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        int port = TestPorts.reserve();
        ServerSocket taken = new ServerSocket(port, 1, loopback);
        try (TestPeer peer = TestPeer.start(settings("test", 1, loopback, port))) {
            peer.awaitFailedJoins(1);
            assertThat(peer.localAddress()).isEmpty();
            taken.close();
            peer.awaitMembers(1);
            assertThat(peer.address()).isEqualTo(new InetSocketAddress(loopback, port));
        }
    }

    @Tag("integration")
    @Test
    void kill_ofAProcess_isSuspected() throws Exception {
        try (TestPeer one = TestPeer.start(1).awaitMembers(1);
                ChildPeer child = ChildPeer.start(2, one.address())) {
            one.awaitMembers(2);
            child.kill();
            one.awaitSuspected(new PeerId(2, 2));
            one.awaitMembers(1);
            assertThat(one.events()).startsWith("members 1", "members 2").contains("suspected");
        }
    }

    @Tag("integration")
    @Test
    void restart_afterKill_isReachedAsItsNewIncarnation() throws Exception {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (TestPeer one = TestPeer.start(1);
                ChildPeer child = ChildPeer.start(2, one.address())) {
            one.awaitMembers(2);
            child.kill();
            InetSocketAddress seed = one.address();
            NetworkSettings again =
                    new NetworkSettings(
                            "test",
                            new PeerId(2, 2),
                            2,
                            () -> new NetworkSettings.Place(loopback, 0, Optional.empty()),
                            TestPeer.seeds(List.of(seed)),
                            Optional.empty());
            try (TestPeer two = TestPeer.start(again)) {
                two.awaitReceived("again", () -> one.send(two.id, "again"));
                one.awaitMembers(2);
            }
        }
    }

    /// A host may start before its network has an address, or get another one later.
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
    void bindAddress_changes_peerRejoinsAtTheNewAddress() throws Exception {
        AtomicReference<InetAddress> address =
                new AtomicReference<>(InetAddress.ofLiteral("127.0.0.2"));
        try (TestPeer one = TestPeer.start(1);
                TestPeer two =
                        TestPeer.start(
                                new NetworkSettings(
                                        "test",
                                        new PeerId(2, 2),
                                        1,
                                        () ->
                                                new NetworkSettings.Place(
                                                        address.get(), 0, Optional.empty()),
                                        TestPeer.seeds(List.of(one.address())),
                                        Optional.empty()))) {
            two.awaitReceived("there", () -> one.send(two.id, "there"));
            address.set(InetAddress.ofLiteral("127.0.0.3"));
            two.awaitAddress(address.get());
            two.awaitReceived("here", () -> one.send(two.id, "here"));
            one.awaitMembers(2);
        }
    }

    @Test
    void port_inUse_isLoggedOnceWithTheSettingName() throws Exception {
        try (Warnings warnings = Warnings.of(JoinWarnings.class);
                ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TestPeer peer =
                        TestPeer.start(
                                TestPeer.settings(
                                        "test", 1, taken.getInetAddress(), taken.getLocalPort()))) {
            peer.awaitFailedJoins(2);
            assertThat(warnings.lines())
                    .singleElement()
                    .asString()
                    .startsWith("gossip-port: " + taken.getLocalPort() + " is in use at 127.0.0.1");
        }
    }

    @Test
    void join_oneSeedUnresponsive_joinsThroughAnother() throws Exception {
        try (BlackHole nobody = new BlackHole();
                TestPeer one = TestPeer.start(1);
                TestPeer two = TestPeer.start(2, nobody.address(), one.address())) {
            one.awaitMembers(2);
            two.awaitMembers(2);
        }
    }

    /// The seed's clock is stopped, so the join cannot depend on unauthenticated clients timing
    /// out.
    @Test
    void join_silentClientsAtTheSeed_isNotDelayed() throws Exception {
        var _ =
                joinAmongSilentClients(
                        TestPeer.start(
                                settings("test", 1, InetAddress.getLoopbackAddress(), 0),
                                new ManualIoThread()));
    }

    @Tag("timing")
    @Test
    void join_silentClientsAtTheSeed_takesLessThanASecond() throws Exception {
        var _ = closeOneOfTwo(); // loads the classes
        assertThat(joinAmongSilentClients(TestPeer.start(1))).isLessThan(Duration.ofSeconds(1));
    }

    private static Duration joinAmongSilentClients(TestPeer one) throws Exception {
        List<Socket> clients = new ArrayList<>();
        try (one) {
            one.awaitMembers(1);
            for (int i = 0; i < 50; i++) {
                Socket client = new Socket(one.address().getAddress(), one.address().getPort());
                clients.add(client);
                if (i % 2 == 0) {
                    client.getOutputStream().write('E'); // the first byte of a hello
                }
            }
            long before = System.nanoTime();
            try (TestPeer two = TestPeer.start(2, one.address())) {
                two.awaitMembers(2);
                return Duration.ofNanos(System.nanoTime() - before);
            }
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    @Test
    void send_unknownPeer_isDroppedAndCounted() throws Exception {
        try (TestPeer peer = TestPeer.start(1)) {
            peer.address();
            peer.send(new PeerId(9, 9), "nobody");
            peer.awaitDropped(1);
        }
    }

    @Test
    void send_tooLong_isDroppedAndCounted() throws Exception {
        try (TestPeer peer = TestPeer.start(1)) {
            peer.address();
            peer.network.search().book().learn(new PeerId(9, 9), 1, peer.address());
            peer.network.send(new PeerId(9, 9), new byte[DefaultNetwork.MAX_MESSAGE_BYTES + 1]);
            peer.awaitDropped(1);
        }
    }

    @Test
    void start_twice_throws() {
        try (TestPeer peer = TestPeer.start(1)) {
            assertThatThrownBy(() -> peer.network.start(peer))
                    .isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void settings_wildcardAddress_isRefusedWithASentence() throws Exception {
        InetAddress any = InetAddress.getByName("0.0.0.0");
        assertThatThrownBy(() -> settings("test", 1, any, 0)).hasMessageContaining("0.0.0.0");
    }
}
