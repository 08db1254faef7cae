package io.epmesh.node.adoption;

import io.epmesh.base.threads.Deadlines;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Recorded nodes that were neither proven nor disproven during startup, because they are slow or
/// suspended, or could not be checked. They are retried with backoff. For one thread at a time.
public final class UndecidedNodes {
    /// The pause before each round, growing by a second: 36 s in total, plus the rounds.
    public static final List<Duration> PAUSES =
            IntStream.rangeClosed(1, 8).mapToObj(Duration::ofSeconds).toList();

    private static final Duration ROUND_TIMEOUT = Duration.ofSeconds(3);

    private final List<RecordedNode> waiting;
    private final Prover prover;
    private final Deque<Duration> pauses;
    private final Deadlines deadlines;

    /// Prepares one round for each pause, usually [#PAUSES].
    public UndecidedNodes(
            Collection<RecordedNode> nodes,
            Prover prover,
            List<Duration> pauses,
            Deadlines deadlines) {
        this.waiting = new ArrayList<>(nodes);
        this.prover = prover;
        this.pauses = new ArrayDeque<>(pauses);
        this.deadlines = deadlines;
    }

    /// {@return the pause before the next round; empty if there is no next round}
    public Optional<Duration> pause() {
        return waiting.isEmpty() ? Optional.empty() : Optional.ofNullable(pauses.peek());
    }

    /// Checks all undecided nodes. The last round gives up on those that remain. Blocks for a few
    /// seconds at most.
    ///
    /// @param proven called for each node that is proven alive
    /// @param givenUp called for each that is disproven, or undecided to the end
    public void runRound(Consumer<RecordedNode> proven, Consumer<RecordedNode> givenUp)
            throws InterruptedException {
        pauses.remove();
        Collections.shuffle(waiting); // so that unresponsive nodes cannot starve the others
        Map<RecordedNode, Proof> proofs = prover.prove(waiting, deadlines.of(ROUND_TIMEOUT));
        boolean last = pauses.isEmpty();
        waiting.removeIf(node ->
                switch (proofs.getOrDefault(node, Proof.UNIDENTIFIED)) {
                    case PROVEN -> {
                        proven.accept(node);
                        yield true;
                    }
                    case NONE -> {
                        givenUp.accept(node);
                        yield true;
                    }
                    case UNIDENTIFIED, UNCHECKED -> {
                        if (last) {
                            givenUp.accept(node);
                        }
                        yield last;
                    }
                });
    }
}
