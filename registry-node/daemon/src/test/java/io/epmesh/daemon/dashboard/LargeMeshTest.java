package io.epmesh.daemon.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.daemon.RunningPeer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openqa.selenium.Keys;

/// Tests the dashboard with more hosts than a test can start. One peer serves the page, and
/// [Scripts#FLEET] answers its requests.
@Tag("integration")
class LargeMeshTest extends DashboardFixture {
    private static final String FORTY = "hosts('mq', 30, 'rabbit'); hosts('web', 10, 'shop');";

    @AutoClose
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static RunningPeer peer;

    @BeforeAll
    static void start() throws Exception {
        peer = RunningPeer.start(temp.resolve("data"), Map.of());
        browser.load(peer, "/events");
        browser.awaitText("#strip dl", "Names0");
    }

    /// Opens a view of a new mesh.
    private static void show(String view, String fleet) throws Exception {
        browser.go("/events");
        browser.eval(Scripts.FLEET.formatted(fleet));
        browser.go(view);
    }

    private static void assertCards(String titles) throws Exception {
        assertThat(browser.texts(".map .title")).isEqualTo(titles);
    }

    @Test
    void smallMesh_hasACardForEachHost_inTheOrderOfItsNumber() throws Exception {
        show(
                "/",
                "hosts('mq', 3, 'app9', 'app10'); host('mq-10'); peer('mq-3').state = 'orphaned'");
        assertCards("mq-1|mq-2|mq-3|mq-10");
        assertThat(browser.texts(".map .name")).startsWith("app9|app10|");
    }

    @Test
    void healthyHosts_foldByTheNamesOfTheirNodes() throws Exception {
        show(
                "/",
                FORTY
                        + """
                        for (let i = 1; i <= 5; i++) host('job-' + i, 'worker' + i);
                        node('rabbitmqcli-7-rabbit@mq-5').since = new Date().toISOString();
                        host('db', 'mnesia');
                        """);
        assertCards("mq-1|29 hosts|10 hosts|5 hosts|db");
        assertThat(browser.texts(".map .folded .name"))
                .isEqualTo("rabbit|rabbitmqcli-7-rabbit|shop|worker*");
        assertThat(browser.texts(".map .folded .note")).contains("mq-2, mq-3, …", "×29");
        assertThat(browser.texts(".map .gossip title")).contains("mq-1 and 29 hosts: peers agree");
    }

    @Test
    void hostsWithoutNodes_saySo() throws Exception {
        show("/", FORTY + "host('idle-1'); host('idle-2');");
        assertCards("mq-1|29 hosts|10 hosts|2 hosts");
        assertThat(browser.texts(".map .folded .note")).contains("no nodes · idle-1, idle-2");
    }

    @Test
    void hostsWithNothingInCommon_takeFewCards() throws Exception {
        show("/", "for (const it of 'abcdefghijklmnopqrstuvwxyz') host(it, it)");
        assertCards("a|b|c|d|e|f|g|h|18 other hosts");
    }

    @Test
    void map_hostsWithProblems_comeFirst() throws Exception {
        show(
                "/",
                FORTY
                        + """
                        peer('web-9').state = 'orphaned';
                        status.silent.push(peer('web-7'));
                        for (let i = 1; i <= 10; i++) node(`a${i}@mq-20`);
                        node('z@mq-20').conflicting = true;
                        cable('rabbit@mq-9', 'rabbit@mq-10', 'stall');
                        """);
        assertCards("mq-1|web-9|web-7|mq-20|mq-9|mq-10|26 hosts|8 hosts");
        assertThat(browser.texts(".map .tagtext")).contains("✂ 1 cable cut", "no answer");
        assertThat(browser.texts(".map .gossip.agree")).as("the map is crowded").isEmpty();
        assertThat(browser.texts(".map title")).contains("z@mq-20: conflict");
    }

    @Test
    void hostThatIsCutFromAll_standsOutAlone() throws Exception {
        show("/", FORTY + "cluster('rabbit', (...ends) => ends.includes('rabbit@mq-7'))");
        assertCards("mq-1|mq-7|28 hosts|10 hosts");
        assertThat(browser.texts(".map title"))
                .contains("mq-7 and 28 hosts: ✂ 28 cables cut", "378 cables inside");
    }

    /// The header and the panel must both distinguish the number of cut rules from the number of
    /// cut cables.
    @Test
    void headerAndPanel_countTheSame() throws Exception {
        show(
                "/",
                """
                hosts('mq', 4, 'rabbit');
                cluster('rabbit', (...ends) => ends.includes('rabbit@mq-2'));
                const stall = {effect: 'stall'};
                cuts.push({low: '*', high: '*@mq-2', lowToHigh: stall, highToLow: stall, writer: 'mq-1'});
                """);
        browser.eval("new Promise(requestAnimationFrame)");
        assertThat(browser.texts("#strip dl"))
                .contains("|Cuts in force✂ 1|Cables6 (3 cut, 3 open)|");
        assertThat(browser.texts(".panel h2"))
                .contains("|Cables: 6 (3 cut, 3 open)|Cuts in force: ✂ 1|");
        browser.go("/names"); // this view does not poll the cables
        browser.until("!document.querySelector('#strip').textContent.includes('Cables')");
    }

    @Test
    void ruleOfManyPairs_isListedAndCountedOnce() throws Exception {
        show(
                "/",
                """
                hosts('mq', 2, 'a');
                const [stall, slow] = [{effect: 'stall'}, {effect: 'slow', latencyMs: 5}];
                const rule = (pairs, lowToHigh, highToLow = lowToHigh) =>
                  pairs.split(' ').forEach(([low, high]) =>
                    cuts.push({rule: pairs, low, high, lowToHigh, highToLow, writer: 'mq-1'}));
                rule('**', slow);
                rule('ac ad bc bd cd', stall);
                rule('eg eh fh fi gi', stall);
                rule('jl kl', {effect: 'open'}, stall);
                rule('mn mo no', slow);
                """);
        browser.awaitTexts(
                ".rules .pair",
                "◒ within *|✂ a, b | c | d|✂ e and g, h; f and h, i; g and i|✂ l to j, k"
                        + "|◒ within m, n, o");
        browser.awaitText(".panel h2", "Cuts in force: ✂ 3 (and 2 slowdowns)");
    }

    @Test
    void rule_doesNotHideTheCablesThatItLeavesAlone() throws Exception {
        show(
                "/",
                """
                hosts('mq', 3, 'a', 'b');
                cable('b@mq-1', 'b@mq-2');
                cable('b@mq-1', 'b@mq-3');
                status.silent.push(groups[0].peers.pop());
                const stall = {effect: 'stall'};
                ['a@mq-2', 'a@mq-3'].forEach((high) =>
                  cuts.push({low: 'a@mq-1', high, lowToHigh: stall, highToLow: stall, writer: 'mq-1'}));
                """);
        browser.awaitText(".map .tagtext", "✂ cut, 1 cable open");
        browser.awaitText(".map .tagtext", "✂ cut, 1 cable unknown");
    }

    @Test
    void peerThatIsOnlyLate_isNotSaidToDisagree() throws Exception {
        show(
                "/peers",
                "hosts('mq', 3); status.silent.push(groups[0].peers.pop()); status.converged = false");
        assertThat(browser.texts("#strip dd")).contains("unknown because 1 did not answer in time");
        assertThat(browser.texts("main p")).contains("not all peers answered in time");
    }

    @Test
    void ruleEvent_isShownAsSentence() throws Exception {
        show(
                "/names",
                """
                host('h');
                mesh.events = [{id: 'x-1', at: new Date().toISOString(), millis: Date.now(), kind: 'slowed',
                  low: 'a@h', high: 'b@h', 'low-to-high': 'slow-50-ms', 'high-to-low': 'open', for: '300s', by: 'h'}];
                """);
        browser.go("/events");
        assertThat(browser.texts("ol.events .what"))
                .isEqualTo(
                        "cables between a@h and b@h were slowed (traffic from a@h delayed by 50 ms,"
                                + " from b@h unchanged, for 5 min, done on h)");
    }

    @Test
    void histogram_hasAxesThatFitItsBars() throws Exception {
        show(
                "/names",
                """
                host('h');
                mesh.events = [[0], [9], [9, '97'], [500]].map(([second, more], i) => {
                  const at = new Date(2026, 0, 1, 12, 0, second);
                  return {id: 'x-' + i, at: at.toISOString(), millis: +at, kind: 'registered', node: 'a@h', more};
                });
                """);
        browser.go("/events");
        assertThat(browser.texts(".chart figcaption, .chart .unit"))
                .isEqualTo("Events per 10 s|Local time");
        assertThat(browser.texts(".chart .counts span")).isEqualTo("99|0");
        assertThat(browser.texts(".chart time")).isEqualTo("11:58:30|12:01:50|12:05:10|12:08:30");
        assertThat(browser.texts(".chart title"))
                .isEqualTo("99 events from 12:00:00 to 12:00:10|1 event from 12:08:20 to 12:08:30");
    }

    /// On a busy mesh, most status queries see a change that is still propagating.
    @Test
    void hostOutOfSync_leavesItsGroup_onlyIfThatLasts() throws Exception {
        String differs = FORTY + "differs('mq-7'); status.spells.differingMs = ";
        show("/", differs + 0);
        assertCards("mq-1|29 hosts|10 hosts");
        assertThat(browser.texts(".map .gossip title")).contains("1 of 29 with different data");
        show("/", differs + 9_000);
        assertCards("mq-1|mq-7|28 hosts|10 hosts");
    }

    @Test
    void group_opensByKeyboard_andItsHostsAndNodesCanBeChosen() throws Exception {
        show("/", FORTY);
        browser.eval("document.querySelector('.map [aria-expanded=false]').focus()");
        browser.type(Keys.ENTER);
        assertThat(browser.texts(".map .title")).startsWith("mq-1|29 hosts|mq-2|mq-3|");
        browser.click("#pick-mq-10");
        browser.click("[id='pick-rabbit@mq-2']");
        browser.click("[id='pick-rabbit@mq-2']");
        browser.type(" ");
        assertCards("mq-1|29 hosts|10 hosts");
        assertThat(browser.texts(".map .folded .badgetext")).isEqualTo("A|B");
        browser.click("#give");
        assertThat(browser.texts("dialog p")).contains("between mq-10 and rabbit@mq-2");
        browser.click("dialog button");
    }

    @Test
    void fiveHundredHosts_halfOfThemGone_areReadableAtEachWidth() throws Exception {
        show(
                "/",
                """
                hosts('mq', 12, 'rabbit'); hosts('web', 488, 'shop', '<img/src=x>');
                peers.slice(250).forEach((it) => { it.state = 'orphaned'; });
                cluster('rabbit', (...ends) => ends.includes('rabbit@mq-7'));
                cable('shop@web-1', 'rabbit@mq-2');
                """);
        assertCards("mq-1|250 hosts|mq-7|238 hosts|10 hosts");
        assertThat(browser.texts(".map .folded .name")).contains("<img/src=x>");
        browser.click("[aria-label^='10 hosts']");
        try {
            for (int width : List.of(1280, 390, 320)) {
                browser.size(width, 800);
                browser.click("#pick-mq-2"); // redraws the map
                assertThat(browser.eval(Scripts.UNREADABLE)).as("%d pixels", width).isEqualTo("");
                assertThat(browser.eval(Scripts.BEHIND)).as("%d pixels", width).isEqualTo("");
            }
        } finally {
            browser.size(1280, 800);
        }
    }

    @Test
    void tablesAndLists_sortNumbersAsNumbers() throws Exception {
        show("/names", "for (const i of [1, 10, 9]) host('mq-' + i, 'a')");
        String inOrder = "a@mq-1|a@mq-9|a@mq-10";
        assertThat(rows()).isEqualTo(inOrder);
        browser.click("th:nth-child(5) button");
        assertThat(rows()).as("by host").isEqualTo(inOrder);
        browser.go("/mappings");
        browser.awaitText(".bar", "3 mappings");
        assertThat(rows()).isEqualTo(inOrder);
        browser.go("/peers");
        assertThat(browser.texts("td:first-child")).isEqualTo("mq-1 this peer|mq-9|mq-10");
        assertThat(browser.texts(".group")).contains("mq-1, mq-9, mq-10");
        browser.go("/node/a@mq-1");
        assertThat(browser.texts(".facts")).contains("a@mq-9, a@mq-10");
        browser.go("/");
        assertThat(browser.texts(".shared li")).contains("mq-1, mq-9, mq-10");
    }

    /// The peer writes fractions of a second with three, six or nine digits.
    @Test
    void ages_sortByTime() throws Exception {
        show(
                "/names",
                """
                host('h');
                node('a@h').since = '2026-01-01T00:00:00.900Z';
                node('b@h').since = '2026-01-01T00:00:00.123456Z';
                """);
        browser.click("th:nth-child(7) button");
        assertThat(rows()).isEqualTo("b@h|a@h");
        browser.click("th button"); // the page remembers the column
    }

    /// Shows that the check for an empty browser log after each test can fail.
    @Test
    void pageErrorsAndWarnings_appearInBrowserLog() {
        browser.eval(
                """
                import('/fold.js').then(({fold}) => new Promise((done) => {
                  console.warn('a warning');
                  setTimeout(fold);
                  setTimeout(done);
                }))
                """);
        assertThat(browser.logEntries()).asString().contains("a warning", "Uncaught TypeError");
    }

    @Test
    void bothThemes_haveContrast() throws Exception {
        for (String theme : List.of("light", "dark")) {
            browser.theme(theme);
            Object worst = browser.eval(Scripts.CONTRAST);
            assertThat((Double) worst).as(theme).isGreaterThanOrEqualTo(4.5);
        }
        browser.theme("light");
    }

    /// The nodes of a table, after the frame that paints them.
    private static String rows() throws Exception {
        browser.eval("new Promise(requestAnimationFrame)");
        return browser.texts("tr:not([hidden]) td.node");
    }
}
