package io.epmesh.addon.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.addon.relay.FakeRelayMesh;
import io.epmesh.api.Tokens;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.report.Status;
import io.epmesh.core.mesh.FakeMesh;
import io.epmesh.gossip.UnavailableException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ApiHandlerTest {
    private final FakeRelayMesh mesh = new FakeRelayMesh();
    private final EmbeddedChannel channel = new EmbeddedChannel();

    ApiHandlerTest() {
        channel.freezeTime();
        channel.pipeline()
                .addLast(
                        new HttpServerCodec(),
                        new HttpObjectAggregator(100),
                        new ApiHandler(
                                InetAddress.getLoopbackAddress(),
                                new Api(mesh, mesh, new FakeMonitoring(new AtomicBoolean(true))),
                                new EventStreams(mesh),
                                new AccessPolicy.Local(
                                        new AllowedHosts(InetAddress.ofLiteral("127.0.0.1")),
                                        new WriteGuard(Tokens.OPERATOR))));
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    /// Without a deadline, 64 clients that send an occasional byte could hold all connections
    /// forever.
    @Test
    void request_incompleteAtDeadline_closesConnection() {
        send("GET /livez HTTP/1.1\r\n");
        for (int i = 1; i < ApiHandler.REQUEST_SECONDS; i++) {
            pass(1);
            send("x");
        }
        assertThat(channel.isOpen()).isTrue();
        pass(1);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void request_complete_resetsDeadline() {
        pass(ApiHandler.REQUEST_SECONDS - 1);
        send("GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n");
        assertThat(read()).startsWith("HTTP/1.1 200");
        pass(ApiHandler.REQUEST_SECONDS - 1);
        assertThat(channel.isOpen()).isTrue();
        pass(1);
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void list_long_isStreamedWithBackpressure() throws IOException {
        mesh.names = FakeMesh.many(1_000);
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        MeshJson.names(whole, mesh.names);

        send("GET /api/v1/names HTTP/1.1\r\nHost: localhost\r\n\r\n");
        assertThat(read())
                .contains("transfer-encoding: chunked", "n00999@h1")
                .endsWith("0\r\n\r\n");
        assertThat(channel.isOpen()).isTrue();
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        send("GET /api/v1/names HTTP/1.0\r\nHost: localhost\r\n\r\n");
        assertThat(read()).contains("n00099@h1").doesNotContain("n00100@h1", "chunked");
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        assertThat(whole.toString(StandardCharsets.UTF_8)).endsWith(read());
        assertThat(channel.isOpen()).isFalse();
    }

    /// Overload is expected, so it must not cause a 500 and a stack trace in the log.
    @Test
    void status_peerIsBusy_is503() {
        mesh.status =
                CompletableFuture.failedStage(
                        new UnavailableException("busy: 9 events are queued"));
        send("GET /api/v1/status HTTP/1.1\r\nHost: localhost\r\n\r\n");
        assertThat(read()).startsWith("HTTP/1.1 503").contains("busy: 9 events are queued");
    }

    @Test
    void request_thenEndOfInput_isAnsweredBeforeTheClose() {
        CompletableFuture<Status> late = new CompletableFuture<>();
        mesh.status = late;
        send("GET /api/v1/status HTTP/1.1\r\nHost: localhost\r\n\r\n");
        channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        assertThat(channel.isOpen()).isTrue();

        late.completeExceptionally(new UnavailableException("busy"));

        assertThat(read()).startsWith("HTTP/1.1 503").containsPattern("date: \\w{3}, .* GMT");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void request_inAbsoluteForm_isJudgedByItsOwnHost() {
        send("GET http://localhost:4371/livez HTTP/1.1\r\nHost: other.example\r\n\r\n");
        assertThat(read()).startsWith("HTTP/1.1 200");
        send("GET http://other.example/livez HTTP/1.1\r\nHost: localhost\r\n\r\n");
        assertThat(read()).startsWith("HTTP/1.1 403");
    }

    @Test
    void request_withoutHost_is400() {
        send("GET /livez HTTP/1.1\r\n\r\n");

        assertThat(read()).startsWith("HTTP/1.1 400");
    }

    private void send(String text) {
        channel.writeInbound(Unpooled.copiedBuffer(text, StandardCharsets.ISO_8859_1));
    }

    private void pass(long seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();
        channel.runPendingTasks();
    }

    private String read() {
        channel.runPendingTasks();
        StringBuilder text = new StringBuilder();
        for (ByteBuf bytes = channel.readOutbound();
                bytes != null;
                bytes = channel.readOutbound()) {
            text.append(bytes.toString(StandardCharsets.UTF_8));
            bytes.release();
        }
        return text.toString();
    }
}
