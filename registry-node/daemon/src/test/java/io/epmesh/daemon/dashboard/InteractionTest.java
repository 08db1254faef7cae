package io.epmesh.daemon.dashboard;

import static io.epmesh.daemon.SessionWrites.addMapping;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.RelayClient;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.session.MeshClient;
import io.epmesh.daemon.RunningPeer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/// Uses the dashboard's forms, dialogs and tables with real keys, and while the page redraws.
@Tag("integration")
class InteractionTest extends DashboardFixture {
    private static final String TOKEN = "0123456789abcdef";
    private static final String LONG_NAME = "rabbit@ip-10-0-0-17.eu-central-1.compute.internal";

    /// Fills the table of names in the page alone.
    private static final String ADD_NAMES =
            """
            import('/mesh.js').then(({mesh}) => {
              const one = mesh.names.get('a@h1');
              for (let i = 100; i < 400; i++) mesh.names.set(`n${i}@h9`, {...one, node: `n${i}@h9`});
              document.getElementById('search').dispatchEvent(new Event('input'));
            })
            """;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static MeshOfThree mesh;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static RunningPeer guarded;

    @BeforeAll
    static void start() throws Exception {
        mesh = new MeshOfThree(temp);
        mesh.register("a@h1");
        mesh.register("b@h2");
        Path file = Files.writeString(temp.resolve("operator"), TOKEN);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        guarded = mesh.another("h4", Map.of(ConfigurationKey.OPERATOR_FILE, file.toString()));
    }

    @AfterEach
    void reset() throws Exception {
        browser.size(1280, 800);
        try (MeshClient session = mesh.peer(0).session()) {
            var _ = new RelayClient(session).fix(Optional.empty());
        }
    }

    private static void chooseSides(RunningPeer peer) {
        browser.load(peer, "/");
        browser.click("#pick-h1");
        browser.click("#pick-h2");
        browser.click("#pick-h2");
    }

    private static void focus(String selector) {
        String element = "document.querySelector(%s)".formatted(Browser.quote(selector));
        browser.until(element);
        browser.eval(element + ".focus()");
    }

    private static void replaceText(String selector, String text) {
        browser.eval("document.querySelector('%s').select()".formatted(selector));
        browser.type(Keys.DELETE + text);
    }

    private static void enterToken(String token) {
        browser.until("document.activeElement.id === 'token'");
        browser.type(token + Keys.ENTER);
    }

    private static void assertDialogs(double count) {
        assertThat(browser.eval("document.querySelectorAll('dialog').length")).isEqualTo(count);
    }

    @Test
    void tokenDialog_withWrongTokensAndThenTheRightOne_asksNothingTwice() {
        chooseSides(guarded);
        for (String token : List.of("пароль-пароль-пароль", "wrong-wrong-wrong-1", TOKEN)) {
            focus("#give");
            browser.type(Keys.ENTER);
            browser.click("#yes");
            enterToken(token);
            browser.awaitTexts(
                    "#said li:first-child",
                    token.equals(TOKEN)
                            ? "Cut."
                            : "Error: not authorized: that is not the token in "
                                    + temp.resolve("operator"));
            assertDialogs(0);
        }
        browser.leave(); // the browser logs the answers 403
    }

    @Test
    void rule_againstAll_isDrawn_andItsFixKeepsTheFocusInThePanel() throws Exception {
        try (MeshClient session = mesh.peer(0).session()) {
            var sides = Sides.parse(List.of("h2"), List.of("*"));
            var _ =
                    new RelayClient(session)
                            .cut(new RuleRequest(sides, Effect.stall(), false, Optional.empty()));
        }
        browser.load(mesh.peer(0), "/");
        browser.authorize(mesh.peer(0));
        browser.awaitText(".map .tagtext", "✂ cut");

        focus(".rules button");
        browser.type(Keys.ENTER);

        browser.awaitText("#said", "Fixed.");
        assertThat(browser.eval("document.querySelector('.rules')")).isNull();
        assertThat(browser.eval("document.activeElement.id")).isEqualTo("said");
    }

    @Test
    void names_onAPhone_keepTheStateInView_andANewSearchStartsAtTheTop() throws Exception {
        browser.size(390, 600);
        browser.load(mesh.peer(0), "/names");
        browser.awaitText("td a", "a@h1");
        browser.eval(ADD_NAMES.replace("@h9", "@" + "long.".repeat(20)));
        browser.until("document.querySelectorAll('td a').length > 10");
        assertThat(
                        browser.eval(
                                "[...document.querySelectorAll('td .state')].every((it) => it.getBoundingClientRect().right <= 390)"))
                .isEqualTo(true);

        browser.eval("document.querySelector('.scroll').scrollTop = 2000");
        focus("#search");
        browser.type("n");
        assertThat(browser.eval("document.querySelector('.scroll').scrollTop")).isEqualTo(0.0);
    }

    @Test
    void change_sentTwice_opensOneTokenDialog() {
        chooseSides(guarded);
        browser.eval("[1, 2].forEach(() => document.getElementById('fix').click())");
        enterToken(TOKEN);
        browser.awaitText("#said", "Nothing to fix.");
        assertDialogs(0);
        browser.leave(); // the browser logs the answer 403
    }

    @Test
    void doubleClick_sendsOneChange() {
        chooseSides(mesh.peer(2));
        browser.eval(
                """
                window.posts = 0;
                window.fetch = new Proxy(fetch, {apply: (real, _, [path, options]) =>
                  (options?.method === 'POST' ? Response.json({remarks: [], n: ++posts}) : real(path, options))});
                0
                """);
        browser.doubleClick("#fix");
        browser.awaitText("#said", "Fixed.");
        assertThat(browser.eval("posts")).isEqualTo(1.0);
    }

    @Test
    void slowForm_takesUsualSpellings_andNamesItsFieldsAndValues() {
        browser.size(390, 600);
        chooseSides(mesh.peer(0));
        browser.authorize(mesh.peer(0));
        focus("#kind");
        browser.type(Keys.END);
        focus("#bandwidth");
        browser.type(Keys.ENTER);
        browser.awaitText("#said", "enter a latency, a bandwidth or both");

        replaceText("#latency", "soon" + Keys.ENTER);
        browser.click("#yes");
        browser.awaitText("#said", "Error: latency: 'soon'");
        assertThat(browser.texts("label[for=latency]")).isEqualTo("Latency");
        browser.until("document.getElementById('said').getBoundingClientRect().bottom <= 601");
        browser.clearLog(); // the browser logs the answer 400

        replaceText("#latency", "");
        replaceText("#bandwidth", "500 kB/s" + Keys.ENTER);
        browser.awaitText("dialog p", "for 2 minutes, with bandwidth 500 kB/s.");
        browser.click("#yes");
        browser.awaitText(".rules small", "traffic limited to 500kB/s,");

        replaceText("#latency", "50 ms" + Keys.ENTER);
        browser.awaitText("dialog p", "with latency 50 ms and bandwidth 500 kB/s.");
        browser.click("#yes");
        browser.awaitText(".rules small", "traffic delayed by 50 ms and limited to 500kB/s,");
    }

    @Test
    void slowdownInBothDirections_isShownSo_withItsJitter() throws Exception {
        try (MeshOfThree.Connection _ = mesh.connect("a@h1", "b@h2")) {
            browser.load(mesh.peer(1), "/");
            browser.authorize(mesh.peer(1));
            browser.eval(
                    """
                    import('/write.js').then(({write}) => write('POST', 'cables/slow',
                      {left: ['h1'], right: ['h2'], latency: '5ms', jitter: '2ms'}))
                    """);
            browser.awaitText(".rules small", "traffic delayed by 5 to 7 ms,");
            browser.go("/node/a@h1");
            browser.awaitText("section[aria-label=Cables] li", "(traffic delayed by 5 to 7 ms)");
        }
    }

    @Test
    void redraw_keepsTheSelectionAndTheFocus() {
        browser.load(mesh.peer(1), "/node/a@h1");
        browser.awaitText("dl.facts code", "127.0.0.1");
        browser.eval("getSelection().selectAllChildren(document.querySelector('dl.facts code'))");
        String before = browser.texts("dl.facts");
        browser.eval("clock.pass(60000)");
        browser.until(
                "document.querySelector('dl.facts').textContent !== " + Browser.quote(before));
        assertThat(browser.eval("String(getSelection())")).asString().startsWith("127.0.0.1:");

        browser.size(700, 800);
        browser.go("/peers");
        focus("a[href='/metrics']");
        browser.eval("document.querySelector('.wide').scrollLeft = 80");
        String figures = "document.querySelector('[aria-label=\"This peer\"]').textContent";
        String peers = "document.querySelector('.wide').textContent";
        List<String> changed =
                List.of(figures, peers).stream()
                        .map(it -> it + " !== " + Browser.quote(String.valueOf(browser.eval(it))))
                        .toList();
        browser.eval("clock.pass(600000)");
        changed.forEach(browser::until);
        assertThat(browser.eval("document.activeElement.textContent")).isEqualTo("/metrics");
        assertThat(browser.eval("document.querySelector('.wide').scrollLeft")).isEqualTo(80.0);
    }

    @Test
    void tab_inALongTable_visitsEachRow() {
        browser.load(mesh.peer(1), "/names");
        browser.awaitText("td.node", "a@h1");
        browser.eval(ADD_NAMES);
        focus("a[href$='n100%40h9']");
        for (int i = 101; i < 170; i++) {
            browser.type(Keys.TAB);
            assertThat(browser.eval("document.activeElement.textContent"))
                    .isEqualTo("n%d@h9".formatted(i));
        }
    }

    @Test
    void skipLinkAndUnknownPage_showAView() {
        browser.load(mesh.peer(1), "/names");
        focus(".skip");
        browser.type(Keys.ENTER);
        assertThat(browser.eval("location.hash + ' ' + document.activeElement.id"))
                .isEqualTo("#/names main");
        browser.go("/constructor");
        browser.awaitText(".map .title", "h1");
    }

    @Test
    void phone_cutsOffNoNameOrPort_andIpv6IsShort() throws Exception {
        try (MeshClient session = mesh.peer(0).session()) {
            addMapping(session, LONG_NAME, Optional.of("2001:db8::17"), 25_672);
            browser.size(390, 844);
            browser.load(mesh.peer(1), "/names");
            for (String view : List.of("/names", "/mappings")) {
                browser.go(view);
                browser.awaitText("td.node", LONG_NAME);
                browser.awaitText("td.mono", "[2001:db8::17]:25672");
                assertThat(
                                browser.eval(
                                        """
                                        [...document.querySelectorAll('.scroll, td.node, td.mono')]
                                          .filter((it) => it.scrollWidth > it.clientWidth)
                                          .map((it) => it.textContent).join()
                                        """))
                        .as(view)
                        .isEqualTo("");
            }
            session.removeMapping(LONG_NAME);
        }
    }

    @Test
    void addedMapping_isShownDespiteASearch_andItsEventIsFoundByItsWords() {
        browser.load(mesh.peer(1), "/mappings");
        browser.authorize(mesh.peer(1));
        browser.awaitText(".bar", "mapping");
        replaceText("#search", "other");
        replaceText("#node", "fresh@h9");
        replaceText("#host", "127.0.0.9");
        replaceText("#port", "9001" + Keys.ENTER);
        browser.awaitText("td.node", "fresh@h9");

        browser.go("/events");
        replaceText("main input[type=search]", "fresh@h9 was mapped to");
        browser.awaitText(".bar [role=status]", "1 event,");
        replaceText("main input[type=search]", "millis");
        browser.awaitText("main", "No event matches.");
    }

    @Test
    void pageWithoutItsPeer_saysThatItIsOutOfDate() throws Exception {
        try (RunningPeer alone = RunningPeer.start(temp.resolve("alone"), Map.of())) {
            browser.load(alone, "/");
            browser.awaitText("#strip dl", "Hosts1 up");
            assertThat(browser.eval("document.body.innerText")).asString().doesNotContain("known");
        }
        browser.until("document.body.innerText.includes('shows the last known state')");
        browser.leave(); // the browser logs that the peer is away
    }
}
