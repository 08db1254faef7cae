package io.epmesh.core.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.names.MeshState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PendingNamesTest {
    private final MeshState mesh = new MeshState();
    private final List<Runnable> listeners = new ArrayList<>();
    private final List<CompletableFuture<Void>> timed = new ArrayList<>();
    private final List<SavedPeer> absent = new ArrayList<>();
    private final CompletableFuture<Void> localAnswer = new CompletableFuture<>();
    private final PendingNames pending =
            new PendingNames(
                    new FakePublished(mesh, absent, listeners),
                    mesh.own(1),
                    name ->
                            name.equals("local")
                                    ? localAnswer
                                    : CompletableFuture.completedFuture(null),
                    wait -> {
                        timed.add(wait);
                        return wait;
                    });

    /// The peers advertise host names, so that no lookup is sent to them.
    @BeforeEach
    void twoNewNodesOnOtherHosts() {
        for (int peer = 1; peer <= 3; peer++) {
            mesh.describe(peer, "h" + peer, "h" + peer);
        }
        mesh.register(2, MeshState.assumed("app@h2", 9000));
        mesh.register(3, MeshState.assumed("app@h3", 9000));
    }

    @Test
    void await_noProbeCouldChangeTheResult_doesNotWait() {
        for (String name : List.of("app", "app@h1", "app@h2", "other@web")) {
            assertThat(pending.await(name)).as(name).isEmpty();
        }
    }

    @Test
    void await_hostOfAPeerThatHasNotRejoined_doesNotWait() {
        MeshState before = new MeshState();
        before.describe(4, "h4", "h4");
        var description = before.table(4).description(MeshState.id(4)).orElseThrow();
        absent.add(new SavedPeer(MeshState.id(4), 1, Optional.empty(), description));

        assertThat(pending.await("app@h4")).isEmpty();
    }

    @Test
    void await_oneOfTwoNodesHasTheName_endsWithItsAnswer() {
        var web = pending.await("app@web").orElseThrow();
        var db = pending.await("app@db").orElseThrow();

        mesh.register(2, MeshState.verified("app@web", 9000));
        List.copyOf(listeners).forEach(Runnable::run);

        assertThat(web).isCompleted();
        assertThat(db).isNotDone();
    }

    @Test
    void await_nodesNeverAnswer_waitsOnlyOnce() {
        var wait = pending.await("app@web").orElseThrow();

        timed.forEach(it -> it.complete(null));

        assertThat(wait).isCompleted();
        assertThat(pending.await("app@db")).isEmpty();
        assertThat(listeners).isEmpty();
    }

    @Test
    void await_newNodeOfThisHost_endsWithItsAnswer() {
        var wait = pending.await("local@web").orElseThrow();
        assertThat(wait).isNotDone();

        localAnswer.complete(null);

        assertThat(wait).isCompleted();
    }
}
