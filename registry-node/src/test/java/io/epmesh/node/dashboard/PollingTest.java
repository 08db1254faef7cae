package io.epmesh.node.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts the dashboard's requests in a real browser. The page used to request the status every
/// half second while peers differed, and after each event, even in a hidden tab.
///
/// Each test has its own peer, because a peer slows its answers down after five requests.
@Tag("integration")
class PollingTest {
    /// Records the path of each request, and makes each status say that the peers differ. The event
    /// makes the page ask at once.
    private static final String RECORD_ON_A_SICK_MESH =
            """
            window.requests = [];
            const original = window.fetch;
            window.fetch = async (path, options) => {
              requests.push(path);
              const response = await original(path, options);
              return path.endsWith('/status')
                ? Response.json({...await response.json(), converged: false}) : response;
            };
            document.dispatchEvent(new Event('visibilitychange'));
            """;

    @TempDir private static Path temp;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static MeshOfThree mesh;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        browser = Browser.startOrSkip();
        mesh = new MeshOfThree(temp);
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) {
            browser.close();
        }
        if (mesh != null) {
            mesh.close();
        }
    }

    @Test
    void hiddenTab_requestsNothing_andCatchesUpWhenShown() throws Exception {
        showSick("h1", "/");
        try (var _ = browser.hide()) {
            browser.eval("requests.length = 0");
            mesh.register("late@h2");
            letPass(4);
            assertThat(browser.eval("requests.join()")).isEqualTo("");
        }
        browser.until("requests.includes('/api/v1/status') && requests.includes('/api/v1/cables')");
        browser.awaitText(".map title", "late@h2");
        assertThat(browser.complaints()).isEmpty();
    }

    @Test
    void visibleTab_onASickAndBusyMesh_keepsItsPace() throws Exception {
        showSick("h2", "/names");
        browser.eval("requests.length = 0; window.since = performance.now()");
        for (int i = 0; i < 6; i++) {
            mesh.register("busy%d@h3".formatted(i));
            letPass(1);
        }
        double seconds =
                number("window.counted = [...requests]; (performance.now() - since) / 1000");

        assertThat(count("/api/v1/status")).isBetween(1.0, seconds / 3 + 2);
        assertThat(count("/metrics")).isBetween(1.0, seconds / 3 + 1);
        assertThat(count("/api/v1/cables")).as("this page shows no cables").isZero();
    }

    /// Several windows, or a few reloads, ask for the status together. Sent one after the other,
    /// each request would wait for a survey of its own, and the last ones would time out.
    @Test
    void requestsThatComeTogether_areAllAnswered() throws Exception {
        show("h3", "/names");

        Object failed =
                browser.eval(
                        """
                        import('/mesh.js')
                          .then(({get}) => Promise.allSettled(Array.from({length: 14},
                            () => get('/api/v1/status').then((response) => response.json()))))
                          .then((all) => all.filter((it) => it.status === 'rejected').length)
                        """);

        assertThat(failed).isEqualTo(0.0);
    }

    /// A frozen peer closes no connection, so only the requests that time out show it.
    @Test
    void frozenPeer_isShownAsNotAnswering_untilItAnswersAgain() throws Exception {
        show("h1", "/names");
        browser.eval(
                """
                const real = {fetch: window.fetch, EventSource: window.EventSource};
                const waiting = [];
                window.fetch = () => Promise.reject(new DOMException('timed out', 'TimeoutError'));
                window.EventSource = class extends EventTarget {
                  constructor() { super(); waiting.push(this); }
                };
                window.thaw = () => { Object.assign(window, real); waiting.forEach((it) => it.onopen()); };
                undefined
                """);
        browser.awaitText("#link", "no answer from the peer");
        browser.eval("thaw()");
        browser.until("document.querySelector('#link').textContent === ''");
    }

    private static void show(String host, String view) throws Exception {
        browser.load(mesh.peerOf(host), view);
        // While the mesh forms, each new peer makes the page ask again.
        browser.awaitText("#strip dl", "Hosts3 up");
        browser.awaitText("#strip dl", "Peers agreeyes");
    }

    private static void showSick(String host, String view) throws Exception {
        show(host, view);
        browser.eval(RECORD_ON_A_SICK_MESH);
        browser.until("requests.includes('/api/v1/cables')"); // may wait for an earlier one
        browser.awaitText("#strip", "◐ no");
    }

    /// Waits by the page's own timers, so that those that are due earlier have run.
    private static void letPass(int seconds) throws Exception {
        browser.eval("new Promise((done) => setTimeout(done, %d))".formatted(seconds * 1000));
    }

    private static double count(String path) throws Exception {
        return number("counted.filter((it) => it === %s).length".formatted(Browser.quote(path)));
    }

    private static double number(String script) throws Exception {
        return Double.parseDouble(String.valueOf(browser.eval(script)));
    }
}
