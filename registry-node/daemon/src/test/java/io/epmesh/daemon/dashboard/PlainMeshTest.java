package io.epmesh.daemon.dashboard;

import static io.epmesh.daemon.SessionWrites.addMapping;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.session.MeshClient;
import io.epmesh.daemon.RunningPeer;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the dashboard of a mesh without relays in a real browser.
@Tag("integration")
class PlainMeshTest extends DashboardFixture {
    private static final String LONG =
            "a_node_with_a_very_long_name@a-host-with-a-long-name.example";

    @AutoClose
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static MeshOfThree mesh;

    @BeforeAll
    static void start() throws Exception {
        mesh = MeshOfThree.plain(temp);
        for (String node : List.of("rabbit@h1", "rabbit@h2", "rabbit@h3", "web@h2")) {
            mesh.register(node);
        }
        try (MeshClient session = mesh.peer(0).session()) {
            addMapping(session, "db@h3", Optional.of("127.0.0.1"), mesh.closedPort());
            addMapping(session, LONG, Optional.of("127.0.0.1"), mesh.closedPort());
        }
    }

    /// Loads a view and waits for the status. After five status requests in a row a peer answers
    /// only every 2 s, so tests load the page as rarely as possible.
    private static void show(RunningPeer peer, String hash) throws Exception {
        browser.load(peer, hash);
        browser.until("/Peers agree[^–]/.test(document.querySelector('#strip')?.textContent)");
    }

    @Test
    void map_showsGossipOfThisPeerOnly_andSharedNames() throws Exception {
        show(mesh.peer(1), "/");
        browser.awaitTexts(".map .gossip title", "h2 and h1: peers agree|h2 and h3: peers agree");
        browser.awaitText(".shared li", "rabbit.epmesh.internal");
        browser.awaitText(".shared li", "h1, h2, h3");
        browser.eval("document.querySelector('.shared li').dispatchEvent(new Event('mouseenter'))");
        browser.awaitTexts(".map .lit .name", "rabbit|rabbit|rabbit");
        assertThat(browser.texts(".map .cable")).isEmpty();
        browser.go("/node/rabbit@h1");
        browser.awaitText(".facts", "rabbit.epmesh.internal");
        browser.awaitText(".facts", "rabbit@h2, rabbit@h3");
    }

    @Test
    void cuts_areOfferedOnlyWhereThereIsARelay() throws Exception {
        show(mesh.peer(0), "/");
        browser.awaitText(".panel", "No peer has a relay");
        assertThat(browser.texts(".map [role=button]")).isEmpty();
        assertThat(browser.eval("document.body.innerText"))
                .asString()
                .doesNotContain("Cuts in force", "Click hosts");
        RunningPeer fourth = mesh.another("h4", Map.of(ConfigurationKey.RELAY, "all"));
        try (MeshClient session = fourth.session()) {
            browser.click("#pick-h1");
            browser.click("#pick-h2");
            browser.click("#pick-h2");
            browser.awaitText(".panel", "Neither side has a relay");
            assertThat(browser.eval("document.getElementById('give').disabled")).isEqualTo(true);
            browser.click("#pick-h4");
            browser.until("!document.getElementById('give').disabled");
            browser.awaitText(".panel", "This peer has no relay, so it sees no cables");
            session.leave();
        }
        fourth.awaitEnd();
        browser.until("!document.querySelector('.map [role=button], .map .picked')");
    }

    @Test
    void mapping_isShownAsMappedRatherThanUp() throws Exception {
        show(mesh.peer(2), "/");
        browser.awaitText(".map title", "db@h3: mapped to 127.0.0.1:");
        browser.awaitText(".map .note", "1 node, 1 mapping");
        browser.go("/names");
        browser.awaitTexts("tr:not([hidden]) .state", "◇mapped|◇mapped|●up|●up|●up|●up");
        browser.go("/node/db@h3");
        browser.awaitTexts(".facts .state", "◇mapped");
        assertThat(browser.texts(".facts dt"))
                .doesNotContain("Protocol versions", "Type", "Part after the @");
    }

    @Test
    void phone_showsTheMapInFullSize_andPeersWithoutScrolling() throws Exception {
        try {
            show(mesh.peer(0), "/peers");
            for (int width : List.of(1280, 390, 320)) {
                browser.go("/peers");
                browser.size(width, 800);
                browser.go("/");
                browser.awaitText(".map title", LONG);
                assertThat(browser.eval(Scripts.UNREADABLE)).as("%d pixels", width).isEqualTo("");
                assertThat(browser.eval(Scripts.BEHIND)).as("%d pixels", width).isEqualTo("");
            }
            browser.go("/peers");
            browser.awaitText("tbody", "h3");
            assertThat(
                            browser.eval(
                                    "[...document.querySelectorAll('html, main, .wide')]"
                                            + ".some(e => e.scrollWidth > e.clientWidth)"))
                    .isEqualTo(false);
        } finally {
            browser.size(1280, 800);
        }
    }

    @Test
    void shortLivedNodes_areCollapsedIntoOneExpandableLine() throws Exception {
        show(mesh.peer(0), "/events");
        for (int i = 1; i <= 3; i++) {
            NodeName tool = new NodeName("cli" + i);
            EpmdResult.OfAlive alive =
                    mesh.peer(0).epmd().alive(tool, PortInfo.ofErlangNode(mesh.closedPort()));
            browser.awaitText("ol.events li", "registeredcli" + i);
            ((EpmdResult.Registered) alive).connection().close();
            browser.awaitText("ol.events summary", i + " short-lived node");
        }
        assertThat(browser.texts("ol.events .alarm")).doesNotContain("lost");
        assertThat(browser.texts("ol.events li[id]"))
                .contains("registeredweb@h2")
                .doesNotContain("cli1");
        browser.click("ol.events summary");
        browser.until("document.querySelectorAll('details li[id]').length === 6");
        Object link = browser.eval("document.querySelector('details .here').hash.slice(1)");
        show(mesh.peer(0), String.valueOf(link));
        browser.awaitText("details[open] li.at", "lostcli3@h1");
    }

    /// A node counts as short-lived only if this peer saw it start, and saw it end soon after.
    @Test
    void otherNodes_areNotFolded() throws Exception {
        show(mesh.peer(1), "/events");
        String script =
                """
                import('/fold.js').then(({shortLives}) => [
                  'registered:5 named:6 lost:7', 'registered:5 lost:40', 'adopted:5 lost:7',
                  'peer-up:5 registered:5 lost:7', 'registered:5 peer-left:7 lost:7',
                  'registered:5 orphaned:6 lost:7',
                ].map((story) => shortLives(story.split(' ').map((it) => it.split(':')).map(
                  ([kind, second]) => ({kind, millis: second * 1000, peer: 'p',
                    node: kind.startsWith('peer-') ? undefined : 'a@h1'}))).size).join())
                """;
        assertThat(browser.eval(script)).isEqualTo("3,0,0,0,0,0");
    }

    /// A directory named `inetrc` makes the write fail. The path contains HTML, which must not be
    /// rendered.
    @Test
    void peerThatHasNotJoined_andCannotWriteAFile_saysBoth() throws Exception {
        String nobody = "127.0.0.1:" + mesh.closedPort();
        Path data = temp.resolve("<img src=x>");
        Path inetrc = Files.createDirectories(data.resolve("inetrc"));
        Map<ConfigurationKey, String> settings =
                Map.of(ConfigurationKey.JOIN, nobody, ConfigurationKey.DATA_DIR, data.toString());
        try (RunningPeer alone = mesh.another("h9", settings)) {
            show(alone, "/");
            assertThat(browser.texts("#strip")).contains("not joined").doesNotContain("yes");
            browser.awaitText("main .joining", nobody);
            browser.awaitText("main .unwritten li", inetrc + " (");
            browser.awaitText("main .unwritten li", "so nodes may start with old resolver");
            browser.awaitText("#strip dd.alarm", "1 file cannot be written");
            assertThat(browser.eval("document.images.length")).isEqualTo(0.0);
            assertThat(browser.texts(".panel > :not([hidden])")).doesNotContain("No peer has");
            browser.go("/peers");
            browser.awaitText("main .joining", nobody);
            assertThat(browser.texts("section[aria-label=Agreement] p"))
                    .isEqualTo("Unknown until this peer has joined.");
            browser.awaitText("main .unwritten", "This peer cannot write 1 file.");
            browser.open("about:blank");
        }
    }

    @Test
    void eventsView_newEvents_keepScrollPosition() throws Exception {
        browser.load(mesh.peer(1), "/events");
        browser.awaitText("ol.events li", "started");
        String more =
                """
                import('/mesh.js').then(({mesh}) => {
                  const one = mesh.events.at(-1);
                  for (let i = 0; i < 100; i++) {
                    mesh.events.push({...one, id: `x-${mesh.events.length}`, kind: 'registered'});
                  }
                  document.querySelector('.bar input').dispatchEvent(new Event('input'));
                })
                """;
        browser.eval(more);
        browser.eval("void (document.querySelector('main').scrollTop = 900)");
        String read =
                "[...document.querySelectorAll('ol.events li[id]')].map((e) =>"
                        + " [e.id, Math.round(e.getBoundingClientRect().top)]).find(([, top]) =>"
                        + " top > 300).join(' ')";
        Object before = browser.eval(read);
        browser.eval(more);
        assertThat(browser.eval(read)).isEqualTo(before);
    }
}
