package io.epmesh.chaos.scenes;

import io.epmesh.chaos.hosts.Hosts;
import io.epmesh.chaos.hosts.LongRun;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Where plain Erlang reaches a node, every caller must reach the same node over the same network,
/// even if other hosts run nodes of that name. [Expectation] has the rules.
@SuppressWarnings("NullAway.Init")
final class NameScenesTest {
    /// The default seeds. [NameSceneGeneratorTest] checks that their scenes cover the important
    /// situations.
    static final String USUAL_SEEDS = "49485";

    static final String LONG_SEEDS = USUAL_SEEDS + ",2,8,11,19,25,26,39,45";

    private static Release ours;

    @BeforeAll
    static void compile(@TempDir Path libraries) {
        Hosts.assumePossible();
        ours = Release.ours(libraries);
    }

    static LongStream seeds() {
        String usual = LongRun.IS_ON ? LONG_SEEDS : USUAL_SEEDS;
        return ScenesTest.seedsOf(System.getProperty("epmesh.scenes.names.seeds", usual));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void call_toANameWithCopies_reachesTheNodeThatPlainErlangReaches(long seed) {
        NameScene scene = NameSceneGenerator.draw(seed);
        List<String> failures;
        try {
            failures = NameRun.failures(scene, ours);
        } catch (Exception | AssertionError e) {
            throw new AssertionError(story(seed, scene, "The scene did not end: " + e), e);
        }
        if (!failures.isEmpty()) {
            throw new AssertionError(story(seed, scene, String.join("\n", failures)));
        }
    }

    private static String story(long seed, NameScene scene, String failures) {
        return """
        seed %d
        %s

        %s

        To repeat it: mvn -pl chaos-tests -am verify -Dtest=NameScenesTest \
        -Dsurefire.failIfNoSpecifiedTests=false -Depmesh.scenes.names.seeds=%d
        """
                .formatted(seed, scene, failures, seed);
    }
}
