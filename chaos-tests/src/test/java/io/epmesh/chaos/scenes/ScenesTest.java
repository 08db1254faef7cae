package io.epmesh.chaos.scenes;

import static io.epmesh.chaos.hosts.Polling.HANG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.chaos.hosts.Hosts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Wherever plain Erlang connects, each of our ways in connects too, over the same network, unless
/// an [Exemption] applies. So does each call that connected with the last release.
///
/// A seed gives a [Scene]. It is played with Erlang's epmd, then with the release in
/// `OLDER_PACKAGE` if that is set, and last with this build.
@SuppressWarnings("NullAway.Init")
final class ScenesTest {
    /// [DiceTest] says what they must contain.
    static final String USUAL_SEEDS = "75,292";

    private static final String LONG_SEEDS = "1..200";

    private static final Optional<Path> OLDER =
            Optional.ofNullable(System.getenv("OLDER_PACKAGE"))
                    .filter(it -> !it.isEmpty())
                    .map(Path::of);

    private static final Duration PATIENCE =
            Duration.ofSeconds(Long.getLong("epmesh.scenes.patience", HANG.toSeconds()));

    private static Release ours;

    @BeforeAll
    static void compile(@TempDir Path libraries) {
        Hosts.assumePossible();
        ours = Release.ours(libraries);
    }

    static LongStream seeds() {
        String usual = Boolean.getBoolean("epmesh.scenes.long") ? LONG_SEEDS : USUAL_SEEDS;
        return seedsOf(System.getProperty("epmesh.scenes.seeds", usual));
    }

    /// @param ranges such as `7,20..30`
    static LongStream seedsOf(String ranges) {
        return Stream.of(ranges.split(",", -1))
                .map(range -> range.split("\\.\\.", -1))
                .flatMapToLong(ends ->
                        LongStream.rangeClosed(
                                Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1])));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void call_anOracleConnects_connectsToo(long seed) {
        Scene scene = Dice.draw(seed);
        Judge judge;
        try {
            judge = new Judge(consultOracles(scene), PATIENCE);
            MeshRun.play(scene, ours, judge);
        } catch (Exception | AssertionError e) {
            throw new AssertionError(story(seed, scene, "The scene did not end: " + e), e);
        }
        if (!judge.faults().isEmpty()) {
            throw new AssertionError(story(seed, scene, String.join("\n", judge.faults())));
        }
        assertThat(judge.calls()).as(story(seed, scene, "No call was demanded.")).isPositive();
    }

    /// Makes a long run without its second oracle incomplete.
    @Test
    @EnabledIfSystemProperty(
            named = "epmesh.scenes.long",
            matches = "true",
            disabledReason = "only in bin/verify --long")
    void lastRelease_inALongRun_isTheSecondOracle() {
        assumeTrue(
                OLDER.isPresent(), "OLDER_PACKAGE names no unpacked package of the last release");
        assertThat(Path.of(Release.older(OLDER.orElseThrow()).launcher())).isExecutable();
    }

    private static Oracles consultOracles(Scene scene) throws Exception {
        Oracles oracles = new Oracles(scene, PlainRun.connections(scene));
        if (OLDER.isPresent()) {
            MeshRun.play(
                    scene,
                    Release.older(OLDER.get()),
                    (way, call, caller) ->
                            caller.connect(call).ifPresent(it -> oracles.addOlder(way, call, it)));
        }
        return oracles;
    }

    private static String story(long seed, Scene scene, String faults) {
        return """
        seed %d
        %s

        %s

        To repeat it: %smvn -pl chaos-tests -am verify -Dtest=ScenesTest \
        -Dsurefire.failIfNoSpecifiedTests=false -Depmesh.scenes.seeds=%d
        """
                .formatted(
                        seed,
                        scene,
                        faults,
                        OLDER.map(it -> "OLDER_PACKAGE=" + it + " ").orElse(""),
                        seed);
    }
}
