package io.epmesh.daemon.dashboard;

import static io.epmesh.daemon.SessionWrites.addMapping;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.api.RelayClient;
import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.Sides;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.PeerCalls;
import io.epmesh.base.TestPorts;
import io.epmesh.daemon.RunningPeer;
import io.epmesh.epmd.client.AliveConnection;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.gossip.WriteOutcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/// Tests the dashboard of a mesh of three peers in a real browser.
///
/// Each page load requests the status and the cables, and after five such requests a peer answers
/// only every 2 s. So each test loads the page once, and uses h2 if it needs neither answer, which
/// spares the other peers' rate limits.
@Tag("integration")
class DashboardTest extends DashboardFixture {
    private static final String HOSTILE = "<img/src=x/onerror=\"window.pwned=1\">'&amp;";

    @AutoClose
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static MeshOfThree mesh;

    @BeforeAll
    static void start() throws Exception {
        mesh = new MeshOfThree(temp);
        for (String node : List.of("a@h1", "b@h2", "c@h3", "d@h1", "e@h2", "f@h3")) {
            mesh.register(node);
        }
    }

    @BeforeEach
    void reset() throws Exception {
        browser.clearLog();
    }

    private static void show(String host, String view) throws Exception {
        browser.load(mesh.peerOf(host), view);
        browser.authorize(mesh.peerOf(host));
        browser.until("document.querySelector('#strip dl')");
    }

    @Test
    void overview_showsAMeshOfThree_atRest() throws Exception {
        show("h1", "/");
        browser.awaitText("#strip dl", "Hosts3 up");
        browser.awaitText("#strip dl", "Peers agreeyes");
        browser.until(
                "[...document.querySelectorAll('.map .label')].map(e => e.textContent).join('')"
                        + ".includes('f')");
        browser.awaitTexts(".map .title", "h1|h2|h3");
        browser.until("!document.querySelector('#strip .alarm')");
    }

    @Test
    void names_comeAndGo_withoutReload() throws Exception {
        show("h2", "/names");
        browser.awaitText("td.node", "a@h1");
        EpmdResult.OfAlive alive =
                mesh.peer(2).epmd().alive(new NodeName("fresh"), PortInfo.ofErlangNode(9_100));
        AliveConnection fresh = ((EpmdResult.Registered) alive).connection();
        browser.awaitText("td.node", "fresh@h3");
        fresh.close();
        browser.until(
                "![...document.querySelectorAll('tr:not([hidden]) td.node')]"
                        + ".some(e => e.textContent === 'fresh@h3')");
        browser.go("/events");
        browser.click("ol.events summary");
        browser.awaitText("ol.events li", "registeredfresh@h3");
        browser.awaitText("ol.events li", "lostfresh@h3 ended");
        browser.awaitText("#strip dd", "ago: a node ended");
    }

    @Test
    void search_byKey_filters_andSortsByHeader() throws Exception {
        show("h2", "/");
        browser.awaitText("#strip dl", "Peers agree");
        browser.eval("document.activeElement.blur()");
        browser.type("/");
        browser.type("@h2");
        browser.awaitText("h1", "Names");
        browser.awaitText(".bar [role=status]", "2 of ");
        browser.awaitTexts("tr:not([hidden]) td.node", "b@h2|e@h2");
        browser.eval("[...document.querySelectorAll('th button')][0].click()");
        browser.until("document.querySelector('td.node').textContent === 'e@h2'");
        assertThat(browser.eval("document.querySelector('th').getAttribute('aria-sort')"))
                .isEqualTo("descending");
        browser.eval("[...document.querySelectorAll('th button')][0].click()");
        browser.type(Keys.ESCAPE);
        browser.until("document.getElementById('search').value === ''");
    }

    @Test
    void peersView_healthyMesh_showsMeasurementsAndAgreement() throws Exception {
        show("h3", "/peers");
        browser.until(
                """
                [...document.querySelectorAll('section[aria-label=Peers] tbody tr')].filter(row =>
                  / s$| min/.test(row.cells[4].textContent) && / ms$/.test(row.cells[5].textContent)
                  && row.cells[7].textContent === 'none' && / MiB$/.test(row.cells[9].textContent)
                  && row.cells[10].textContent === 'same').length === 2
                """);
        browser.awaitText("section[aria-label=Agreement] p", "All 3 peers agree.");
    }

    @Test
    void narrowScreen_needsNoScrollingToTheSide() throws Exception {
        browser.size(390, 844);
        try {
            show("h2", "/");
            browser.awaitText(".map .title", "h3");
            for (String view : List.of("/", "/names", "/peers", "/events", "/node/a@h1")) {
                browser.go(view);
                browser.awaitText("#strip dl", "Peers agree");
                assertThat((Double) browser.eval("document.documentElement.scrollWidth"))
                        .as(view)
                        .isLessThanOrEqualTo(390);
                assertThat(
                                browser.eval(
                                        "document.querySelector('header').getBoundingClientRect()"
                                                + ".right <= 390"))
                        .as(view)
                        .isEqualTo(true);
            }
        } finally {
            browser.size(1280, 800);
        }
    }

    @Test
    void hostileName_isText_everywhere() throws Exception {
        try (MeshClient session = mesh.peer(0).session()) {
            String node = HOSTILE + "@h1";
            addMapping(session, node, Optional.of("127.0.0.1"), 8_001);
            show("h2", "/names");
            browser.awaitText("td.node", HOSTILE);
            browser.go("/");
            browser.awaitText(".map title", "<img");
            browser.go("/events");
            browser.awaitText("ol.events .what", HOSTILE);
            browser.eval(
                    "location.hash = '#/node/' + encodeURIComponent(%s)"
                            .formatted(Browser.quote(node)));
            browser.awaitText("h1.name", HOSTILE);
            assertThat(browser.eval("document.querySelectorAll('img').length")).isEqualTo(0.0);
            assertThat(browser.eval("window.pwned ?? 'no'")).isEqualTo("no");
            session.removeMapping(node);
        }
    }

    @Test
    void partition_isMadeAndHealed_fromTheMap() throws Exception {
        try (MeshOfThree.Connection cable = mesh.connect("a@h1", "c@h3")) {
            cutAndHeal(cable, "h1");
        }
        browser.go("/events");
        browser.awaitText(
                "ol.events li", "cables between *@h1 and *@h3 were cut (traffic blocked, for ");
        browser.awaitText("ol.events li", "slowdown between *@h1 and *@h3 was removed");
    }

    @Test
    void partition_ofOrdinaryNodes_isMadeAndHealedToo() throws Exception {
        try (MeshOfThree.Connection cable = mesh.dial("a@h1", "c@h3")) {
            cutAndHeal(cable, "h3");
        }
    }

    /// @param cable the only connection in the mesh, between h1 and h3
    /// @param host where the dashboard is opened
    private static void cutAndHeal(MeshOfThree.Connection cable, String host) throws Exception {
        assertThat(cable.carries()).isTrue();
        show(host, "/");
        browser.awaitText(".map .tagtext", "1 cable");
        browser.click("#pick-h1");
        browser.click("#pick-h3");
        browser.click("#pick-h3");
        browser.awaitText(".side", "h3");
        browser.click("#give");
        browser.awaitText("dialog p", "Cut traffic between h1 and h3, for 2 minutes");
        browser.click("#yes");
        browser.awaitText("#said", "Cut.");
        assertThat(cable.isSilent()).isTrue();
        browser.awaitText(".map .tagtext", "✂ 1 cable cut");
        browser.awaitText("#strip dd.alarm", "✂ 1");
        browser.awaitText(".rules small", "left, set on " + host);

        browser.click("#fixall");
        browser.awaitText("#said", "Fixed.");
        assertThat(cable.carries()).isTrue();
        browser.until("!document.querySelector('.map .tagtext.cut')");
    }

    @Test
    void cable_thatTwoRelaysList_countsOnce() throws Exception {
        show("h1", "/");
        browser.awaitText("#strip dl", "Cuts in force0"); // only a poll can find the cable now
        try (MeshOfThree.Connection _ = mesh.connect("a@h1", "b@h2")) {
            browser.awaitText(".panel", "Cables: 1 (all open)");
            browser.awaitText(".panel", "0 of 1 would survive a restart of a peer.");
            assertThat(browser.texts(".panel")).doesNotContain("epmesh.internal"); // dns is off
        }
    }

    /// Covers both directions after h6 has stopped. The relay of h1 still lists the cable from h6,
    /// as it would if h6 were unplugged. Only the relay of h6 listed the cable to h6, and the page
    /// must not drop that cable.
    @Test
    void cables_ofASilentHost_areUnknown_whoeverOpenedThem() throws Exception {
        try (MeshOfThree.Connection _ = mesh.dial("x@h6", "a@h1")) {
            show("h1", "/");
            RunningPeer sixth = mesh.another("h6", Map.of());
            mesh.register("y@h6", sixth);
            try (MeshOfThree.Connection _ = mesh.dial("d@h1", "y@h6", sixth);
                    sixth) {
                browser.awaitTexts(".map .tagtext:not(.of-gossip)", "2 cables");
            }
            // "At least" shows that the page has a list of cables from after the end of h6.
            browser.awaitText(".panel", "Cables: at least 2 (2 unknown)");
            browser.awaitText(".map .tagtext", "2 cables unknown");
            browser.awaitText("#strip", "1 not answering");
            browser.awaitText("#strip dl", "Peers agree3 of 4 (the other is not answering)");
            assertThat(mesh.peer(0).get("/api/v1/cables"))
                    .containsPattern("\"orphaned\":\\[\\{\"id\":\"[^\"]+\",\"host\":\"h6\"}]");
            browser.go("/node/a@h1");
            browser.awaitText("section[aria-label=Cables] li", "x@h6 ?unknown");
            browser.go("/node/d@h1");
            browser.awaitText("section[aria-label=Cables] li", "y@h6 ?unknown");

            show("h2", "/"); // a new page, which has seen no cable from its host to h6
            browser.awaitText(".map title", "h2 and h6: cables unknown");
            browser.awaitText(".panel", "No answer from h6, so there may be more cables");
        } finally {
            session(it -> it.write(PeerCalls.FORGET, "h6"));
        }
        browser.until("!document.querySelector('.map .cable.unknown')");
    }

    /// A cable between two hosts must not be drawn behind a third host, which would then appear to
    /// be connected to both.
    @Test
    void cables_atAnyScreenWidth_areNotDrawnBehindHosts() throws Exception {
        List<String> others = List.of("x@far1", "x@far2", "x@far3", "x@far4");
        try {
            for (String other : others) {
                session(it -> addMapping(it, other, Optional.of("192.0.2.1"), 8_001));
            }
            show("h2", "/");
            browser.awaitText(".map .title", "far4");
            String rules =
                    """
                    import('/mesh.js').then(({mesh}) => {
                      const all = [...document.querySelectorAll('.map .title')].map(e => e.textContent);
                      const cut = {effect: 'stall'};
                      const cuts = all.flatMap((low, i) => all.slice(i + 1).map((high) =>
                        ({low: '*@' + low, high: '*@' + high, lowToHigh: cut, highToLow: cut, writer: 'h1'})));
                      Object.defineProperty(mesh, 'cables', {configurable: true,
                        get: () => ({cuts, cables: [], silent: [], at: Date.now()}), set: () => {}});
                      return cuts.length;
                    })
                    """;
            assertThat(browser.eval(rules)).isEqualTo(21.0);
            for (int width : List.of(1280, 390)) {
                browser.size(width, 800);
                browser.click("#pick-h1"); // redraws the map
                browser.until("document.querySelectorAll('.map .cable.cut').length === 21");
                assertThat(browser.eval(Scripts.BEHIND))
                        .as("%d pixels".formatted(width))
                        .isEqualTo("");
                assertThat(browser.eval("document.querySelectorAll('.map .tag.cut').length"))
                        .isEqualTo(21.0);
            }
        } finally {
            browser.size(1280, 800);
            for (String other : others) {
                session(it -> it.removeMapping(other));
            }
        }
    }

    private static void session(Consumer<MeshClient> does) throws Exception {
        try (MeshClient session = mesh.peer(0).session()) {
            does.accept(session);
        }
    }

    @Test
    void refusedRule_saysWhy_forAWhile() throws Exception {
        show("h1", "/");
        browser.awaitText(".map .title", "h3");
        browser.click("#pick-h1");
        browser.click("[id='pick-a@h1']");
        browser.click("[id='pick-a@h1']");
        browser.click("#give");
        browser.click("#yes");
        browser.awaitText("#said", "Error: ");
        browser.clearLog(); // the browser logs the answer 409
        browser.eval("void (Date.now = () => new Date().getTime() + 60000)");
        browser.until("document.querySelector('#said').textContent === ''");
    }

    @Test
    void fixButton_removesOnlyItsOwnRule() throws Exception {
        show("h3", "/");
        browser.eval(
                """
                import('/write.js').then(async ({write}) => {
                  await write('POST', 'cables/slow', {left: ['h1'], right: ['h2'], latency: '5ms'});
                  await write('POST', 'cables/cut', {left: ['a@h1', 'd@h1'], right: ['b@h2']});
                })
                """);
        try {
            browser.awaitTexts(".rules .pair", "◒ *@h1 and *@h2|✂ a@h1, d@h1 and b@h2");
            browser.click(".rules button");
            browser.awaitTexts(".rules .pair", "✂ a@h1, d@h1 and b@h2");
        } finally {
            session(it -> new RelayClient(it).fix(Optional.empty()));
        }
    }

    @Test
    void bandwidthLimit_isShownWithItsRule() throws Exception {
        show("h3", "/");
        browser.eval(
                """
                import('/write.js').then(async ({write}) => {
                  await write('POST', 'cables/slow', {left: ['h1'], right: ['h2'], bandwidth: '12Mbit/s'});
                })
                """);
        try {
            browser.awaitTexts(".rules .pair", "◒ *@h1 and *@h2");
            assertThat(
                            browser.eval("document.querySelector('.rules small').textContent")
                                    .toString())
                    .contains("traffic limited to 1.5MB/s,");
        } finally {
            session(it -> new RelayClient(it).fix(Optional.empty()));
        }
    }

    /// The list was once rebuilt each second to update the time left, and the focus was lost.
    @Test
    void rule_keepsTheFocus_whileItsTimeRunsDown() throws Exception {
        RuleRequest cut =
                new RuleRequest(
                        Sides.parse(List.of("h1"), List.of("h2")),
                        Effect.stall(),
                        false,
                        RuleRequest.lasts("179s")); // the longest time that is shown in seconds
        session(it -> new RelayClient(it).cut(cut));
        try {
            show("h1", "/");
            String left = "document.querySelector('.rules small')?.textContent";
            browser.until(left + "?.includes('left')");
            browser.eval("document.querySelector('.rules button').focus()");
            Object before = browser.eval(left);
            browser.eval("clock.pass(1000)");
            browser.until(left + " !== " + Browser.quote(String.valueOf(before)));
            assertThat(browser.eval("document.activeElement.textContent")).isEqualTo("fix");
        } finally {
            session(it -> new RelayClient(it).fix(Optional.empty()));
        }
    }

    @Test
    void namesView_tenThousandNames_rendersFewRows() throws Exception {
        show("h2", "/names");
        browser.awaitText("td.node", "a@h1");
        Object names =
                browser.eval(
                        """
                        import('/mesh.js').then(({mesh, listen}) => {
                          const one = [...mesh.names.values()][0];
                          for (let i = 0; i < 10000; i++) {
                            const node = `n${String(i).padStart(5, '0')}@h9`;
                            mesh.names.set(node, {...one, node});
                          }
                          return mesh.names.size;
                        })
                        """);
        assertThat((Double) names).isGreaterThanOrEqualTo(10_006);
        browser.eval("document.querySelector('th button').click()");
        browser.eval("document.querySelector('th button').click()");
        browser.until("document.querySelector('.scroll').scrollHeight > 250000");
        browser.eval("document.querySelector('.scroll').scrollTop = 1e9");
        browser.awaitText("tr:not([hidden]) td.node", "n09999@h9");
        assertThat((Double) browser.eval("document.querySelectorAll('tbody tr').length"))
                .isLessThan(100);
    }

    @Test
    void rule_withOperatorFile_needsToken() throws Exception {
        Path file = Files.writeString(temp.resolve("operator"), "0123456789abcdef");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        RunningPeer guarded =
                mesh.another("h5", Map.of(ConfigurationKey.OPERATOR_FILE, file.toString()));
        browser.open("http://127.0.0.1:%d/".formatted(guarded.httpPort()));
        browser.awaitText(".map .title", "h3");
        browser.click("#pick-h1");
        browser.click("#pick-h2");
        browser.click("#pick-h2");
        browser.click("#give");
        browser.click("#yes");
        browser.until("document.activeElement.id === 'token'");
        browser.type("wrong-wrong-wrong-1");
        browser.click("#yes");
        browser.awaitText("#said", "Error: not authorized");
        browser.click("#give");
        browser.click("#yes");
        browser.until("document.activeElement.id === 'token'");
        browser.type("0123456789abcdef");
        browser.click("#yes");
        browser.awaitText("#said", "Cut.");
        browser.click("#fixall");
        browser.awaitText("#said", "Fixed.");
        browser.leave(); // the browser logs the answers 403
        try (MeshClient session = guarded.session()) {
            assertThat(session.leave()).isEqualTo(new WriteOutcome.Done());
        }
        guarded.awaitEnd();
    }

    @Test
    void views_haveAriaLandmarksAndLabels() throws Exception {
        show("h2", "/");
        browser.awaitText(".map .title", "h3");
        for (String view : List.of("/", "/names", "/peers", "/events", "/node/a@h1")) {
            browser.go(view);
            browser.awaitText("#strip dl", "Peers agree");
            assertThat(
                            browser.eval(
                                    "['header', 'nav[aria-label]', 'main', 'section[aria-label]']"
                                            + ".filter(e => !document.querySelector(e)).join()"))
                    .isEqualTo("");
            assertThat(browser.eval(Scripts.UNNAMED)).as(view).isEqualTo("");
        }
    }

    @Test
    void page_hasStrictContentSecurityPolicy() throws Exception {
        show("h2", "/");
        assertThat(browser.eval("fetch('/').then(r => r.headers.get('content-security-policy'))"))
                .asString()
                .startsWith("default-src 'none'; script-src 'self';");
    }

    @Test
    void peerThatIsStartedAgain_isFoundAgain() throws Exception {
        int port = TestPorts.reserve();
        var http = Map.of(ConfigurationKey.HTTP, "127.0.0.1:" + port);
        RunningPeer fourth = mesh.another("h4", http);
        browser.open("http://127.0.0.1:%d/".formatted(port));
        browser.awaitText("#strip dl", "Hosts4 up");
        fourth.close();
        browser.awaitText("#link", "no answer from the peer for");
        RunningPeer again = mesh.another("h4", http);
        browser.until("document.getElementById('link').textContent === ''");
        browser.awaitText("#strip dl", "Hosts4 up");
        browser.leave(); // the browser logs that the peer is away
        try (MeshClient session = again.session()) {
            assertThat(session.leave()).isEqualTo(new WriteOutcome.Done());
        }
        again.awaitEnd();
    }
}
