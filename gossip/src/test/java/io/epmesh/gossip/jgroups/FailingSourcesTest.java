package io.epmesh.gossip.jgroups;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.discovery.JoinProblems;
import io.epmesh.gossip.discovery.JoinTarget;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.transport.Warnings;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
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
                            new JoinTarget.Peer("localhost", one.address().getPort()));
            try (TestPeer two =
                    TestPeer.start(
                            new NetworkSettings(
                                    "test",
                                    new PeerId(2, 2),
                                    1,
                                    () -> new NetworkSettings.Place(LOOPBACK, 0, Optional.empty()),
                                    new NetworkSettings.Join(join, Optional.empty()),
                                    Optional.empty()))) {
                two.awaitMembers(2);
                two.awaitProblem("no such directory");
                two.awaitProblem("other users can read it");
                two.awaitProblem("no answer within 8 s");
                Files.createDirectory(volume);
                log.await(4);
                assertThat(log.lines())
                        .hasSize(4)
                        .endsWith("join file:" + volume + ": works again");
                assertThat(two.network.problems()).hasSize(2);
                mute.accept().close();
                log.await(5);
                assertThat(log.lines().getLast()).as("the reason after a hang").contains(url + "a");
            }
        }
    }
}
