package io.epmesh.cli.health;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.session.MeshClient;
import io.epmesh.cli.Epmesh;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.daemon.RunningPeer;
import io.epmesh.gossip.transport.MeshKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Follows a change of the key on two real peers.
@Tag("integration")
final class KeyChangeTest {
    private static final Duration HANG = Duration.ofMinutes(2);

    @TempDir private Path directory;

    @Test
    void peersAndStatus_nameTheHostThatHasMissedAStep() throws Exception {
        String old = newKey("old");
        String fresh = newKey("new");
        install("h1", "old");
        install("h2", "old");
        try (RunningPeer h1 = start("h1", Map.of());
                RunningPeer h2 = start("h2", Map.of(ConfigurationKey.JOIN, gossipAddress(h1)))) {
            await().atMost(HANG).until(() -> run(h1, "peers").contains("h2"));
            assertThat(run(h1, "peers")).doesNotContain("KEYS", "differ");

            install("h1", "old", "new");
            awaitStatus(
                    h2,
                    "h1: presents %s, also trusts %s; h2: presents %1$s.".formatted(old, fresh));
            assertThat(run(h2, "peers")).contains("KEYS", old + "," + fresh, "keys differ");

            install("h2", "old", "new");
            await().atMost(HANG).until(() -> !run(h1, "status").contains("keys differ"));

            install("h2", "new", "old");
            awaitStatus(h1, "h2: presents %s, also trusts %s.".formatted(fresh, old));
        }
    }

    private static void awaitStatus(RunningPeer peer, String text) {
        await().atMost(HANG).untilAsserted(() -> assertThat(run(peer, "status")).contains(text));
    }

    private String newKey(String name) throws IOException {
        MeshKey.create(directory.resolve(name));
        return MeshKey.read(directory.resolve(name)).fingerprints().getFirst();
    }

    private void install(String host, String... keys) throws IOException {
        StringBuilder text = new StringBuilder();
        for (String key : keys) {
            text.append(Files.readString(directory.resolve(key)));
        }
        Path next = Files.writeString(Files.createTempFile(directory, host, ""), text);
        Files.move(next, directory.resolve(host + ".pem"), ATOMIC_MOVE);
    }

    private RunningPeer start(String host, Map<ConfigurationKey, String> more) throws Exception {
        Map<ConfigurationKey, String> settings = new HashMap<>(more);
        settings.put(ConfigurationKey.HOST_NAME, host);
        settings.put(ConfigurationKey.GOSSIP_ADDRESS, "127.0.0.1");
        settings.put(ConfigurationKey.KEY_FILE, directory.resolve(host + ".pem").toString());
        return RunningPeer.start(directory.resolve(host), settings);
    }

    private static String gossipAddress(RunningPeer peer) throws Exception {
        try (MeshClient session = peer.session()) {
            await().atMost(HANG)
                    .until(() -> !session.peers().getFirst().gossipAddress().endsWith(":0"));
            return session.peers().getFirst().gossipAddress();
        }
    }

    private static String run(RunningPeer peer, String command) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        Terminal terminal = new Terminal(out, out, Map.of(), Timings.LONG_TIMEOUTS);
        var _ = Epmesh.run(terminal, _ -> 1, command, "--epmd-port", "" + peer.epmdPort());
        return printed.toString(StandardCharsets.UTF_8);
    }
}
