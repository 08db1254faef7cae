package io.epmesh.gossip.jgroups;

import static io.epmesh.gossip.jgroups.TestPeer.settings;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.ManualIoThread;
import io.epmesh.base.TestPorts;
import io.epmesh.base.Waits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.Beacon;
import io.epmesh.gossip.discovery.Beacons;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.transport.Hello;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How peers find each other, in real networks on loopback.
class SeedsTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @TempDir Path directory;
    private final List<Socket> held = new ArrayList<>();

    private static final int MAX_PLACES = Beacons.MAX_HEARD;

    @AfterEach
    void freePorts() throws IOException {
        for (Socket each : held) {
            each.close();
        }
    }

    /// A port that refuses connections, and that no other program can take during the test.
    private int refusingPort() throws IOException {
        held.add(new Socket());
        held.getLast().bind(loopback(0));
        return held.getLast().getLocalPort();
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(LOOPBACK, port);
    }

    private static NetworkSettings found(
            int number, InetAddress bind, int port, OptionalInt beacons, Optional<Path> file) {
        return new NetworkSettings(
                "test",
                new PeerId(number, number),
                1,
                () -> new NetworkSettings.Place(bind, port, Optional.empty()),
                new NetworkSettings.Join(
                        beacons.stream().<JoinTarget>mapToObj(JoinTarget.Multicast::new).toList(),
                        file),
                Optional.empty());
    }

    @Test
    void start_atOnceWithEachOtherAsSeeds_findEachOther() throws Exception {
        for (int run = 0; run < 5; run++) {
            int first = TestPorts.reserve();
            int second = TestPorts.reserve();
            try (TestPeer one =
                            TestPeer.start(settings("test", 1, LOOPBACK, first, loopback(second)));
                    TestPeer two =
                            TestPeer.start(
                                    settings("test", 2, LOOPBACK, second, loopback(first)))) {
                one.awaitMembers(2);
                two.awaitMembers(2);
            }
        }
    }

    /// IPv6 has no multicast on loopback, so it is tested between hosts.
    @Test
    void beacons_noSeeds_findEachOther() throws Exception {
        InetAddress bind = LOOPBACK;
        OptionalInt port = OptionalInt.of(TestPorts.reserve());
        try (TestPeer one = TestPeer.start(found(1, bind, 0, port, Optional.empty()));
                TestPeer _ = one.awaitMembers(1);
                TestPeer two = TestPeer.start(found(2, bind, 0, port, Optional.empty()))) {
            two.awaitMembers(2);
            one.awaitMembers(2);
        }
    }

    @Test
    void beacons_forged_areBoundedAndDoNotPreventJoining() throws Exception {
        OptionalInt port = OptionalInt.of(TestPorts.reserve());
        SplittableRandom random = new SplittableRandom(1);
        try (TestPeer one = TestPeer.start(found(1, LOOPBACK, 0, port, Optional.empty()));
                DatagramSocket client = new DatagramSocket(new InetSocketAddress(LOOPBACK, 0))) {
            one.awaitMembers(1);
            InetSocketAddress target =
                    new InetSocketAddress(LOOPBACK, port.getAsInt()); // as if sent to the group
            List<Integer> ports = new ArrayList<>();
            for (int i = 0; i < 4 * MAX_PLACES; i++) {
                ports.add(refusingPort());
            }
            for (int i = 0; i < 2_000; i++) {
                Beacon lie =
                        new Beacon(
                                true,
                                ports.get(random.nextInt(ports.size())),
                                Hello.mesh("test"),
                                new PeerId(random.nextLong(), i));
                byte[] bytes = lie.encode(LOOPBACK, Optional.empty());
                client.send(new DatagramPacket(bytes, bytes.length, target));
            }
            try (TestPeer two = TestPeer.start(found(2, LOOPBACK, 0, port, Optional.empty()))) {
                two.awaitMembers(2);
                assertThat(one.network.search().foundHosts().size())
                        .isLessThanOrEqualTo(MAX_PLACES);
            }
        }
    }

    @Test
    void remembered_seedsGone_findEachOtherAgain() throws Exception {
        Path file = directory.resolve("peers");
        int port = TestPorts.reserve();
        try (TestPeer one = TestPeer.start(settings("test", 1, LOOPBACK, port))) {
            NetworkSettings joining =
                    new NetworkSettings(
                            "test",
                            new PeerId(2, 2),
                            1,
                            () -> new NetworkSettings.Place(LOOPBACK, 0, Optional.empty()),
                            new NetworkSettings.Join(
                                    TestPeer.seeds(List.of(loopback(port))).targets(),
                                    Optional.of(file)),
                            Optional.empty());
            try (TestPeer two = TestPeer.start(joining)) {
                two.awaitMembers(2);
                one.awaitMembers(2);
            }
        }
        try (TestPeer one = TestPeer.start(settings("test", 1, LOOPBACK, port)).awaitMembers(1);
                TestPeer two =
                        TestPeer.start(
                                found(2, LOOPBACK, 0, OptionalInt.empty(), Optional.of(file)))) {
            two.awaitMembers(2);
            one.awaitMembers(2);
        }
    }

    @Test
    void deadAndBlackholedSeeds_hundreds_delayNobody() throws Exception {
        List<BlackHole> holes = new ArrayList<>();
        try (TestPeer one = TestPeer.start(1).awaitMembers(1)) {
            List<InetSocketAddress> seeds = new ArrayList<>();
            for (int i = 1; i <= 100; i++) {
                holes.add(new BlackHole());
                seeds.add(holes.getLast().address());
                seeds.add(loopback(refusingPort()));
            }
            seeds.add(one.address());
            ManualIoThread loop = new ManualIoThread();
            try (TestPeer two =
                    TestPeer.start(
                            settings("test", 2, LOOPBACK, 0, seeds, Optional.empty()), loop)) {
                Waits.await()
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> {
                            loop.advance(Duration.ofMillis(100)); // refills the dial budget
                            two.talk(); // tries the next seed
                            return two.members().size() == 2;
                        });
            }
        } finally {
            for (BlackHole each : holes) {
                each.close();
            }
        }
    }

    @Test
    void advertised_otherThanBound_isWhatOthersDial() throws Exception {
        int bound = TestPorts.reserve();
        try (PortForward forward = PortForward.to(loopback(bound));
                TestPeer hidden =
                        TestPeer.start(
                                new NetworkSettings(
                                        "test",
                                        new PeerId(1, 1),
                                        1,
                                        () ->
                                                new NetworkSettings.Place(
                                                        LOOPBACK,
                                                        bound,
                                                        Optional.of(forward.address())),
                                        TestPeer.seeds(List.of()),
                                        Optional.empty()));
                TestPeer two = TestPeer.start(2, forward.address()).awaitMembers(2)) {
            hidden.awaitMembers(2);
            hidden.awaitReceived("through", () -> two.send(hidden.id, "through"));
            two.awaitReceived("back", () -> hidden.send(two.id, "back"));
            assertThat(forward.connections()).isPositive();
            // A third peer that knows only the second dials the address that the second was told.
            try (BlackHole nat = new BlackHole();
                    TestPeer three =
                            TestPeer.behind(nat.address(), 3, Optional.empty(), two.address())
                                    .awaitMembers(3)) {
                hidden.awaitReceived("three", () -> three.send(hidden.id, "three"));
                assertThat(forward.connections()).isGreaterThanOrEqualTo(2);
            }
        }
    }

    @Test
    void seed_behindAnUnadvertisedPortMapping_isJoined() throws Exception {
        int bound = TestPorts.reserve();
        try (PortForward mapped = PortForward.to(loopback(bound));
                TestPeer one =
                        TestPeer.start(settings("test", 1, LOOPBACK, bound, mapped.address()));
                TestPeer two = TestPeer.start(2, mapped.address()).awaitMembers(2)) {
            one.awaitMembers(2);
            // A third peer can also join through the mapped address after the mesh has formed.
            try (TestPeer three = TestPeer.start(3, mapped.address()).awaitMembers(3)) {
                two.awaitReceived("direct", () -> three.send(two.id, "direct"));
            }
        }
    }
}
