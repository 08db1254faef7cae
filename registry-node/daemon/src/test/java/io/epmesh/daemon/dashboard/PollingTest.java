package io.epmesh.daemon.dashboard;

import static io.epmesh.base.Polling.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Counts the dashboard's requests in a real browser. The page used to request the status every
/// half second while peers differed, and after each event, even in a hidden tab.
///
/// Each test has its own peer, because a peer slows its answers down after five requests.
@Tag("integration")
@ExtendWith(SharedBrowser.class)
class PollingTest {
    /// Records the path of each request, and makes each status say that the peers differ. The event
    /// makes the page ask at once.
    private static final String RECORD_ON_A_DIVERGED_MESH =
            """
            window.requests = [];
            const original = window.fetch;
            window.answers = [];
            const ask = async (path, options) => {
              const response = await original(path, options);
              return path.endsWith('/status')
                ? Response.json({...await response.json(), converged: false})
                : new Response(await response.text(), response);
            };
            window.fetch = (path, options) => {
              requests.push(path);
              answers.push(ask(path, options));
              return answers.at(-1);
            };
            document.dispatchEvent(new Event('visibilitychange'));
            """;

    @TempDir private static Path temp;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static MeshOfThree mesh;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Browser browser;

    @BeforeAll
    static void start(Browser shared) throws Exception {
        browser = shared;
        mesh = new MeshOfThree(temp);
    }

    @Test
    void hiddenTab_requestsNothing_andCatchesUpWhenShown() throws Exception {
        showDiverged("h1", "/");
        try (var _ = browser.hide()) {
            browser.eval("requests.length = 0");
            mesh.register("late@h2");
            await("late@h2")
                    .until(() -> mesh.peerOf("h1").get("/api/v1/names").contains("late@h2"));
            letPass(4);
            assertThat(browser.eval("requests.join()")).isEqualTo("");
        }
        browser.until("requests.includes('/api/v1/status') && requests.includes('/api/v1/cables')");
        browser.awaitText(".map title", "late@h2");
        assertThat(browser.logEntries()).isEmpty();
    }

    @Test
    void visibleTab_divergedAndBusyMesh_keepsPollingRate() throws Exception {
        showDiverged("h2", "/names");
        letPass(1); // for the requests that are under way
        browser.eval("requests.length = 0");
        int seconds = 6;
        for (int i = 0; i < seconds; i++) {
            mesh.register("busy%d@h3".formatted(i));
            awaitName("busy%d@h3".formatted(i));
            letPass(1);
        }

        assertThat(count("/api/v1/status")).isBetween(1.0, seconds / 3.0 + 2);
        assertThat(count("/metrics")).isBetween(1.0, seconds / 3.0 + 1);
        assertThat(count("/api/v1/cables")).as("this page shows no cables").isZero();
    }

    /// Several windows or reloads request the status at the same time. If the browser sent the
    /// requests one by one, each would wait for its own query of all peers, and the last would time
    /// out.
    @Test
    void requestsThatComeTogether_areNotQueuedByTheBrowser() throws Exception {
        show("h3", "/names");
        browser.eval(
                """
                const original = window.fetch;
                window.modes = new Set();
                window.fetch = (path, options) => modes.add(options.cache) && original(path, options);
                undefined
                """);

        assertThat(failuresOf(6)).isZero();
        assertThat(browser.eval("[...modes].join()")).isEqualTo("no-store");
    }

    @Tag("timing")
    @Test
    void requestsThatComeTogether_areAllAnsweredInTime() throws Exception {
        show("h3", "/names");
        browser.eval("clock.useRealDeadlines()");

        assertThat(failuresOf(14)).isZero();
    }

    private static double failuresOf(int requests) throws Exception {
        return number(
                """
                import('/mesh.js')
                  .then(({get}) => Promise.allSettled(Array.from({length: %d},
                    () => get('/api/v1/status').then((response) => response.json()))))
                  .then((all) => all.filter((it) => it.status === 'rejected').length)
                """
                        .formatted(requests));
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

    /// A browser has six connections to a peer. Windows stay visible, while tabs hide each other.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sevenPages_leaveRoomForRequests_andStayUpToDate(boolean asWindows) throws Exception {
        show("h2", "/names");
        browser.eval(
                """
                window.others = new Set();
                window.channel = new BroadcastChannel('streams');
                channel.onmessage = ({data}) => others.add(data.tab);
                0
                """);
        String node = "seen%b@h1".formatted(asWindows);

        try (var _ = browser.openCopies(6, asWindows)) {
            browser.until("others.size === 6 && !document.hidden");
            assertThat(failuresOf(1)).isZero();
            mesh.register(node);
            browser.awaitText("td a", node);
        }
    }

    private static void show(String host, String view) throws Exception {
        browser.load(mesh.peerOf(host), view);
        // While the mesh forms, each new peer makes the page ask again.
        browser.awaitText("#strip dl", "Hosts3 up");
        browser.awaitText("#strip dl", "Peers agreeyes");
    }

    private static void showDiverged(String host, String view) throws Exception {
        show(host, view);
        browser.eval(RECORD_ON_A_DIVERGED_MESH);
        // These requests may be delayed until earlier requests finish.
        browser.until("requests.includes('/api/v1/cables') && requests.includes('/metrics')");
        browser.awaitText("#strip", "◐ no");
    }

    /// Waits until the page has heard of a node. Unlike the browser's waits, it causes no poll.
    private static void awaitName(String node) {
        String script = "import('/mesh.js').then(({mesh}) => mesh.names.has('%s'))".formatted(node);
        await(node).until(() -> Boolean.TRUE.equals(browser.eval(script)));
    }

    /// Advances the page's clock in steps. By that clock, the peer answers at once.
    private static void letPass(int seconds) {
        browser.eval(
                """
                (async () => {
                  for (let step = 0; step < %d; step++) {
                    clock.pass(100);
                    if (answers.length > 0) {
                      await Promise.all(answers.splice(0));
                      await clock.sleep(0);
                    }
                  }
                })()
                """
                        .formatted(seconds * 10));
    }

    private static double count(String path) throws Exception {
        return number("requests.filter((it) => it === %s).length".formatted(Browser.quote(path)));
    }

    private static double number(String script) throws Exception {
        return Double.parseDouble(String.valueOf(browser.eval(script)));
    }
}
