package io.epmesh.gossip.jgroups;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.ManualIoThread;
import io.epmesh.base.TestPorts;
import io.epmesh.base.Waits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.JoinProblems;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.gossip.transport.Warnings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Networks in which peers cannot simply dial each other, on loopback.
class ReachTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @TempDir Path directory;

    private Optional<Path> key(String name) throws IOException {
        MeshKey.create(directory.resolve(name));
        return Optional.of(directory.resolve(name));
    }

    private static NetworkSettings keyed(
            String mesh, int number, Optional<Path> key, InetSocketAddress... seeds) {
        return TestPeer.settings(mesh, number, LOOPBACK, 0, List.of(seeds), key);
    }

    @Test
    void peers_behindNatWithOneAddress_eachGetTheirMessages() throws Exception {
        try (BlackHole inner = new BlackHole();
                TestPeer hub = TestPeer.start(1);
                TestPeer two =
                        TestPeer.behind(inner.address(), 2, Optional.empty(), hub.address());
                TestPeer three =
                        TestPeer.behind(inner.address(), 3, Optional.empty(), hub.address())) {
            two.awaitReceived("two", () -> hub.send(two.id, "two"));
            three.awaitReceived("three", () -> hub.send(three.id, "three"));
            two.awaitReceived("again", () -> hub.send(two.id, "again"));
            assertThat(three.received()).containsOnly("three");
        }
    }

    @Test
    void predecessor_atThisPeersAddress_isNotDialled() throws Exception {
        try (PortForward own = new PortForward();
                TestPeer hub = TestPeer.start(1);
                TestPeer peer =
                        TestPeer.behind(own.address(), 2, Optional.empty(), hub.address())) {
            own.lead(peer.address());
            // The hub may dial that address too, so only this peer's dials count.
            long dials = peer.awaitMembers(2).network.counters().dials();
            peer.network.search().book().learn(new PeerId(9, 9), 1, own.address());
            for (String round : List.of("a", "b", "c")) {
                peer.send(new PeerId(9, 9), "ghost");
                hub.awaitReceived(round, () -> peer.send(hub.id, round));
            }
            assertThat(peer.network.counters().dials()).isEqualTo(dials);
        }
    }

    /// The load balancer first routes a peer to itself. The peer must not keep that connection
    /// forever, but dial again.
    @Test
    void partitions_behindALoadBalancer_merge() throws Exception {
        try (PortForward balancer = new PortForward();
                TestPeer one = TestPeer.start(1, balancer.address());
                TestPeer two = TestPeer.start(2)) {
            balancer.lead(one.address());
            one.await("connection", _ -> balancer.connections() > 0);
            balancer.lead(two.address());
            one.awaitMembers(2);
            two.awaitMembers(2);
        }
    }

    @Test
    void seed_installedAgain_isMet() throws Exception {
        TestPeer first =
                TestPeer.start(TestPeer.settings("test", 1, LOOPBACK, TestPorts.reserve()));
        InetSocketAddress seed = first.address();
        try (first;
                TestPeer two = TestPeer.start(2, seed).awaitMembers(2)) {
            first.network.close();
            two.awaitMembers(1).forget(first.id);
            try (TestPeer again =
                    TestPeer.start(TestPeer.settings("test", 3, LOOPBACK, seed.getPort()))) {
                again.awaitMembers(2);
            }
        }
    }

    @Tag("integration")
    @Test
    void join_thatFails_namesTheStep() throws Exception {
        Optional<Path> key = key("ours");
        ManualIoThread loop = new ManualIoThread();
        try (Warnings log = Warnings.of(JoinProblems.class);
                BlackHole filtered = new BlackHole();
                TestPeer otherKey =
                        TestPeer.start(keyed("test", 1, key("theirs")), new ManualIoThread());
                TestPeer otherName = TestPeer.start(keyed("other", 2, key), new ManualIoThread());
                TestPeer peer =
                        TestPeer.start(
                                keyed(
                                        "test",
                                        3,
                                        key,
                                        filtered.address(),
                                        otherKey.address(),
                                        otherName.address()),
                                TestPeer.timing(() -> loop, Duration.ZERO, Waits.HANG))) {

            peer.awaitProblem(
                    "TLS fails with 127.0.0.1:%d (it presents another mesh's key)"
                            .formatted(otherKey.address().getPort()));
            peer.awaitProblem("no answer from 127.0.0.1:" + otherName.address().getPort());
            loop.advance(Duration.ofMillis(2_500));
            peer.awaitProblem(
                    "cannot connect to 127.0.0.1:%d (timed out)"
                            .formatted(filtered.address().getPort()));
            log.await(3);
            assertThat(log.lines()).hasSize(3).allMatch(it -> it.startsWith("join 127.0.0.1: "));
        }
    }
}
