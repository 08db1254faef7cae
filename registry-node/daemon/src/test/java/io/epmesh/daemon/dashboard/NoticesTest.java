package io.epmesh.daemon.dashboard;

import static io.epmesh.base.Polling.await;
import static io.epmesh.daemon.SessionWrites.addMapping;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.api.session.MeshClient;
import io.epmesh.core.adoption.ListeningNode;
import io.epmesh.core.local.SelfDescription;
import io.epmesh.core.session.RegisteringClient;
import io.epmesh.daemon.RunningPeer;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests in a real browser that the dashboard reports what is wrong, and only while it is wrong.
@Tag("integration")
class NoticesTest extends DashboardFixture {
    @AutoClose
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static MeshOfThree mesh;

    @BeforeAll
    static void start() throws Exception {
        mesh = new MeshOfThree(temp);
    }

    /// The text comes from the node, so HTML in it must not be rendered.
    @Test
    void nodeThatCannotConnect_isShownWithItsRemedy() throws Exception {
        try (RegisteringClient node = new RegisteringClient(mesh.peer(1).epmdPort())) {
            assertThat(
                            node.reports(
                                    new ConfigurationProblem(
                                            "a@h1", "cookie", "<img src=x>", "Fix it.")))
                    .isTrue();
            browser.load(mesh.peer(1), "/");
            browser.awaitText("main .mistakes li", "<img src=x>.");
            browser.awaitText("#strip dd.alarm", "1 cannot connect");
            browser.go("/peers");
            browser.awaitText("main .mistakes", "Fix it.");
        }
    }

    /// Other hosts list a node under an assumed name, until it turns out to have a loopback name.
    @Test
    void remoteLoopbackNode_isShownAsLostOnlyAfterItExits() throws Exception {
        browser.load(mesh.peerOf("h1"), "/events");
        browser.awaitText("#strip dl", "Hosts3 up");
        try (ListeningNode node =
                ListeningNode.at(
                        new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                        new SelfDescription("solo", "localhost", 7))) {
            node.freeze();
            PortInfo port = PortInfo.ofErlangNode(node.address().getPort());
            var alive = mesh.peerOf("h2").epmd().alive(new NodeName("solo"), port);
            await("h1 lists the assumed name")
                    .until(() -> mesh.peerOf("h1").get("/api/v1/names").contains("solo@h2"));
            node.thaw();

            browser.awaitText("ol.events li", "previously shown as solo@h2, listed only on h2");
            assertThat(browser.texts("ol.events li")).doesNotContain("lostsolo");
            ((EpmdResult.Registered) alive).connection().close();
        }
        browser.until(
                "/lostsolo@localhost|short-lived nodes?: solo@localhost/.test(main.textContent)");
        browser.go("/node/solo@localhost");
        assertThat(browser.texts("section[aria-label=History]"))
                .contains("has no event of this name");
    }

    @Test
    void header_showsTheMeshsName_andPeersListsTheLivingFirst() {
        browser.load(mesh.peerOf("h3"), "/peers");
        browser.awaitText("#mesh-name", "mesh test");
        browser.awaitText("#strip dl", "Hosts3 up");
        // The page is told that h1 is dead, because the other tests need it alive.
        browser.eval(
                """
                (window.realFetch = fetch, window.fetch = async (...request) => {
                  const response = await realFetch(...request);
                  if (request[0] !== '/api/v1/peers') return response;
                  const {peers} = await response.json();
                  peers.find((peer) => peer.hosts[0] === 'h1').state = 'orphaned';
                  return Response.json({peers});
                }, true)
                """);
        browser.awaitTexts("td[data-title=Host]", "h3 this peer|h2|h1");
    }

    @Test
    void peersAndMap_countTheSameNodes() throws Exception {
        mesh.register("a@h3");
        try (RegisteringClient node = new RegisteringClient(mesh.peerOf("h3").epmdPort())) {
            node.register("b@127.0.0.1", mesh.closedPort(), Optional.empty(), Optional.empty());
            browser.load(mesh.peerOf("h2"), "/");
            browser.awaitText(".map title", "h3, 1 node");
            browser.go("/peers");
            browser.awaitText("td[data-title=Nodes]", "1 (and 1 not listed here)");
        }
    }

    @Test
    void conflictOfMappings_showsOnEachTab_untilItIsSettled() throws Exception {
        try (RunningPeer apart = mesh.another("h4", Map.of(ConfigurationKey.JOIN, "none"))) {
            map(apart, "db@far", 9001);
            map(apart, "mq@far", 9001);
        }
        RunningPeer peer = mesh.peerOf("h3");
        for (String node : List.of("app@far", "db@far", "mq@far")) {
            map(peer, node, 9002);
        }
        browser.load(peer, "/");
        browser.awaitText(".map .title", "far");
        RunningPeer joined = mesh.another("h4", Map.of());
        try (MeshClient session = joined.session()) {
            for (String view : List.of("/names", "/peers", "/events", "/")) {
                browser.go(view);
                browser.awaitText("#strip .alarm", "◆ 2 in conflict");
            }
            browser.click("#strip .alarm a");
            browser.awaitTexts("tr:not([hidden]) td.node", "db@far|mq@far|app@far");
            browser.go("/names");

            map(peer, "db@far", 9003);
            browser.awaitText("#strip .alarm", "◆ 1 in conflict");
            try (MeshClient here = peer.session()) {
                here.removeMapping("mq@far");
            }
            browser.until("!document.querySelector('#strip a[href$=mappings]')");
            session.leave();
        }
        joined.awaitEnd();
    }

    @Test
    void mappingNotes_missingFields_areNotShownAsUndefined() throws Exception {
        mesh.register("both@h1");
        try (MeshClient session = mesh.peerOf("h1").session()) {
            addMapping(session, "both@h1", Optional.of("127.0.0.1"), mesh.closedPort());
            addMapping(session, "plain@localhost", Optional.empty(), 9001);
            try {
                browser.load(mesh.peerOf("h1"), "/mappings");
                browser.awaitText("td.node", "plain@localhost");
                assertThat(browser.texts("td")).doesNotContain("undefined");
                browser.awaitText("td", "◆ conflicts with a registration");
            } finally {
                session.removeMapping("both@h1");
                session.removeMapping("plain@localhost");
            }
        }
    }

    @Test
    void errorOfAFailedFix_goesAway() throws Exception {
        browser.load(mesh.peerOf("h1"), "/");
        browser.click("#pick-h1");
        browser.eval(
                """
                const real = window.fetch;
                window.fetch = (path, options) => (path.endsWith('/fix')
                  ? Promise.reject(new TypeError('no network')) : real(path, options));
                undefined
                """);
        browser.click("#fix");
        browser.awaitText("#said", "Error: no answer from the peer");
        browser.eval("void (Date.now = () => new Date().getTime() + 60000)");
        browser.awaitTexts("#said", "");
    }

    private static void map(RunningPeer peer, String node, int port) throws Exception {
        try (MeshClient session = peer.session()) {
            addMapping(session, node, Optional.of("127.0.0.1"), port);
        }
    }
}
