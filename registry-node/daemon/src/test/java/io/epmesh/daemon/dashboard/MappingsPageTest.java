package io.epmesh.daemon.dashboard;

import static io.epmesh.daemon.SessionWrites.addMapping;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.session.MeshClient;
import io.epmesh.daemon.RunningPeer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Adds and removes mappings in a real browser, at a peer that wants the operator's token.
@Tag("integration")
@ExtendWith(SharedBrowser.class)
class MappingsPageTest {
    private static final String TOKEN = "0123456789abcdef";
    private static final String NODE = "<b>a/?#%@h9";

    @TempDir private Path temp;

    @AfterEach
    void leave(Browser browser) {
        browser.leave();
    }

    @Test
    void mapping_isAddedReplacedAndRemoved(Browser browser) throws Exception {
        Path token = Files.writeString(Files.createTempFile(temp, "operator", ""), TOKEN);
        try (RunningPeer peer =
                RunningPeer.start(
                        temp.resolve("data"),
                        Map.of(ConfigurationKey.OPERATOR_FILE, token.toString()))) {
            browser.open("http://127.0.0.1:%d/#/mappings".formatted(peer.httpPort()));
            awaitText(browser, "0 mappings");
            add(browser, "70000");
            browser.until("document.activeElement.id === 'token'");
            browser.type(TOKEN);
            click(browser, "#yes");
            awaitText(browser, "Error: port: 70000");
            browser.clearLog(); // the browser logs the answers 403 and 400

            add(browser, "0x50");
            awaitText(browser, "Error: port (expected: a number");
            browser.clearLog();

            add(browser, "9001");
            awaitText(browser, NODE + "\t127.0.0.9:9001");
            click(browser, "#override");
            add(browser, "9002");
            click(browser, "#yes");
            awaitText(browser, "127.0.0.9:9002\toverrides");
            awaitText(browser, "Replaced " + NODE);
            assertThat(peer.get("/api/v1/mappings")).contains(NODE, "\"port\":9002");

            click(browser, "td button");
            click(browser, "#yes");
            awaitText(browser, "0 mappings");
            assertThat(peer.get("/api/v1/mappings")).doesNotContain(NODE);

            try (MeshClient other = peer.session()) {
                addMapping(other, "b@here", Optional.empty(), 9003);
            }
            awaitText(browser, "b@here");
            assertThat(browser.logEntries()).isEmpty();
        }
    }

    @Test
    void peerThatHasNotCaughtUp_warnsOnListsAndChanges(Browser browser) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
                RunningPeer peer =
                        RunningPeer.start(
                                temp.resolve("data"),
                                Map.of(
                                        ConfigurationKey.GOSSIP_ADDRESS,
                                        "127.0.0.1",
                                        ConfigurationKey.JOIN,
                                        "127.0.0.1:" + silent.getLocalPort()))) {
            browser.open("http://127.0.0.1:%d/#/mappings".formatted(peer.httpPort()));
            awaitText(browser, "Warning: this peer has not caught up");

            browser.authorize(peer);
            add(browser, "9001");
            awaitText(browser, "Changes on other hosts may still win.");

            browser.eval("location.hash = '#/'");
            browser.until("document.querySelector('.warning:not([hidden]) ~ .columns')");
            assertThat(browser.logEntries()).isEmpty();
        }
    }

    @Test
    void names_whileAPeerIsDown_warn(Browser browser) throws Exception {
        try (MeshOfThree mesh = MeshOfThree.plain(temp)) {
            browser.open("http://127.0.0.1:%d/#/names".formatted(mesh.peer(0).httpPort()));
            try (RunningPeer _ = mesh.another("h4", Map.of())) {
                browser.eval("location.hash = '#/peers'");
                awaitText(browser, "h4");
                browser.eval("location.hash = '#/names'");
            }

            awaitText(browser, "Warning: this peer cannot reach h4.");
        }
    }

    private static void add(Browser browser, String port) throws Exception {
        for (var field : Map.of("node", NODE, "host", "127.0.0.9", "port", port).entrySet()) {
            browser.eval("document.getElementById('%s').select()".formatted(field.getKey()));
            browser.type(field.getValue());
        }
        click(browser, "#add");
    }

    private static void click(Browser browser, String selector) throws Exception {
        String element = "document.querySelector(%s)".formatted(Browser.quote(selector));
        browser.until(element);
        browser.eval(element + ".click()");
    }

    private static void awaitText(Browser browser, String text) {
        browser.until(
                "document.querySelector('main')?.innerText.includes(%s)"
                        .formatted(Browser.quote(text)));
    }
}
