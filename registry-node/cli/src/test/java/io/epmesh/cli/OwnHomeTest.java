package io.epmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.base.Checkout;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// The build must give all tests and their child processes a home directory in `target`. Commands
/// such as `epmesh env` write there, and the account's real home may not be writable.
class OwnHomeTest {
    @Test
    void home_withAnyLauncher_isInTheCheckout() {
        assertThat(Path.of(System.getProperty("user.home"))).startsWith(Checkout.ROOT);
    }

    @Test
    @EnabledIfSystemProperty(named = "basedir", matches = ".+", disabledReason = "needs Maven")
    void home_ofTestsAndTheirPrograms_isInTheBuildDirectory() {
        String target = Path.of(System.getProperty("basedir"), "target").toString();

        assertThat(System.getProperty("user.home")).startsWith(target);
        assertThat(System.getenv("HOME")).startsWith(target);
        assertThat(System.getenv("XDG_STATE_HOME")).startsWith(target);
        assertThat(System.getenv()).doesNotContainKeys("XDG_CACHE_HOME", "XDG_CONFIG_HOME");
    }
}
