package io.epmesh.addon.dns.hosts;

import static io.epmesh.base.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.HostAliases;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.core.lookup.FakeView;
import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests when the [HostsKeeper] of h1 recomputes the hosts file, and from which inputs. Background
/// checks never run here, so the system's resolver is not queried; [HostsSelectionTest] covers the
/// effect of its answers.
class HostsKeeperTest {
    private static final HostsFile WITH_H9 = HostsFile.parse("10.0.0.9 h9");

    private final FakeView view = new FakeView();
    private final List<Throwable> bugs = new CopyOnWriteArrayList<>();
    private final List<Runnable> startedChecks = new CopyOnWriteArrayList<>();
    private final List<HostsSelection.Result> written = new CopyOnWriteArrayList<>();
    private final TaskThread thread = new TaskThread("resolver-files", bugs::add);
    private final HostsKeeper keeper =
            new HostsKeeper(
                    List.of(),
                    view,
                    new MappedHosts(new HostAliases(), 1),
                    thread,
                    startedChecks::add,
                    written::add);

    HostsKeeperTest() {
        view.mesh.describe(1, "10.0.0.1", "h1");
    }

    @AfterEach
    void stop() {
        thread.shutdownNow();
        assertThat(bugs).isEmpty();
    }

    @Test
    void tick_inputsUnchanged_doesNotRecomputeFile() throws Exception {
        view.mesh.register(1, MeshState.verified("a@h1", 9001));
        tick();
        view.mesh.register(1, MeshState.verified("b@h1", 9002));
        tick();

        assertThat(written).hasSize(1);
    }

    @Test
    void changed_newPeer_isSelectedAndChecked() throws Exception {
        tick();
        view.mesh.describe(2, "10.0.0.2", "h2");
        view.publish();

        keeper.changed();

        await("a second selection").until(() -> written.size() == 2);
        assertThat(written.getLast().pending()).contains("h2");
        assertThat(onThread(() -> keeper.state().peers())).hasSize(2);
    }

    @Test
    void isPending_hostOfAMappingThatNoSelectionHasSeen_isTrue() throws Exception {
        tick();
        assertThat(isPending("legacy")).isFalse();

        view.mesh.map("db@legacy", "10.0.0.7", 9100);
        view.publish();

        assertThat(isPending("legacy")).isTrue();
    }

    @Test
    void restoredHost_staysUntilThisPeerHasJoined_andWhileItsPeerIsAbsent() throws Exception {
        keeper.restore(HostsSelection.Result.restored(WITH_H9, HostsFile.EMPTY, Set.of()));
        view.isJoined = false;
        assertThat(tick().hosts()).containsKey("h9");

        view.isJoined = true;
        view.absent =
                List.of(
                        new PeerDescription(
                                4369, "1", "10.0.0.9:4370", List.of("h9"), List.of("10.0.0.9")));
        assertThat(tick().hosts()).containsKey("h9");

        view.absent = List.of();
        assertThat(tick().hosts()).doesNotContainKey("h9");
    }

    @Test
    void mappingThatARegistrationHides_isStillFollowed() throws Exception {
        view.mesh.register(1, MeshState.verified("db@legacy", 9001));
        tick();

        view.mesh.map("db@legacy", "10.0.0.7", 9100);
        tick();

        assertThat(keeper.state().nodes())
                .hasEntrySatisfying("legacy", nodes -> assertThat(nodes.mapped()).hasSize(1));
    }

    @Test
    void manyHosts_areCheckedInBatches() throws Exception {
        for (int i = 0; i < 200; i++) {
            view.mesh.map("db@legacy-" + i, "10.0.1." + i, 9100);
        }
        view.publish();

        int firstBatch =
                onThread(() -> {
                    keeper.tick();
                    return startedChecks.size();
                });

        assertThat(firstBatch).isEqualTo(16);
        await("further batches").until(() -> startedChecks.size() == BackgroundChecks.MAX_RUNNING);
    }

    private HostsFile tick() throws Exception {
        view.publish();
        thread.submit(keeper::tick).get();
        return keeper.state().selection().forwardFile();
    }

    private boolean isPending(String host) {
        return keeper.state().isPending(Optional.of(host), view.history().table());
    }

    private <T> T onThread(Callable<T> task) throws Exception {
        return thread.submit(task).get();
    }
}
