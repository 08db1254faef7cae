package io.epmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// `HelpTest` once ran `epmesh env`, which wrote to the account's home, and failed if that was not
/// writable. The build now gives all tests, and the programs that they start, a home in `target`.
@EnabledIfSystemProperty(named = "basedir", matches = ".+", disabledReason = "needs Maven")
class OwnHomeTest {
    @Test
    void home_ofTestsAndTheirPrograms_isInTheBuildDirectory() {
        String target = Path.of(System.getProperty("basedir"), "target").toString();

        assertThat(System.getProperty("user.home")).startsWith(target);
        assertThat(System.getenv("HOME")).startsWith(target);
        assertThat(System.getenv("XDG_STATE_HOME")).startsWith(target);
        assertThat(System.getenv()).doesNotContainKeys("XDG_CACHE_HOME", "XDG_CONFIG_HOME");
    }
}
