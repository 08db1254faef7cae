package io.epmesh.daemon.dashboard;

import static io.epmesh.daemon.SessionWrites.addMapping;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.session.MeshClient;
import io.epmesh.cli.Epmesh;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.daemon.RunningPeer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Saves the dashboard's exports in a real browser, and imports them with the command. It is in
/// this module because it needs both.
@Tag("integration")
class BackupPageTest extends DashboardFixture {

    @Test
    void exports_ofAReadOnlyPage_areImportedByAnotherMesh() throws Exception {
        Map<ConfigurationKey, String> published = Map.of(ConfigurationKey.HTTP, "0.0.0.0:0");
        try (RunningPeer peer = RunningPeer.start(temp.resolve("old"), published);
                RunningPeer other = RunningPeer.start(temp.resolve("new"), Map.of());
                MeshClient session = peer.session()) {
            // Under this name, the peer treats the browser as it treats another host's.
            browser.open("http://elsewhere:%d/#/mappings".formatted(peer.httpPort()));
            browser.awaitText("main .empty", "None has been added.");
            browser.awaitText("#link", "read-only");
            assertThat(browser.eval("document.getElementById('add').checkVisibility()"))
                    .isEqualTo(false);
            addMapping(session, "b@h9", Optional.of("127.0.0.9"), 9003);
            browser.awaitText("td a", "b@h9");
            String backup = browser.save("#save");
            browser.go("/names");
            browser.awaitText("td a", "b@h9");
            String csv = browser.save(".push button:nth-child(2)");
            browser.leave();

            assertThat(csv).as("it has no state").contains("9003,normal,mapping,,");
            assertThat(importAt(other, backup)).isZero();
            assertThat(other.get("/api/v1/mappings")).contains("b@h9", "127.0.0.9", "9003");
            assertThat(importAt(other, csv)).isZero();
        }
    }

    private static int importAt(RunningPeer peer, String text) throws Exception {
        Path file = Files.writeString(temp.resolve("export"), text);
        Map<String, String> variables = Map.of("EPMESH_PEER", "127.0.0.1:" + peer.epmdPort());
        Terminal terminal = new Terminal(System.out, System.err, variables, Timings.LONG_TIMEOUTS);
        return Epmesh.run(terminal, _ -> 0, "mappings", "import", file.toString());
    }
}
