package io.epmesh.addon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.MeshState;
import io.epmesh.names.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class FreshNodesTest {
    private static final RuleResult DONE =
            new RuleResult(new WriteOutcome.Done(), List.of(), RuleResult.Report.NONE);
    private static final RuleResult REFUSED = RuleResult.refused("unknown");

    private final MeshState mesh = new MeshState();
    private final CompletableFuture<Void> timeout = new CompletableFuture<>();
    private final FreshNodes nodes =
            new FreshNodes(() -> mesh.table(1), () -> 0, _ -> timeout, Runnable::run);

    /// The short names of the fresh nodes in each attempt.
    private final List<List<String>> attempts = new ArrayList<>();

    @BeforeEach
    void register() {
        mesh.describe(1, "10.0.0.1", "h1");
        List.of("a", "b", "other")
                .forEach(it -> mesh.register(1, MeshState.assumed(it + "@h1", 1)));
    }

    @Test
    void run_namesBecomeKnown_succeedsWithoutWaitingForOtherNodes() {
        CompletableFuture<RuleResult> result = cutOfAAndB();
        nodes.published();
        verify("a@localhost");
        assertThat(result).isNotDone();

        verify("b@localhost");

        assertThat(result).isCompletedWithValue(DONE);
        assertThat(attempts)
                .containsExactly(
                        List.of("a", "b", "other"), List.of("b", "other"), List.of("other"));
    }

    @Test
    void run_namesStayAssumed_triesOnceMoreAtTheTimeout() {
        CompletableFuture<RuleResult> result = cutOfAAndB();

        timeout.complete(null);

        assertThat(result).isCompletedWithValue(DONE);
        assertThat(attempts).containsExactly(List.of("a", "b", "other"), List.of());
    }

    @Test
    void run_mistypedName_isRefusedWhenNoNodeIsFresh() {
        var result =
                nodes.run(_ -> CompletableFuture.completedFuture(REFUSED)).toCompletableFuture();

        List.of("a@h1", "b@h1", "other@h1").forEach(this::verify);

        assertThat(result).isCompletedWithValue(REFUSED);
    }

    private CompletableFuture<RuleResult> cutOfAAndB() {
        return nodes.run(fresh -> CompletableFuture.completedFuture(attempt(fresh)))
                .toCompletableFuture();
    }

    private RuleResult attempt(Set<NodeEntry> fresh) {
        List<String> names = fresh.stream().map(it -> it.node().name()).sorted().toList();
        attempts.add(names);
        return names.contains("a") || names.contains("b") ? REFUSED : DONE;
    }

    private void verify(String node) {
        mesh.register(1, MeshState.verified(node, 1));
        nodes.published();
    }
}
