package io.epmesh.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the files in `src/test/resources/scenarios`, each with several seeds.
class ScenarioTest {
    private static final int SEEDS = 20;

    /// The number of seeds for the slow scenarios.
    private static final Map<String, Integer> FEWER_SEEDS =
            Map.of(
                    "days-apart",
                    1,
                    "halves-without-seed",
                    3,
                    "two-sites",
                    3,
                    "hubs",
                    5,
                    "lost-site",
                    5,
                    "one-link",
                    5,
                    "behind-nat",
                    5,
                    "far-host",
                    5,
                    "new-firewall",
                    5);

    static List<String> names() throws IOException, URISyntaxException {
        Path directory =
                Path.of(
                        Objects.requireNonNull(ScenarioTest.class.getResource("/scenarios"))
                                .toURI());
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(".txt") && !name.startsWith("wrong"))
                    .map(name -> name.substring(0, name.length() - 4))
                    .sorted()
                    .toList();
        }
    }

    @Tag("integration")
    @ParameterizedTest
    @MethodSource("names")
    void scenario_withManySeeds_passes(String name) {
        for (int seed = 1; seed <= FEWER_SEEDS.getOrDefault(name, SEEDS); seed++) {
            Scenario.run(name, seed);
        }
    }

    @Test
    void scenario_thatFails_namesItsLine() {
        assertThatThrownBy(() -> Scenario.run("wrong", 1))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("wrong.txt:5")
                .hasRootCauseMessage("peer 2 shows v");
    }

    @Test
    void names_areFound() throws IOException, URISyntaxException {
        assertThat(names()).contains("all-killed", "removed-behind-a-cut");
    }
}
