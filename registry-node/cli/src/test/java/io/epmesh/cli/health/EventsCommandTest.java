package io.epmesh.cli.health;

import static io.epmesh.base.Polling.await;
import static io.epmesh.base.Waits.HANG_MILLIS;
import static io.epmesh.base.Waits.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.api.Samples;
import io.epmesh.cli.Epmesh;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.core.session.SessionServer;
import io.epmesh.names.events.Event;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

class EventsCommandTest {
    private final FakeRelayMesh mesh = new FakeRelayMesh();
    private final SessionServer server = new SessionServer(mesh, List.of());
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void events_printOnePerLineWithoutControlCharacters() {
        mesh.happens(
                Samples.REGISTERED,
                Event.Draft.of(Event.Kind.MAPPED).with("node", "b@h2").with("by", "x\u001b[1m y"));
        assertThat(run("events")).isZero();
        assertThat(out.toString(UTF_8))
                .isEqualTo(
                        """
                        2025-11-20T11:13:08.123Z registered node=a@h1 port=40001 id=00000007-1
                        2025-11-20T11:13:08.123Z mapped node=b@h2 by="x?[1m y" id=00000007-2
                        """);
    }

    @Test
    void events_asJson_printOneObjectPerLine() {
        mesh.happens(Samples.REGISTERED, Samples.REGISTERED);
        assertThat(run("events", "--format=json")).isZero();
        assertThat(out.toString(UTF_8).lines())
                .hasSize(2)
                .contains(
                        "{\"id\":\"00000007-1\",\"at\":\"2025-11-20T11:13:08.123Z\","
                                + "\"kind\":\"registered\",\"node\":\"a@h1\",\"port\":\"40001\"}");
    }

    /// Repeated because the server's shutdown races with its last write.
    @RepeatedTest(200)
    void events_followed_goOnUntilThePeerEnds() throws Exception {
        mesh.happens(Samples.REGISTERED);
        CompletableFuture<Integer> exit =
                CompletableFuture.supplyAsync(
                        () -> run("events", "-f"), Thread.ofPlatform().daemon()::start);
        await().alias("the first is told").until(() -> out.toString(UTF_8).contains("-1"));
        mesh.happens(Event.Draft.of(Event.Kind.LOST).with("node", "a@h1"));
        await().alias("the next is told")
                .until(() -> out.toString(UTF_8).contains("lost node=a@h1"));
        server.close();
        assertThat(exit.get(HANG_MILLIS, TimeUnit.MILLISECONDS)).isEqualTo(3);
        assertThat(err.toString(UTF_8)).contains("no answer from ").contains("connection closed");
    }

    @Test
    void events_followed_endWhenOutputIsClosed() throws Exception {
        mesh.happens(Samples.REGISTERED);
        PrintStream closed = new PrintStream(out, true, UTF_8);
        closed.close();
        assertThat(
                        CompletableFuture.supplyAsync(
                                () -> run(closed, "events", "-f"),
                                Thread.ofPlatform().daemon()::start))
                .succeedsWithin(HANG_MILLIS, TimeUnit.MILLISECONDS);
    }

    private int run(String... arguments) {
        return run(new PrintStream(out, true, UTF_8), arguments);
    }

    private int run(PrintStream results, String... arguments) {
        return Epmesh.run(
                new Terminal(
                        results,
                        new PrintStream(err, true, UTF_8),
                        Map.of("EPMESH_PEER", "127.0.0.1:" + server.port()),
                        Timings.LONG_TIMEOUTS),
                _ -> 0,
                arguments);
    }
}
