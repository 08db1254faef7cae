package io.epmesh.core.mesh;

import static io.epmesh.base.Polling.await;
import static io.epmesh.core.local.Nodes.node;
import static io.epmesh.core.mesh.IdentityRenewal.DISK_TIMEOUT;
import static io.epmesh.core.mesh.IdentityRenewal.LEAVE_GRACE;
import static io.epmesh.core.mesh.IdentityRenewal.RETRY;
import static io.epmesh.core.mesh.ReplicationTest.isKnown;
import static io.epmesh.core.mesh.ReplicationTest.put;
import static io.epmesh.core.mesh.ReplicationTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.core.local.LocalNodes;
import io.epmesh.core.local.Nodes;
import io.epmesh.gossip.Network;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.names.PeerDescription;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The test's thread runs the renewal's tasks, its timers and its work on the disk, so each test
/// chooses their order.
class IdentityRenewalTest {
    private static final Duration MILLI = Duration.ofMillis(1);

    private final LocalNodes nodes =
            new LocalNodes(new PeerDescription(4369, "1", "", List.of("h1"), List.of("10.0.0.1")));
    private final ManualScheduler owner = new ManualScheduler();
    private final Queue<Runnable> disk = new ArrayDeque<>();
    private final List<Throwable> bugs = new CopyOnWriteArrayList<>();

    /// One network for each identity that the peer has had.
    private final List<FakeNetwork> networks = new ArrayList<>();

    /// Called in the middle of each restart.
    private Runnable onNewNetwork = () -> {};

    @SuppressWarnings("NullAway.Init") // set by start
    private Replication replication;

    @SuppressWarnings("NullAway.Init") // set before each test
    private Path directory;

    @BeforeEach
    void chooseDirectory(@TempDir Path temp) {
        directory = temp.resolve("data");
    }

    @AfterEach
    void close() {
        replication.close();
        assertThat(bugs).isEmpty();
    }

    @Test
    void request_diskAnswersInTime_needsNoTemporaryIdentity() throws Exception {
        Identity first = start();
        request();
        owner.pass(DISK_TIMEOUT.minus(MILLI));
        diskAnswers();
        owner.pass(Duration.ofHours(1));

        assertThat(replication.identity().peer()).isNotEqualTo(first.peer());
        assertThat(networks).hasSize(2);
        assertRunsWithTheDirectory();
    }

    /// The new identity must not open the journal while the old one may still be writing it.
    @Test
    void request_diskHangs_usesATemporaryIdUntilItRecovers() throws Exception {
        Identity first = start();
        put(replication);
        request();
        owner.pass(DISK_TIMEOUT);

        assertThat(replication.identity().peer()).isNotEqualTo(first.peer());
        assertThat(networks.getLast().calls).contains("start");
        assertThat(replication.identity().persistent()).isFalse();
        assertThat(isKnown(replication, "a@h1")).isTrue();
        assertThat(write(replication)).isInstanceOf(WriteOutcome.Refused.class);

        owner.pass(RETRY); // a retry would compete with the reopening for the directory
        assertThat(replication.unwritten()).hasSize(1);
        diskAnswers();
        owner.pass(LEAVE_GRACE.minus(MILLI));
        assertThat(networks.getLast().isClosed()).isFalse();
        owner.pass(MILLI);
        assertThat(isKnown(replication, "d@elsewhere")).isTrue();
        assertRunsWithTheDirectory();
    }

    @Test
    void request_repeated_renewsOnce() throws Exception {
        start();
        replication.identityTaken(false);
        request();
        disk.remove().run();
        replication.identityTaken(false); // runs after the restart
        owner.pass(Duration.ZERO);

        assertThat(disk).isEmpty();
        assertThat(networks).hasSize(2);
        assertRunsWithTheDirectory();
    }

    @Test
    void request_forTheNewIdentity_renewsAgain() throws Exception {
        start();
        request();
        diskAnswers();
        request();
        diskAnswers();

        assertThat(networks).hasSize(3);
        assertRunsWithTheDirectory();
    }

    @Test
    void request_forATemporaryIdentityThatIsBeingReplaced_isIgnored() throws Exception {
        start();
        request();
        owner.pass(DISK_TIMEOUT);
        request();
        diskAnswers();
        request();
        owner.pass(LEAVE_GRACE);

        assertThat(disk).isEmpty();
        assertThat(networks).hasSize(3);
        assertRunsWithTheDirectory();
    }

    @Test
    void request_newIdentityCannotBeWritten_stopsThePeer() throws Exception {
        start();
        request();
        Files.move(directory, directory.resolveSibling("moved"));
        breakDirectory();
        diskAnswers();
        owner.pass(DISK_TIMEOUT);

        assertThat(bugs).singleElement().isInstanceOf(IOException.class);
        assertThat(networks).hasSize(1);
        bugs.clear();
    }

    @Test
    void retry_directoryBecomesUsable_writesMappingsWithoutARestart() throws Exception {
        breakDirectory();
        Identity temporary = start();
        List<Boolean> known = new CopyOnWriteArrayList<>();
        replication.onPublished((_, _) -> known.add(isKnown(replication, "a@h1")));
        owner.pass(RETRY);
        assertThat(replication.identity()).isEqualTo(temporary);

        Files.delete(directory);
        owner.pass(RETRY);
        await("the temporary identity has left")
                .until(() -> !replication.running().snapshot().equals(shown()));
        owner.pass(LEAVE_GRACE);

        assertRunsWithTheDirectory();
        assertThat(known).containsOnly(true);
    }

    @Test
    void retry_directoryStillFailsAfterAHang_continues() throws Exception {
        breakDirectory();
        start();
        request();
        owner.pass(DISK_TIMEOUT);
        owner.pass(RETRY);
        diskAnswers();
        owner.pass(LEAVE_GRACE);
        assertThat(replication.identity().persistent()).isFalse();

        Files.delete(directory);
        owner.pass(RETRY);
        owner.pass(LEAVE_GRACE);
        assertRunsWithTheDirectory();
    }

    @Test
    void retry_anotherPeerHasTheDirectory_keepsTheTemporaryIdentity() throws Exception {
        breakDirectory();
        Identity temporary = start();
        Files.delete(directory);
        try (FileChannel _ = DataDirectory.lock(Files.createDirectory(directory))) {
            owner.pass(RETRY);
        }
        owner.pass(RETRY);
        owner.pass(LEAVE_GRACE);

        assertThat(replication.identity()).isEqualTo(temporary);
    }

    @Test
    void close_beforeARequestRuns_startsNothing() throws Exception {
        start();
        replication.identityTaken(false);
        replication.close();
        owner.pass(Duration.ZERO);

        assertThat(disk).isEmpty();
        assertAllIsClosed();
    }

    @Test
    void close_whileReopening_leavesNothingOpen() throws Exception {
        start();
        request();
        replication.close();
        owner.pass(Duration.ZERO);
        diskAnswers();

        assertAllIsClosed();
    }

    @Test
    void close_whileRestarting_leavesNothingOpen() throws Exception {
        start();
        request();
        onNewNetwork = replication::close;
        diskAnswers();

        assertAllIsClosed();
    }

    @Test
    void close_whileTheDiskHangs_leavesNothingOpen() throws Exception {
        start();
        request();
        owner.pass(DISK_TIMEOUT);
        replication.close();
        owner.pass(Duration.ZERO);
        assertThat(networks).allMatch(FakeNetwork::isClosed);

        diskAnswers();
        owner.pass(LEAVE_GRACE);
        assertAllIsClosed();
    }

    @Test
    void close_whileLeaving_leavesNothingOpen() throws Exception {
        breakDirectory();
        start();
        Files.delete(directory);
        owner.pass(RETRY);
        replication.close();
        owner.pass(LEAVE_GRACE);

        assertAllIsClosed();
    }

    @Test
    void close_beforeARetry_doesNotOpenTheDirectory() throws Exception {
        breakDirectory();
        start();
        Files.delete(directory);
        replication.close();
        owner.pass(RETRY);

        assertThat(directory).doesNotExist();
    }

    private Identity start() throws Exception {
        nodes.put(Nodes.held(node(1, "a", 9001)));
        var threads = new IdentityRenewal.Threads(owner, disk::add, DISK_TIMEOUT);
        replication =
                new Replication(directory, "epmesh", nodes, _ -> newNetwork(), bugs::add, threads);
        replication.start();
        return replication.identity();
    }

    private Network newNetwork() {
        onNewNetwork.run();
        networks.add(new FakeNetwork());
        return networks.getLast();
    }

    private Snapshot shown() {
        return replication.table().snapshot();
    }

    private void breakDirectory() throws IOException {
        Files.writeString(directory, "in the way");
    }

    private void request() {
        replication.identityTaken(false);
        owner.pass(Duration.ZERO);
    }

    private void diskAnswers() {
        disk.remove().run();
        owner.pass(Duration.ZERO);
    }

    private void assertRunsWithTheDirectory() throws IOException {
        assertThat(replication.identity().persistent()).isTrue();
        assertThat(Identity.storedPeer(directory)).hasValue(replication.identity().peer());
        assertThat(shown().self()).isEqualTo(replication.identity().peer());
        assertThat(networks.getLast().calls).contains("start").doesNotContain("close");
        assertThat(networks.subList(0, networks.size() - 1)).allMatch(FakeNetwork::isClosed);
        assertThat(write(replication)).isEqualTo(new WriteOutcome.Done());
    }

    private void assertAllIsClosed() throws Exception {
        assertThat(networks).allMatch(FakeNetwork::isClosed);
        assertThat(owner.isShutdown()).isTrue();
        DataDirectory.lock(directory).close();
    }

    /// Runs tasks only in [#pass]. Like the real thread, it drops new tasks after a shutdown.
    private final class ManualScheduler extends ScheduledThreadPoolExecutor {
        private final EmbeddedChannel clock = new EmbeddedChannel();

        ManualScheduler() {
            super(0);
            clock.freezeTime();
        }

        void pass(Duration time) {
            clock.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
            clock.runPendingTasks();
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            Runnable accepted = isShutdown() ? () -> {} : () -> run(task);
            return clock.eventLoop().schedule(accepted, delay, unit);
        }

        private void run(Runnable task) {
            try {
                task.run();
            } catch (RuntimeException bug) { // Netty would leave it in the task's future
                bugs.add(bug);
            }
        }
    }
}
