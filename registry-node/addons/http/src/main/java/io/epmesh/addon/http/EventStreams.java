package io.epmesh.addon.http;

import io.epmesh.core.mesh.Mesh;
import io.epmesh.core.session.ChangeNotifier;
import io.epmesh.names.events.EventId;
import io.epmesh.names.watch.NameVersion;
import io.epmesh.names.watch.NameWatch;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Opens event streams and limits their number. Owned by the thread `http`.
final class EventStreams {
    static final String PATH = "/api/v1/events";

    /// Leaves half of the connections for ordinary requests.
    static final int MAX_STREAMS = HttpInterface.MAX_CONNECTIONS / 2;

    /// Events within this time are sent together.
    static final long BATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Mesh mesh;
    private final ChangeNotifier notifier;
    private int open;

    EventStreams(Mesh mesh) {
        this.mesh = mesh;
        this.notifier = new ChangeNotifier(mesh, BATCH_NANOS);
    }

    /// Replaces `handler` with an event stream, or returns an error response.
    ///
    /// @throws IllegalArgumentException if the query or `Last-Event-ID` is not valid
    Optional<Reply> begin(
            ChannelHandlerContext ctx, String uri, HttpHeaders headers, ApiHandler handler) {
        boolean names = withNames(new QueryStringDecoder(uri).parameters());
        Optional<EventId> since =
                Optional.ofNullable(headers.get("Last-Event-ID")).map(EventStreams::id);
        if (open >= MAX_STREAMS) {
            return Optional.of(
                    Reply.error(
                            HttpResponseStatus.SERVICE_UNAVAILABLE,
                            "too many event streams (limit: %d)".formatted(MAX_STREAMS)));
        }
        open++;
        ctx.channel().closeFuture().addListener(_ -> open--);
        EventStream stream =
                new EventStream(
                        mesh,
                        notifier,
                        since,
                        names
                                ? Optional.of(
                                        new NameWatch(
                                                mesh::history,
                                                Optional.empty(),
                                                Optional.<NameVersion>empty()))
                                : Optional.empty());
        ctx.pipeline().replace(handler, "events", stream);
        return Optional.empty();
    }

    private static boolean withNames(Map<String, List<String>> query) {
        Api.checkQuery(query, "names");
        return switch (query.getOrDefault("names", List.of("false")).getFirst()) {
            case "true" -> true;
            case "false" -> false;
            case String other ->
                    throw new IllegalArgumentException(
                            "names: %s (expected: true or false)".formatted(other));
        };
    }

    private static EventId id(String text) {
        return EventId.parse(text)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "Last-Event-ID: %s (expected: the id of an event)"
                                        .formatted(text)));
    }
}
