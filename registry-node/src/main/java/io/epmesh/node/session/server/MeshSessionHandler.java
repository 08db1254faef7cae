package io.epmesh.node.session.server;

import static io.epmesh.node.session.server.Answers.answer;
import static io.epmesh.node.session.server.Answers.bug;
import static io.epmesh.node.session.server.Answers.failed;
import static io.epmesh.node.session.server.Answers.one;
import static io.epmesh.node.session.server.Answers.parts;

import io.epmesh.base.bytes.MalformedException;
import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.requests.Registrar;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.FullName;
import io.epmesh.names.Glob;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.rules.RuleResult;
import io.epmesh.names.watch.NameWatch;
import io.epmesh.node.cables.Rules;
import io.epmesh.node.config.Setting;
import io.epmesh.node.mesh.MappingCheck;
import io.epmesh.node.mesh.Mesh;
import io.epmesh.node.session.protocol.Answer;
import io.epmesh.node.session.protocol.CableRow;
import io.epmesh.node.session.protocol.ErrorCode;
import io.epmesh.node.session.protocol.Frame;
import io.epmesh.node.session.protocol.MeshCodec;
import io.epmesh.node.session.protocol.Request;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One session after its hello; owned by the event loop of its channel.
///
/// Backpressure: with [#MAX_IN_FLIGHT] requests open, or while the client does not read its
/// answers, further requests stay undecoded and the channel is not read. TCP then slows the client
/// down.
final class MeshSessionHandler extends ByteToMessageDecoder {
    static final int MAX_IN_FLIGHT = 16;

    /// Node entries per frame. An entry takes at most 5 KiB, so this many fit easily.
    private static final int NAMES_PER_PART = 100;

    private static final int OTHERS_PER_PART = 16;

    /// Cables or rules per frame. An entry takes at most 5 KiB, so this many fit easily.
    private static final int CABLES_PER_PART = 100;

    private static final System.Logger LOG = System.getLogger(MeshSessionHandler.class.getName());

    private final Mesh mesh;
    private final Rules rules;
    private final List<Setting> settings;
    private final Rights rights;
    private final NodeAccess nodes;
    private final Registrar registrar;
    private final SessionOutput output;
    private final Watches watches;
    private final HeldRequests held;
    private final SessionRules sessionRules;

    /// The client's registration, granted or pending.
    private @Nullable SessionRegistration registration;

    /// Requests without a complete answer.
    private int inFlight;

    private long requests;
    private boolean ended;

    /// Number of the request being decoded, for its error.
    private long decodingRequest;

    MeshSessionHandler(
            Mesh mesh,
            Rules rules,
            List<Setting> settings,
            Rights rights,
            NodeAccess nodes,
            ChangeNotifier notifier,
            Registrar registrar,
            SessionOutput output) {
        this.mesh = mesh;
        this.rules = rules;
        this.sessionRules = new SessionRules(rules);
        this.settings = settings;
        this.rights = rights;
        this.nodes = nodes;
        this.registrar = registrar;
        this.output = output;
        this.held = new HeldRequests(mesh, output);
        this.watches = new Watches(notifier, output);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (ended) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (isFull(ctx)) {
            ctx.channel().config().setAutoRead(false);
            return;
        }
        if (in.readableBytes() < Frame.LENGTH_BYTES) {
            return;
        }
        decodingRequest = 0;
        int length = Frame.checkLength(in.getInt(in.readerIndex()), Frame.MAX_REQUEST);
        if (in.readableBytes() < Frame.LENGTH_BYTES + length) {
            return;
        }
        in.skipBytes(Frame.LENGTH_BYTES);
        Frame frame = Frame.decode(in.readSlice(length).nioBuffer());
        decodingRequest = frame.request();
        requests++;
        Optional<Request> request = MeshCodec.decodeRequest(frame);
        if (request.isEmpty()) {
            String text =
                    "request type: %d (expected: a type of protocol version 1)"
                            .formatted(frame.type());
            output.write(frame, Answer.Failure.of(ErrorCode.UNKNOWN_TYPE, text));
        } else {
            rights.denial(request.get())
                    .ifPresentOrElse(
                            text ->
                                    output.write(
                                            frame, Answer.Failure.of(ErrorCode.NOT_ALLOWED, text)),
                            () -> startWhenKnown(ctx, frame, request.get()));
        }
        if (!ended) {
            ctx.channel().config().setAutoRead(!isFull(ctx));
        }
    }

    /// Starts a request once the data that it needs is available. A write or a listing waits until
    /// this peer has caught up with the others, and a lookup may wait for a new node's full name.
    /// Later requests are served meanwhile.
    private void startWhenKnown(ChannelHandlerContext ctx, Frame frame, Request request) {
        if (request.needsMesh()) {
            held.add(
                    frame,
                    () -> start(ctx, frame, request),
                    () -> ctx.executor().execute(() -> resume(ctx)));
            return;
        }
        Optional<CompletionStage<Void>> pending =
                request instanceof Request.ForNode it ? nodes.pending(it) : Optional.empty();
        if (pending.isEmpty()) {
            start(ctx, frame, request);
            return;
        }
        inFlight++;
        Runnable known =
                () -> {
                    if (!ended && ctx.channel().isOpen()) {
                        start(ctx, frame, request);
                    }
                    answered(ctx);
                };
        var _ = pending.get().thenRun(() -> ctx.executor().execute(known));
    }

    private void start(ChannelHandlerContext ctx, Frame frame, Request request) {
        try {
            perform(ctx, frame, request);
        } catch (IllegalArgumentException e) {
            output.write(
                    frame,
                    Answer.Failure.of(ErrorCode.BAD_ARGUMENT, String.valueOf(e.getMessage())));
        }
    }

    /// @throws IllegalArgumentException if an argument is not valid
    private void perform(ChannelHandlerContext ctx, Frame frame, Request request) {
        switch (request) {
            case Request.Names(var scope, var glob) -> {
                Optional<Glob> pattern = glob.map(Glob::parse);
                Predicate<NodeEntry> wanted =
                        entry -> pattern.isEmpty() || pattern.get().matches(entry.node());
                send(
                        ctx,
                        frame,
                        new ListParts<NodeEntry, Answer>(
                                mesh.names(scope), wanted, NAMES_PER_PART, nodes.entries()::nodes));
            }
            case Request.Lookup(String node) ->
                    output.write(frame, new Answer.Found(nodes.lookup(node)));
            case Request.Reservation(String node) -> output.write(frame, nodes.reservation(node));
            case Request.CheckMapping(String node, long creation) ->
                    await(
                            ctx,
                            frame,
                            mesh.mappingLeadsTo(
                                    new MappingCheck.Client(
                                            FullName.parse(node), creation, nodes.remote())),
                            Answer.MappingChecked::new);
            case Request.Peers _ ->
                    send(ctx, frame, parts(mesh.peers(), OTHERS_PER_PART, Answer.Peers::new));
            case Request.Mappings _ ->
                    send(ctx, frame, parts(mesh.mappings(), OTHERS_PER_PART, Answer.Mappings::new));
            case Request.ShowConfig _ ->
                    send(
                            ctx,
                            frame,
                            parts(settings.iterator(), OTHERS_PER_PART, Answer.Settings::new));
            case Request.AddMapping add ->
                    await(ctx, frame, mesh.addMapping(add.checked()), Answers::answer);
            case Request.AddLate add ->
                    await(ctx, frame, mesh.addLate(add.checked(), add.made()), Answers::answer);
            case Request.RemoveLate(String node, var made) ->
                    await(ctx, frame, mesh.removeLate(FullName.parse(node), made), Answers::answer);
            case Request.RemoveMapping(String node) ->
                    await(
                            ctx,
                            frame,
                            mesh.removeMapping(FullName.parse(node).toString()),
                            Answers::removal);
            case Request.Forget(String peer) -> {
                if (peer.isBlank()) {
                    throw new IllegalArgumentException(
                            "peer: '' (expected: an id, a prefix of an id, or a host name)");
                }
                await(ctx, frame, mesh.forget(peer), Answers::answer);
            }
            case Request.Leave _ -> {
                CompletableFuture<Void> answered = new CompletableFuture<>();
                await(ctx, frame, mesh.leave(answered), Answers::answer)
                        .thenAccept(answered::complete);
            }
            // The status of a large mesh is long, so it is sent only when the socket has room.
            case Request.GetStatus _ ->
                    awaitRetained(
                            ctx, frame, mesh.status(), status -> one(new Answer.StatusIs(status)));
            case Request.GetReadiness(var host) ->
                    output.write(
                            frame,
                            new Answer.ReadinessIs(
                                    mesh.readiness(host).with(nodes.refused().list())));
            case Request.ForRules change -> awaitRules(ctx, frame, sessionRules.apply(change));
            case Request.Cables _ ->
                    awaitRetained(
                            ctx,
                            frame,
                            rules.cables(),
                            cables ->
                                    parts(
                                            CableRow.rows(cables).iterator(),
                                            CABLES_PER_PART,
                                            Answer.Cables::new));
            case Request.Ping _ -> output.write(frame, new Answer.Done());
            case Request.Watch(var glob, var since) -> {
                NameWatch watch = new NameWatch(mesh::history, glob.map(Glob::parse), since);
                watches.begin(
                        frame, () -> watch.next().map(nodes.entries()::watched), ctx.executor());
            }
            case Request.Events(var since, boolean follow) -> {
                if (follow) {
                    watches.begin(frame, new EventWatch(mesh, since), ctx.executor());
                } else {
                    send(ctx, frame, EventWatch.parts(mesh, since));
                }
            }
            case Request.Unwatch(long watch) -> {
                watches.end(watch);
                output.write(frame, new Answer.Done());
            }
            case Request.Register register -> register(frame, register, ctx);
            case Request.Report report -> output.write(frame, nodes.reports().take(report));
            case Request.Route(String node, var family) ->
                    await(ctx, frame, nodes.endpoint(node, family, hasTicket()), Answer.Route::new);
            case Request.Connect connect -> connect(ctx, frame, connect);
        }
    }

    /// Turns the connection into a cable. This must be the session's only request, because the
    /// socket then carries the node's traffic and can deliver no other replies.
    private void connect(ChannelHandlerContext ctx, Frame frame, Request.Connect connect) {
        if (requests > 1 || internalBuffer().isReadable()) {
            throw new IllegalArgumentException(
                    "connect: with other requests (expected: as the only one of its session)");
        }
        nodes.connect(ctx.channel(), frame, connect, () -> leave(ctx))
                .ifPresent(refusal -> output.write(frame, refusal));
    }

    /// Ends the session, but leaves its connection open, unread and without handlers.
    private void leave(ChannelHandlerContext ctx) {
        end();
        ctx.channel().config().setAutoRead(false);
        ctx.pipeline().remove(WriteStallTimeout.class);
        ctx.pipeline().remove(this);
    }

    private void awaitRules(
            ChannelHandlerContext ctx, Frame frame, CompletionStage<RuleResult> stage) {
        awaitParts(
                ctx,
                frame,
                stage,
                result ->
                        result.outcome() instanceof WriteOutcome.Done
                                ? parts(
                                        result.warnings().iterator(),
                                        CABLES_PER_PART,
                                        (more, part) ->
                                                new Answer.RulesChanged(
                                                        more, part, result.report()))
                                : one(answer(result.outcome())));
    }

    /// Answers when the mesh is done: always through the loop's queue, never inside [#decode], even
    /// if the stage is already complete.
    ///
    /// @return completes when the answer is written
    private <T> CompletionStage<Void> await(
            ChannelHandlerContext ctx,
            Frame frame,
            CompletionStage<T> stage,
            Function<T, Answer> toAnswer) {
        inFlight++;
        CompletableFuture<Void> written = new CompletableFuture<>();
        stage.handle((value, failure) -> failure == null ? toAnswer.apply(value) : failed(failure))
                .whenComplete((answer, failure) ->
                        ctx.executor()
                                .execute(() -> {
                                    inFlight--;
                                    output.write(frame, failure == null ? answer : bug(failure));
                                    written.complete(null);
                                    resume(ctx);
                                }));
        return written;
    }

    /// Like [#await], for an answer in parts.
    private <T> void awaitParts(
            ChannelHandlerContext ctx,
            Frame frame,
            CompletionStage<T> stage,
            Function<T, Supplier<Optional<Answer>>> toParts) {
        inFlight++;
        stage.handle((value, failure) ->
                        failure == null ? toParts.apply(value) : one(failed(failure)))
                .whenComplete((parts, failure) ->
                        ctx.executor()
                                .execute(() -> {
                                    inFlight--;
                                    send(ctx, frame, failure == null ? parts : one(bug(failure)));
                                }));
    }

    /// Like [#awaitParts], for a large result that stays in memory until it is sent. The number of
    /// such results is limited.
    private <T> void awaitRetained(
            ChannelHandlerContext ctx,
            Frame frame,
            CompletionStage<T> stage,
            Function<T, Supplier<Optional<Answer>>> toParts) {
        inFlight++;
        stage.whenComplete((value, failure) ->
                ctx.executor()
                        .execute(() -> {
                            Runnable sent = () -> answered(ctx);
                            if (failure == null) {
                                output.send(frame, value, toParts.apply(value), sent);
                            } else {
                                output.send(frame, one(failed(failure)), sent);
                            }
                        }));
    }

    /// Answers with a list, in parts.
    private void send(ChannelHandlerContext ctx, Frame frame, Supplier<Optional<Answer>> parts) {
        inFlight++;
        output.send(frame, parts, () -> answered(ctx));
    }

    private void answered(ChannelHandlerContext ctx) {
        inFlight--;
        resume(ctx);
    }

    private void register(Frame frame, Request.Register request, ChannelHandlerContext ctx) {
        if (registration != null) {
            throw new IllegalArgumentException("this session has already registered a node");
        }
        SessionRegistration claim =
                new SessionRegistration(
                        request,
                        registrar,
                        nodes,
                        new SessionRegistration.Client() {
                            @Override
                            public void answered(Answer answer) {
                                nodes.registrationAnswered(request.node(), answer);
                                ctx.executor().execute(() -> registered(ctx, frame, answer));
                            }

                            @Override
                            public void ended() {
                                ChannelFuture _ = ctx.close();
                            }

                            @Override
                            public Optional<RegistrationHolder.Connection> connection() {
                                return RegistrationHolder.Connection.of(
                                        ctx.channel().remoteAddress(),
                                        ctx.channel().localAddress());
                            }
                        });
        registration = claim;
        inFlight++;
        claim.claim();
    }

    private boolean hasTicket() {
        return registration != null && registration.takesStreams();
    }

    private void registered(ChannelHandlerContext ctx, Frame frame, Answer answer) {
        inFlight--;
        if (answer instanceof Answer.Failure) {
            registration = null;
        }
        output.write(frame, answer);
        resume(ctx);
    }

    private boolean isFull(ChannelHandlerContext ctx) {
        return isBusy(ctx) || held.isFull();
    }

    private boolean isBusy(ChannelHandlerContext ctx) {
        return inFlight >= MAX_IN_FLIGHT || !ctx.channel().isWritable();
    }

    /// Starts held requests, decodes buffered ones and resumes reading, if there is room again.
    private void resume(ChannelHandlerContext ctx) {
        try {
            while (!ended && !isBusy(ctx) && held.hasReady()) {
                held.startNext();
            }
            if (!ended && !isFull(ctx) && !ctx.channel().config().isAutoRead()) {
                ctx.channel().config().setAutoRead(true);
                super.channelRead(ctx, Unpooled.EMPTY_BUFFER);
            }
        } catch (Exception e) {
            exceptionCaught(ctx, e);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            output.schedule();
            // Resume in a later task, because this event may be fired by a write inside `decode`.
            ctx.executor().execute(() -> resume(ctx));
        }
        ctx.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        end();
        super.channelInactive(ctx);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable thrown) {
        Throwable cause =
                thrown instanceof DecoderException && thrown.getCause() != null
                        ? thrown.getCause()
                        : thrown;
        if (ended) {
            return;
        }
        end();
        Answer.Failure failure;
        if (cause instanceof MalformedException malformed) {
            failure = Answer.Failure.of(ErrorCode.MALFORMED, malformed.reason());
        } else if (cause instanceof IOException) {
            LOG.log(Level.DEBUG, "mesh session with {0} failed: {1}", ctx.channel(), cause);
            ChannelFuture _ = ctx.close();
            return;
        } else {
            failure = (Answer.Failure) bug(cause);
        }
        output.close(decodingRequest, failure);
    }

    private void end() {
        ended = true;
        output.end();
        watches.close();
        sessionRules.end();
        if (registration != null) {
            registration.end();
        }
    }
}
