package io.epmesh.addon.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.api.json.EventJson;
import io.epmesh.api.json.MeshJson;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.core.session.ChangeNotifier;
import io.epmesh.core.session.SendScheduler;
import io.epmesh.names.events.Event;
import io.epmesh.names.events.EventHistory;
import io.epmesh.names.events.EventId;
import io.epmesh.names.watch.NameUpdate;
import io.epmesh.names.watch.NameWatch;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Streams events to one connection. Owned by the thread `http`. Only the socket buffers data: the
/// id of the last event sent determines the next batch. A client that stops reading is disconnected
/// ([io.epmesh.core.session.WriteStallTimeout]), and can resume from the last id that it received.
final class EventStream extends ChannelInboundHandlerAdapter {
    private static final System.Logger LOG = System.getLogger(EventStream.class.getName());

    static final long HEARTBEAT_SECONDS = 15;

    private static final int EVENTS_PER_WRITE = 200;

    private final Mesh mesh;
    private final ChangeNotifier notifier;
    private final Optional<NameWatch> names;
    private Optional<EventId> lastSent;
    private Iterator<Event> events = Collections.emptyIterator();

    /// Kept in a field because the notifier removes listeners by identity.
    private Runnable listener = () -> {};

    private @Nullable ScheduledFuture<?> heartbeat;

    /// @param since the last event that the client has received
    /// @param names the name changes to send; empty if the client did not request them
    EventStream(
            Mesh mesh,
            ChangeNotifier notifier,
            Optional<EventId> since,
            Optional<NameWatch> names) {
        this.mesh = mesh;
        this.notifier = notifier;
        this.lastSent = since;
        this.names = names;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        head.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, "text/event-stream")
                .set(HttpHeaderNames.DATE, ApiHandler.date())
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
                .set("X-Content-Type-Options", "nosniff")
                .set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        ChannelFuture _ = ctx.write(head);
        write(ctx, out -> out.write("retry: 1000\n\n".getBytes(UTF_8)));
        heartbeat =
                ctx.executor()
                        .scheduleAtFixedRate(
                                () -> write(ctx, out -> out.write(":\n\n".getBytes(UTF_8))),
                                HEARTBEAT_SECONDS,
                                HEARTBEAT_SECONDS,
                                TimeUnit.SECONDS);
        listener = () -> sendPending(ctx);
        notifier.add(listener, ctx.executor());
        sendPending(ctx);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        notifier.remove(listener);
        if (heartbeat != null) {
            heartbeat.cancel(false);
        }
    }

    /// Writes one batch if the channel is writable, and yields to other connections before the
    /// next.
    private void sendPending(ChannelHandlerContext ctx) {
        if (!ctx.channel().isActive() || !ctx.channel().isWritable()) {
            return;
        }
        if (!events.hasNext()) {
            EventHistory now = mesh.events();
            events = now.read(lastSent, mesh::events);
            lastSent = Optional.of(now.last());
        }
        // Read the names after the events, so that they are never older than the events about them.
        Optional<NameUpdate> update = names.flatMap(NameWatch::next);
        if (events.hasNext() || update.isPresent()) {
            write(ctx, out -> writeBatch(out, update));
            SendScheduler.runAfterIo(() -> sendPending(ctx), ctx.executor());
        }
    }

    private void writeBatch(OutputStream out, Optional<NameUpdate> update) throws IOException {
        for (int i = 0; i < EVENTS_PER_WRITE && events.hasNext(); i++) {
            Event event = events.next();
            out.write(("id: " + event.id() + "\ndata: ").getBytes(UTF_8));
            EventJson.write(out, event);
            out.write("\n\n".getBytes(UTF_8));
        }
        if (update.isPresent()) {
            out.write("event: names\ndata: ".getBytes(UTF_8));
            MeshJson.update(out, update.get());
            out.write("\n\n".getBytes(UTF_8));
        }
    }

    private void write(ChannelHandlerContext ctx, Reply.Body body) {
        if (!ctx.channel().isWritable()) {
            return;
        }
        ChannelFuture _ = ctx.writeAndFlush(new DefaultHttpContent(body.toBuffer()));
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            ctx.executor().execute(() -> sendPending(ctx));
        }
        ctx.fireChannelWritabilityChanged();
    }

    /// A browser that leaves looks like a client that closes only its half, and streams are few.
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            ChannelFuture _ = ctx.close();
        }
    }

    /// Anything that a client sends after its request ends the stream.
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ReferenceCountUtil.release(message);
        ChannelFuture _ = ctx.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!(cause instanceof IOException)) {
            LOG.log(Level.ERROR, "http: an event stream failed", cause);
        }
        ChannelFuture _ = ctx.close();
    }
}
