package io.epmesh.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.cli.peer.Starter;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timing;
import io.epmesh.core.session.SessionServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// A bug must not end a command with 1, which scripts read as the answer "no".
class BugExitCodeTest {
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final PrintStream stream = new PrintStream(printed, true, UTF_8);

    @Test
    void exceptionInTheCommand_exitsWith70() {
        Starter starter =
                _ -> {
                    throw new IllegalStateException("broken");
                };
        assertThat(run(Map.of(), starter, "start")).isEqualTo(70);
        assertThat(printed.toString(UTF_8)).startsWith("epmesh: internal error").contains("broken");
    }

    @Test
    void errorInTheCommand_exitsWith70() {
        Starter starter =
                _ -> {
                    throw new NoClassDefFoundError("Missing");
                };
        assertThat(run(Map.of(), starter, "start")).isEqualTo(70);
        assertThat(printed.toString(UTF_8)).contains("Missing");
    }

    @Test
    void bugInThePeer_exitsWith70() {
        FakeRelayMesh mesh = new FakeRelayMesh();
        mesh.status = CompletableFuture.failedFuture(new IllegalStateException("broken"));
        try (SessionServer server = new SessionServer(mesh, List.of())) {
            Map<String, String> peer = Map.of("EPMESH_PEER", "127.0.0.1:" + server.port());
            assertThat(run(peer, _ -> 0, "status")).isEqualTo(70);
        }
        assertThat(printed.toString(UTF_8)).contains("internal error in the peer");
    }

    private int run(Map<String, String> environment, Starter starter, String command) {
        return Epmesh.run(new Terminal(stream, stream, environment, Timing.REAL), starter, command);
    }
}
