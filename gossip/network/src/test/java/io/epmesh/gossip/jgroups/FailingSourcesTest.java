package io.epmesh.gossip.jgroups;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Waits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.JoinProblems;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.jgroups.DefaultNetwork.Timing;
import io.epmesh.gossip.transport.Warnings;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class FailingSourcesTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @TempDir Path directory;

    @Test
    void sources_thatHangOrFail_areNamedOnceAndHoldUpNoOther() throws Exception {
        Path volume = directory.resolve("volume");
        Path open = Files.writeString(directory.resolve("password"), "secret");
        Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rw-r--r--"));
        try (Warnings log = Warnings.of(JoinProblems.class);
                ServerSocket mute = new ServerSocket(0, 5, LOOPBACK);
                TestPeer one = TestPeer.start(1)) {
            String url = "jdbc:postgresql://127.0.0.1:%d/".formatted(mute.getLocalPort());
            List<JoinTarget> join =
                    List.of(
                            new JoinTarget.Database(
                                    url + "a?sslmode=disable&socketTimeout=0", Optional.empty()),
                            new JoinTarget.Database(url + "b", Optional.of(open)),
                            new JoinTarget.Directory(volume),
                            new JoinTarget.Peer(
                                    "localhost", one.address().getPort(), OptionalInt.empty()));
            try (TestPeer two =
                    TestPeer.start(
                            new NetworkSettings(
                                    "test",
                                    new PeerId(2, 2),
                                    1,
                                    () -> new NetworkSettings.Place(LOOPBACK, 0, Optional.empty()),
                                    new NetworkSettings.Join(join, Optional.empty()),
                                    Optional.empty()),
                            TestPeer.timing(
                                    Timing.DEFAULTS.loops(), Waits.HANG, Duration.ofSeconds(1)))) {
                two.awaitMembers(2);
                two.awaitProblem("no such directory");
                two.awaitProblem("other users can read it");
                Waits.await().until(() -> count(log, url + "a", "no answer within 1 s") > 0);
                Files.createDirectory(volume);
                Waits.await().until(() -> count(log, "join file:" + volume, ": works again") > 0);
                two.await("two problems", _ -> two.network.report().problems().size() == 2);
                assertThat(count(log, url + "a", "")).isOne();
                assertThat(count(log, url + "b", "other users can read it")).isOne();
                assertThat(count(log, "join file:" + volume, "no such directory")).isOne();
                // On a busy machine, any source may be late.
                assertThat(log.lines())
                        .filteredOn(it -> !it.matches(".*(no answer within|works again).*"))
                        .hasSize(2);
                mute.accept().close();
                Waits.await()
                        .alias("the reason after a hang")
                        .until(() -> count(log, url + "a", "") == 2);
            }
        }
    }

    private static long count(Warnings log, String target, String text) {
        return log.lines().stream().filter(it -> it.contains(target) && it.contains(text)).count();
    }
}
