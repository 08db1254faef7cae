package io.epmesh.epmd;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.epmd.admission.EpmdLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the C program and epmesh on `-Depmd.differential.requests=N` random requests (about a
/// third malformed) from `-Depmd.differential.seed=S`. A failure names seed, step and bytes.
@Tag("integration")
class DifferentialTest {
    private static final int REQUESTS = Integer.getInteger("epmd.differential.requests", 4_000);
    private static final long SEED = Long.getLong("epmd.differential.seed", 1);

    /// Both servers are restarted after this many requests. OTP's epmd remembers only about 1,000
    /// freed names, and beyond that their creations could not be compared.
    private static final int REQUESTS_A_SERVER = 500;

    private static final int MAX_KEPT = 20;
    private static final List<HangUp> HANG_UPS = List.of(HangUp.values());
    private static final String GUARD = "00 12 78 1111 4d 00 0006 0005 0005 6775617264 0000";

    @BeforeAll
    static void assumeEpmd() {
        RealEpmd.assumeInstalled();
    }

    static EpmdServer ours(boolean relaxed) {
        EpmdLimits limits =
                new EpmdLimits(
                        Duration.ofSeconds(60),
                        Duration.ofSeconds(240),
                        Duration.ZERO,
                        65_536,
                        1_024,
                        32_768,
                        512);
        Settings settings = Servers.ANY_PORT.withLimits(limits);
        return Servers.start(relaxed ? settings.relaxed() : settings, new RecordingDirectory());
    }

    static RealEpmd theirs(boolean relaxed) throws IOException, InterruptedException {
        return relaxed ? RealEpmd.start("-relaxed_command_check") : RealEpmd.start();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Timeout(3600)
    void randomRequests_toEpmeshAndOtpEpmd_haveTheSameOutcome(boolean relaxed) throws Exception {
        EnumSet<Deviation> met = EnumSet.noneOf(Deviation.class);
        int compared = 0;
        for (int done = 0; done < REQUESTS / 2; done += REQUESTS_A_SERVER) {
            long seed = SEED + done;
            try (RealEpmd theirs = theirs(relaxed);
                    EpmdServer ours = ours(relaxed);
                    ServerComparison comparison =
                            new ServerComparison(theirs.port(), ours.port())) {
                round(comparison, seed, relaxed);
                met.addAll(comparison.deviations().keySet());
                compared += comparison.comparisons();
                assertThat(theirs.isAlive()).isTrue();
            }
        }
        assertThat(compared).isGreaterThan(REQUESTS / 2 / 2);
        assertThat(met).contains(Deviation.LONGEST_NAME_IS_FOUND, Deviation.FULL_NAME_IS_REFUSED);
    }

    private static void round(ServerComparison comparison, long seed, boolean relaxed)
            throws IOException {
        Random random = new Random(seed);
        RandomExchanges exchanges = new RandomExchanges(random, relaxed);
        // While this node is registered, KILL_REQ is refused.
        ServerComparison.Pair guard = comparison.open(Exchange.of(GUARD));
        guard.step();
        guard.finish();
        for (int step = 0; step < REQUESTS_A_SERVER; step++) {
            try {
                if (comparison.keptCount() > 1
                        && random.nextInt(MAX_KEPT) < comparison.keptCount()) {
                    HangUp hangUp = HANG_UPS.get(random.nextInt(HANG_UPS.size()));
                    comparison.endKept(random.nextInt(1, comparison.keptCount()), hangUp);
                }
                if (random.nextInt(20) == 0) {
                    interleave(comparison, exchanges, random);
                } else {
                    comparison.play(exchanges.next());
                }
                if (step % 50 == 0) {
                    comparison.settle();
                    comparison.compareDump();
                }
            } catch (IOException | AssertionError e) {
                throw new AssertionError("seed %d, step %d: %s".formatted(seed, step, e), e);
            }
        }
    }

    /// Plays several exchanges at a time, with their chunks in random order.
    private static void interleave(
            ServerComparison comparison, RandomExchanges exchanges, Random random)
            throws IOException {
        List<ServerComparison.Pair> pairs = new ArrayList<>();
        for (int i = random.nextInt(2, 5); i > 0; i--) {
            pairs.add(comparison.open(exchanges.next()));
        }
        List<ServerComparison.Pair> unfinished = new ArrayList<>(pairs);
        while (!unfinished.isEmpty()) {
            Collections.shuffle(unfinished, random);
            ServerComparison.Pair pair = unfinished.getFirst();
            if (!pair.step()) {
                unfinished.remove(pair);
                pair.finish();
            }
            comparison.settle();
        }
        comparison.compareNames();
    }
}
