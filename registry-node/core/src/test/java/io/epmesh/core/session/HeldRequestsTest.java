package io.epmesh.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.report.Staleness;
import io.epmesh.api.session.CallTableTest;
import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.api.session.NameCalls;
import io.epmesh.api.session.Request;
import io.epmesh.gossip.WriteOutcome;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class HeldRequestsTest extends SessionFixture {
    private static final Staleness BEHIND = new Staleness(true, List.of("h2"));

    private final CompletableFuture<Optional<Staleness>> caughtUp = new CompletableFuture<>();

    @BeforeEach
    void peerIsCatchingUp() {
        mesh.caughtUp = caughtUp;
    }

    @Test
    void write_waits_andItsAnswerFollowsTheWarning() {
        welcome();
        mesh.result = CompletableFuture.completedFuture(new WriteOutcome.Done(false));
        send(1, Request.of(MappingCalls.REMOVE, "b@h2"));
        assertThat(mesh.writes).isEmpty();

        caughtUp.complete(Optional.of(BEHIND));
        channel.runPendingTasks();

        assertThat(answer(1)).isEqualTo(BEHIND);
        assertThat(answer(1)).isEqualTo(false);
    }

    @Test
    void lookup_afterAThousandHeldWrites_doesNotWait() {
        welcome();
        removals(1_000, "n");

        send(1_001, Request.of(NameCalls.LOOKUP, "nobody@h2"));

        assertThat(answer(1_001)).isEqualTo(Optional.empty());
    }

    @Test
    void heldWrites_beyondTheLimit_stayInTheSocketAndAreAllAnswered() {
        welcome();
        CompletableFuture<WriteOutcome> durable = new CompletableFuture<>();
        mesh.result = durable;
        removals(800, "n".repeat(240));
        assertThat(channel.config().isAutoRead()).isFalse();

        caughtUp.complete(Optional.empty());
        channel.runPendingTasks();
        assertThat(mesh.writes).hasSize(MeshSessionHandler.MAX_IN_FLIGHT);

        durable.complete(new WriteOutcome.Done());
        channel.runPendingTasks();
        assertThat(channel.outboundMessages()).hasSize(800);
        channel.releaseOutbound();
    }

    @Test
    void frames_matchTheGoldenFiles() throws IOException {
        Staleness staleness = new Staleness(true, List.of("h2", "h3"));
        CallTableTest.assertGolden(
                "warning",
                new CallTableTest.Answered(
                        MappingCalls.REMOVE,
                        staleness,
                        number -> MeshCodec.encodeWarning(number, staleness)));
        CallTableTest.assertGolden(
                "removed", CallTableTest.Answered.of(MappingCalls.REMOVE, false));
    }

    private void removals(int count, String prefix) {
        for (int i = 1; i <= count; i++) {
            send(i, Request.of(MappingCalls.REMOVE, prefix + i + "@h2"));
        }
    }
}
