package io.epmesh.daemon.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Gives a test class the shared browser and a new directory, and fails each test that leaves an
/// entry in the browser's log.
@Tag("integration")
@ExtendWith(SharedBrowser.class)
abstract class DashboardFixture {
    @TempDir static Path temp;

    @SuppressWarnings("NullAway.Init") // set before all tests
    static Browser browser;

    @BeforeAll
    static void useBrowser(Browser shared) {
        browser = shared;
    }

    @AfterEach
    void assertBrowserLogIsEmpty() {
        assertThat(browser.logEntries()).isEmpty();
    }
}
