package io.epmesh.chaos.scenes;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.LongRun;
import io.epmesh.chaos.hosts.Timed;
import io.epmesh.chaos.hosts.Timing;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A differential test against plain Erlang and the last release. Wherever plain Erlang connects, a
/// node of each [CallerMode] must connect at the first try and over the same network, unless an
/// [Exemption] applies. No call may reach a node on another host than the target's, reach another
/// host's loopback, or leave the network that the target's name chooses. Every other call that
/// connects with the last release must connect too. When timing is tested, no call may take more
/// than a second longer than with plain Erlang.
///
/// Each seed generates a [Scene], which is run with Erlang's epmd and then with this build. If
/// `OLDER_PACKAGE` is set, the failed calls are repeated with that release.
@SuppressWarnings("NullAway.Init")
final class ScenesTest {
    /// The default seeds. [SceneGeneratorTest] checks that their scenes cover the important
    /// situations.
    static final String USUAL_SEEDS = "191,212,224,692,3228";

    private static final String TIMING_SEEDS = USUAL_SEEDS + ",1..14";
    private static final String LONG_SEEDS = "1..200";

    private static final Optional<Path> OLDER =
            Optional.ofNullable(System.getenv("OLDER_PACKAGE"))
                    .filter(it -> !it.isEmpty())
                    .map(Path::of);

    private static Release ours;

    @BeforeAll
    static void compile(@TempDir Path libraries) {
        Hosts.assumePossible();
        ours = Release.ours(libraries);
    }

    static LongStream seeds() {
        String few = Timing.DECIDES ? TIMING_SEEDS : USUAL_SEEDS;
        String usual = LongRun.IS_ON ? LONG_SEEDS : few;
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

    @Timed
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void call_connectsWithPlainErlangOrTheLastRelease_connectsWithThisBuild(long seed) {
        Scene scene = SceneGenerator.draw(seed);
        List<String> failures;
        try {
            Oracles oracles = new Oracles(scene, PlainRun.outcomes(scene));
            List<Attempt> attempts = attempts(scene);
            assertThat(attempts).anyMatch(it -> oracles.demand(it).isPresent());
            Judge judge = new Judge(oracles, MeshRun.outcomes(scene, ours, attempts));
            failures = judge.failures(withLastRelease(scene, judge.excused()));
        } catch (Exception | AssertionError e) {
            throw new AssertionError(story(seed, scene, "The scene did not end: " + e), e);
        }
        if (!failures.isEmpty()) {
            throw new AssertionError(story(seed, scene, String.join("\n", failures)));
        }
    }

    /// A long run must compare with the last release, which `bin/verify` builds.
    @Test
    @Tag("long")
    void lastRelease_inALongRun_isAvailableForComparison() {
        assertThat(OLDER).as("OLDER_PACKAGE, the unpacked package of the last release").isPresent();
        assertThat(Path.of(Release.older(OLDER.orElseThrow()).launcher())).isExecutable();
    }

    private static List<Attempt> attempts(Scene scene) {
        return Stream.of(Round.values())
                .flatMap(round -> scene.calls(round).stream())
                .flatMap(
                        call -> Stream.of(CallerMode.values()).map(mode -> new Attempt(mode, call)))
                .toList();
    }

    private static Map<Attempt, Outcome> withLastRelease(Scene scene, List<Attempt> attempts)
            throws Exception {
        if (OLDER.isEmpty() || attempts.isEmpty()) {
            return Map.of();
        }
        // Keep all targets that share a called host part, because together they determine the
        // address to which the mesh resolves that name.
        List<String> hosts = attempts.stream().map(it -> it.call().target().hostPart()).toList();
        List<Target> called =
                scene.targets().stream().filter(it -> hosts.contains(it.hostPart())).toList();
        return MeshRun.outcomes(scene.withOnly(called), Release.older(OLDER.get()), attempts);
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
