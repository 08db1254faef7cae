package io.epmesh.addon.relay.proxy;

import static io.epmesh.addon.relay.proxy.Nodes.await;
import static io.epmesh.addon.relay.proxy.Nodes.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.epmesh.addon.relay.api.Policy;
import io.epmesh.addon.relay.api.Treatment;
import io.epmesh.addon.relay.rules.Bandwidth;
import io.epmesh.addon.relay.rules.Effect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that the received data is a prefix of the sent data, and is complete unless the cable was
/// reset. A seed determines the data, sizes, pauses, faults and half-closes, but not how the
/// threads interleave.
@Tag("integration")
class EveryByteTest {
    private static final int SEEDS = Integer.getInteger("epmesh.relay.seeds", 12);

    @Test
    void streams_throughOneRelay_arrive() throws Exception {
        runSeeds(Policy.Span.WHOLE, Optional.empty());
    }

    @Test
    void streams_throughATrunkWithoutAKey_arrive() throws Exception {
        runSeeds(Policy.Span.HALF, Optional.empty());
    }

    @Test
    void streams_throughATrunkWithAKey_arrive(@TempDir Path directory) throws Exception {
        runSeeds(Policy.Span.HALF, Optional.of(TrunkKeys.make(directory, "mesh")));
    }

    private static void runSeeds(Policy.Span span, Optional<TrunkSettings.Tls> key)
            throws Exception {
        // The manual clock runs much faster than real time, so default timeouts would treat a slow
        // reader as dead.
        RelayLimits longTimeouts = RelayLimits.of(_ -> Duration.ofDays(1));
        try (Relays relays = new Relays(key, longTimeouts, Nodes.ANY_TLS)) {
            for (int seed = 1; seed <= SEEDS; seed++) {
                SplittableRandom random = new SplittableRandom(seed);
                assertThatCode(() -> run(relays, span, random))
                        .as("seed %d", seed)
                        .doesNotThrowAnyException();
            }
        }
    }

    /// A half-close during a cut resets the cable. So most seeds have either no cuts or no early
    /// half-closes, and tolerate no reset.
    private static void run(Relays relays, Policy.Span span, SplittableRandom random)
            throws Exception {
        boolean hasCuts = random.nextBoolean();
        boolean mayReset = hasCuts && random.nextBoolean();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        if (!hasCuts || mayReset) {
            mayEnd.complete(null);
        }
        Relay last = span == Policy.Span.WHOLE ? relays.here : relays.there;
        Relays.Ends ends = relays.join(span);
        SeededStream forth =
                new SeededStream(ends.source(), relays.here, ends.target(), random.split(), mayEnd);
        SeededStream back =
                new SeededStream(ends.target(), last, ends.source(), random.split(), mayEnd);
        for (int ruleChanges = random.nextInt(2, 12); ruleChanges > 0; ruleChanges--) {
            Treatment treatment =
                    mayReset && random.nextInt(20) == 0
                            ? Treatment.RESET
                            : new Treatment(effect(random, hasCuts), effect(random, hasCuts));
            applyPolicy(random.nextBoolean() ? relays.here : last, treatment);
            // The senders write about one piece in each turn of the relay's loop.
            for (int turns = random.nextInt(200); turns > 0; turns--) {
                get(relays.here.cables());
                if (turns % 25 == 0) {
                    relays.advance(Duration.ofMillis(5));
                }
            }
        }
        applyPolicy(relays.here, new Treatment(effect(random, false), effect(random, false)));
        applyPolicy(relays.there, new Treatment(effect(random, false), effect(random, false)));
        mayEnd.complete(null);

        boolean isWholeForth = relays.advanceDuring(forth::arrivedWhole);
        boolean isWholeBack = relays.advanceDuring(back::arrivedWhole);
        if (forth.wasReset() || back.wasReset()) {
            assertThat(mayReset).as("a rule explains the reset").isTrue();
        } else {
            assertThat(isWholeForth && isWholeBack).as("all data arrives").isTrue();
        }
        await("no cable")
                .until(() -> {
                    relays.advance(Duration.ofMillis(100));
                    return get(relays.here.cables()).isEmpty()
                            && get(relays.there.cables()).isEmpty();
                });
    }

    private static Effect effect(SplittableRandom random, boolean mayCut) {
        return switch (random.nextInt(mayCut ? 6 : 4)) {
            case 0 -> Effect.open();
            case 1, 2, 3 ->
                    new Effect.Slow(
                            Duration.ofMillis(random.nextInt(1, 15)),
                            Duration.ofMillis(random.nextInt(60)),
                            random.nextInt(3) == 0
                                    ? Optional.of(
                                            new Bandwidth(random.nextInt(2_000_000, 50_000_000)))
                                    : Optional.empty());
            default -> Effect.stall();
        };
    }

    private static void applyPolicy(Relay relay, Treatment treatment) throws Exception {
        get(relay.applyPolicy((_, _, _) -> treatment));
    }
}
