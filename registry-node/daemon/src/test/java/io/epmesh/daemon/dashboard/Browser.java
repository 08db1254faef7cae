package io.epmesh.daemon.dashboard;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epmesh.daemon.RunningPeer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import tools.jackson.jr.ob.JSON;

/// The dashboard in a headless Chromium, which Selenium drives. The page replaces its elements
/// whenever the mesh changes, so one script both finds and uses them.
final class Browser implements AutoCloseable {
    private final ChromeDriver driver;

    /// Starts a browser. Skips the test if none is installed.
    static Browser startOrSkip() {
        ChromeOptions options =
                new ChromeOptions()
                        .setBinary(installed("chromium", "chromium-browser", "google-chrome"))
                        .addArguments(
                                "--headless=new",
                                "--no-sandbox", // needed to run as root in a container
                                "--disable-gpu",
                                "--disable-dev-shm-usage",
                                "--disable-extensions",
                                "--disable-component-update",
                                "--hide-scrollbars",
                                "--host-resolver-rules=MAP elsewhere 127.0.0.1",
                                "--remote-debugging-pipe");
        options.setScriptTimeout(HANG).setPageLoadTimeout(HANG);
        options.setCapability(
                ChromeOptions.LOGGING_PREFS, Map.of(LogType.BROWSER, Level.INFO.getName()));
        // Without a path, Selenium Manager would download a driver and send statistics.
        ChromeDriverService service =
                new ChromeDriverService.Builder()
                        .usingDriverExecutable(installed("chromedriver"))
                        .withTimeout(HANG)
                        .build();
        return new Browser(new ChromeDriver(service, options));
    }

    private Browser(ChromeDriver driver) {
        this.driver = driver;
        size(1280, 800);
    }

    private static File installed(String... names) {
        Optional<File> program =
                Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                        .flatMap(directory -> Stream.of(names).map(it -> new File(directory, it)))
                        .filter(File::canExecute)
                        .findFirst();
        assumeTrue(program.isPresent(), names[0] + " is not installed (Debian: chromium-driver)");
        return program.get();
    }

    /// The text as a JavaScript literal.
    static String quote(String text) {
        return JSON.std.asString(text);
    }

    /// Errors of scripts, and what the browser has refused or logged, since the last call.
    List<LogEntry> logEntries() {
        return driver.manage().logs().get(LogType.BROWSER).getAll();
    }

    void clearLog() {
        var _ = logEntries();
    }

    /// Runs a script in each page that is opened from now on, before the page's own.
    void runInEachPage(String script) {
        driver.executeCdpCommand("Page.addScriptToEvaluateOnNewDocument", Map.of("source", script));
    }

    /// Leaves the page, and clears the browser's log.
    void leave() {
        open("about:blank");
        clearLog();
    }

    void open(String url) {
        driver.get(url);
    }

    /// Loads a view of a peer's dashboard afresh, even if only the fragment of the URL differs.
    void load(RunningPeer peer, String view) {
        open("about:blank");
        open("http://127.0.0.1:%d/#%s".formatted(peer.httpPort(), view));
    }

    /// Adds a peer's token to the changes of the page that is open, so that it shows no dialog.
    void authorize(RunningPeer peer) {
        eval(
                """
                window.fetch = new Proxy(fetch, {apply: (real, _, [path, options]) =>
                  real(path, {...options, headers: {...options?.headers, Authorization: %s}})});
                0
                """
                        .formatted(quote("Bearer " + peer.token())));
    }

    /// Changes to another view of the page that is open, as its links do.
    void go(String view) {
        eval(
                """
                new Promise((done) => {
                  const hash = '#' + %s;
                  if (location.hash === hash) return done();
                  addEventListener('hashchange', () => done(), {once: true});
                  location.hash = hash;
                })
                """
                        .formatted(quote(view)));
    }

    /// Hides the page behind a new tab, until the result is closed.
    AutoCloseable hide() {
        var tab = driver.executeCdpCommand("Target.createTarget", Map.of("url", "about:blank"));
        until("document.hidden");
        return () -> {
            driver.executeCdpCommand("Target.closeTarget", tab);
            driver.executeCdpCommand("Page.bringToFront", Map.of());
            until("!document.hidden");
        };
    }

    /// Opens this page several more times, until the result is closed. This page stays in front.
    AutoCloseable openCopies(int count, boolean asWindows) {
        Map<String, Object> page =
                Map.of("url", "" + eval("location.href"), "newWindow", asWindows);
        List<Map<String, Object>> copies =
                Stream.generate(() -> driver.executeCdpCommand("Target.createTarget", page))
                        .limit(count)
                        .toList();
        driver.executeCdpCommand("Page.bringToFront", Map.of());
        return () -> copies.forEach(it -> driver.executeCdpCommand("Target.closeTarget", it));
    }

    /// Clicks a button, and returns the text of the file that the page then offers to save.
    String save(String selector) {
        eval(
                """
                window.saved = null;
                URL.createObjectURL = (blob) => { saved = blob; return '#'; };
                HTMLAnchorElement.prototype.click = () => {};
                0
                """);
        click(selector);
        until("saved !== null");
        return String.valueOf(eval("saved.text()"));
    }

    /// The value of a script, or of its promise. Each number is a `Double`, as in JavaScript.
    @Nullable Object eval(String script) {
        Object value = driver.executeScript("return eval(arguments[0])", script);
        return value instanceof Long whole ? Double.valueOf(whole.doubleValue()) : value;
    }

    /// Waits until an expression is true.
    void until(String script) {
        await(script).until(() -> watch("Boolean(" + script + ")", "it").equals("true"));
    }

    /// Waits until the matching elements have these texts. Waiting is needed because table rows are
    /// painted a frame after the rest of the page.
    void awaitTexts(String selector, String expected) {
        String test = "it === " + quote(expected);
        await(selector)
                .untilAsserted(
                        () -> assertThat(watch(textsOf(selector), test)).isEqualTo(expected));
    }

    void awaitText(String selector, String expected) {
        String test = "it.includes(%s)".formatted(quote(expected));
        await(selector)
                .untilAsserted(() -> assertThat(watch(textsOf(selector), test)).contains(expected));
    }

    /// Evaluates `value` once a frame, until `test` holds or half a second has passed. On a timeout
    /// it makes the page poll its peer, because the value may depend on that. The loop runs in the
    /// page, which is far cheaper than a driver call for each frame.
    private String watch(String value, String test) {
        String script =
                """
                const [$value, $isReady, $end] = [() => (%s), (it) => %s, performance.now() + 500];
                return (async () => {
                  let it = $value();
                  for (; !$isReady(it) && performance.now() < $end; it = $value()) {
                    await new Promise((done) => setTimeout(done, 16));
                  }
                  if (!$isReady(it)) window.clock?.poll();
                  return it;
                })();
                """
                        .formatted(value, test);
        return String.valueOf(driver.executeScript(script));
    }

    void click(String selector) {
        String click = "dispatchEvent(new MouseEvent('click', {bubbles: true}))";
        until("document.querySelector(%s)?.%s".formatted(quote(selector), click));
    }

    /// Clicks twice with the mouse, at the place where the element is at first.
    void doubleClick(String selector) {
        until("document.querySelector(%s)".formatted(quote(selector)));
        new Actions(driver).doubleClick(driver.findElement(By.cssSelector(selector))).perform();
    }

    /// The texts of all elements that match, separated by `|`.
    String texts(String selector) {
        return String.valueOf(eval(textsOf(selector)));
    }

    private static String textsOf(String selector) {
        return "[...document.querySelectorAll(%s)].map(e => e.textContent).join('|')"
                .formatted(quote(selector));
    }

    /// Presses keys in the element that has the focus.
    void type(CharSequence keys) {
        new Actions(driver).sendKeys(keys).perform();
    }

    /// Processor time of the page's own thread since it was opened, in seconds. Nothing else that
    /// runs on the machine counts.
    double busySeconds() {
        driver.executeCdpCommand("Performance.enable", Map.of("timeDomain", "threadTicks"));
        var answer = driver.executeCdpCommand("Performance.getMetrics", Map.of());
        for (Object each : (List<?>) answer.getOrDefault("metrics", List.of())) {
            if (each instanceof Map<?, ?> metric
                    && "TaskDuration".equals(metric.get("name"))
                    && metric.get("value") instanceof Number seconds) {
                return seconds.doubleValue();
            }
        }
        throw new AssertionError("no TaskDuration in " + answer);
    }

    /// Sets the size of the page. A window cannot be as narrow as a phone.
    void size(int width, int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /// @param theme `light` or `dark`
    void theme(String theme) {
        var scheme = Map.of("name", "prefers-color-scheme", "value", theme);
        driver.executeCdpCommand("Emulation.setEmulatedMedia", Map.of("features", List.of(scheme)));
    }

    void screenshot(Path file) throws IOException {
        Files.write(file, driver.getScreenshotAs(OutputType.BYTES));
    }

    @Override
    public void close() {
        driver.quit();
    }
}
