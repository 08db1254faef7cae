package io.epmesh.gossip.jgroups;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.jgroups.DefaultNetwork.Timing;
import io.epmesh.gossip.transport.MeshKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the three steps of key rotation from `docs/security.md` on three peers that keep exchanging
/// messages.
class KeyRotationTest {
    private static final int PEERS = 3;

    @TempDir Path directory;
    private String old;
    private String fresh;

    @BeforeEach
    void makeKeys() throws Exception {
        MeshKey.create(directory.resolve("old"));
        MeshKey.create(directory.resolve("new"));
        old = Files.readString(directory.resolve("old"));
        fresh = Files.readString(directory.resolve("new"));
    }

    private NetworkSettings settings(int number, InetSocketAddress... seeds) {
        return TestPeer.settings(
                "test",
                number,
                InetAddress.getLoopbackAddress(),
                0,
                List.of(seeds),
                Optional.of(file(number)));
    }

    private void put(String text) throws Exception {
        for (int number = 1; number <= PEERS; number++) {
            Path fresh =
                    Files.createTempFile(
                            directory,
                            "fresh",
                            "",
                            PosixFilePermissions.asFileAttribute(
                                    PosixFilePermissions.fromString("rw-------")));
            Files.writeString(fresh, text);
            Files.move(fresh, file(number), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private Path file(int number) {
        return directory.resolve("key" + number);
    }

    /// Disconnects are checked only before the last step, which may close old connections before
    /// their replacements are open.
    @Tag("integration")
    @Test
    void rotation_underTraffic_losesNobody() throws Exception {
        put(old);
        try (TestPeer one = TestPeer.start(settings(1));
                TestPeer two = TestPeer.start(settings(2, one.address()));
                TestPeer three = TestPeer.start(settings(3, one.address()))) {
            List<TestPeer> peers = List.of(one, two, three);
            watch(peers);

            step(peers, 1, old + fresh);
            step(peers, 2, fresh + old);
            assertThat(peers).flatMap(TestPeer::missed).isEmpty();
            step(peers, 3, fresh);

            assertThat(peers).flatMap(TestPeer::events).isEmpty();
        }
    }

    @Tag("timing")
    @Test
    void rotation_underTraffic_pausesLessThanASecond() throws Exception {
        put(old);
        try (TestPeer one = TestPeer.start(settings(1), Timing.DEFAULTS);
                TestPeer two = TestPeer.start(settings(2, one.address()), Timing.DEFAULTS);
                TestPeer three = TestPeer.start(settings(3, one.address()), Timing.DEFAULTS)) {
            List<TestPeer> peers = List.of(one, two, three);
            watch(peers);

            step(peers, 1, old + fresh);
            step(peers, 2, fresh + old);
            step(peers, 3, fresh);

            assertThat(peers).flatMap(TestPeer::events).isEmpty();
            for (TestPeer each : peers) {
                assertThat(each.longestGap()).isLessThan(Duration.ofSeconds(1));
            }
        }
    }

    private static void watch(List<TestPeer> peers) throws Exception {
        for (TestPeer each : peers) {
            each.awaitMembers(PEERS);
        }
        peers.forEach(TestPeer::beginToWatch);
    }

    /// Returns when all peers use these keys, and each has reached the others since.
    private void step(List<TestPeer> peers, int number, String keys) throws Exception {
        put(keys);
        for (TestPeer each : peers) {
            each.awaitKeys(1 + number);
        }
        for (TestPeer from : peers) {
            String text = "step %d from %s".formatted(number, from.id);
            for (TestPeer to : peers) {
                if (!to.equals(from)) {
                    to.awaitReceived(text, () -> from.send(to.id, text));
                }
            }
        }
    }

    /// A new key must not close the open connections at once. On a busy host their replacements can
    /// time out, and peers would be lost meanwhile.
    @Tag("integration")
    @Test
    void rotation_whileHandshakesStall_keepsTheOldConnections() throws Exception {
        put(old + fresh);
        try (PortForward toOne = new PortForward();
                PortForward toTwo = new PortForward();
                TestPeer one = TestPeer.behind(toOne.address(), 1, Optional.of(file(1)));
                TestPeer two =
                        TestPeer.behind(
                                toTwo.address(), 2, Optional.of(file(2)), toOne.address())) {
            toOne.lead(one.address());
            toTwo.lead(two.address());
            two.awaitMembers(2);
            toOne.lead(null);
            toTwo.lead(null);
            put(fresh + old);
            one.awaitKeys(2);
            two.awaitKeys(2);
            one.awaitReceived("to one", () -> two.send(one.id, "to one"));
            two.awaitReceived("to two", () -> one.send(two.id, "to two"));
        }
    }
}
