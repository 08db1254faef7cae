package io.epmesh.core.session;

import io.epmesh.api.config.Setting;
import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.api.session.Frame;
import io.epmesh.api.session.MeshCodec;
import io.epmesh.api.session.Rights;
import io.epmesh.api.session.SessionHello;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.epmd.nodes.SourceQuotas;
import io.epmesh.epmd.requests.Registrar;
import io.epmesh.names.FullName;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Serves the mesh protocol on connections to the EPMD port that start with a hello. Owned by the
/// event loop of these connections.
public final class MeshSessions {
    /// Opcode of the first frame, for the EPMD server's hook.
    public static final int OPCODE = MeshCodec.OPCODE;

    /// Maximum sessions from this host; each Erlang node may hold one.
    private static final int MAX_LOCAL = 20_000;

    /// Maximum sessions from other hosts that may register nodes.
    private static final int MAX_REGISTRANTS = 8_192;

    /// Matches the number of nodes that one source may register.
    private static final int MAX_REGISTRANTS_PER_SOURCE = 1_024;

    /// Maximum sessions from other hosts that may only read.
    private static final int MAX_READERS = 256;

    private static final int MAX_READERS_PER_SOURCE = 64;

    /// Bytes of answers that may be in flight to all sessions of this host before further parts
    /// wait.
    private static final long MAX_UNREAD_LOCAL = 32 << 20;

    /// The limit for all other hosts together. It is separate so that stalled remote clients cannot
    /// delay local ones.
    private static final long MAX_UNREAD_REMOTE = 16 << 20;

    /// Unread bytes at which a session gets no more until it has read half of them.
    private static final int MAX_UNREAD_PER_SESSION = 32 << 10;

    /// The kernel's send buffer for a client, in bytes. The default is megabytes, which count
    /// towards a service's memory limit and take time to fill.
    public static final int SEND_BUFFER = 128 << 10;

    private final Mesh mesh;
    private final Supplier<Welcome> welcome;
    private final Supplier<List<Setting>> settings;
    private final SessionAccess access;
    private final SessionHooks hooks;
    private final ChangeNotifier notifier;
    private final LongAdder open = new LongAdder();
    private final SourceQuotas registrants =
            new SourceQuotas(MAX_REGISTRANTS, MAX_REGISTRANTS_PER_SOURCE);
    private final SourceQuotas readers = new SourceQuotas(MAX_READERS, MAX_READERS_PER_SOURCE);
    private final SendScheduler localScheduler = new SendScheduler(MAX_UNREAD_LOCAL);
    private final SendScheduler remoteScheduler = new SendScheduler(MAX_UNREAD_REMOTE);
    private final ChannelGroup remote = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
    private final RefusedNodes refused = new RefusedNodes(System::nanoTime);
    private final StoppingNodes stopping = new StoppingNodes();
    private final ReportedProblems problems = new ReportedProblems();
    private int localSessions;

    /// Built at the first session, because linking its lambdas would delay the peer's start.
    private @Nullable Handlers handlers;

    /// @param welcome supplies the welcome with this peer's current id
    /// @param settings what `config show` prints now
    public MeshSessions(
            Mesh mesh,
            SessionHooks hooks,
            Supplier<Welcome> welcome,
            Supplier<List<Setting>> settings,
            SessionAccess access) {
        this.mesh = mesh;
        this.welcome = welcome;
        this.settings = settings;
        this.access = access;
        this.hooks = hooks;
        this.notifier = new ChangeNotifier(mesh, ChangeNotifier.PAUSE_NANOS);
    }

    /// Takes over a connection: answers the hello and serves requests until either side closes.
    /// Called on the connection's event loop.
    ///
    /// @param channel the connection, which the session will close
    /// @param firstBody body of the first frame, opcode first; neither released nor kept
    /// @param registrar where clients register as nodes
    public void accepted(Channel channel, ByteBuf firstBody, Registrar registrar) {
        // A client that has closed its side will not read answers, so end the session.
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, false);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config()
                .setWriteBufferWaterMark(
                        new WriteBufferWaterMark(
                                MAX_UNREAD_PER_SESSION / 2, MAX_UNREAD_PER_SESSION));
        SessionHello hello;
        try {
            hello = MeshCodec.decodeHello(firstBody.nioBuffer());
        } catch (MalformedException e) {
            refuse(channel, ErrorCode.MALFORMED, e.reason());
            return;
        }
        if (hello.minVersion() > MeshCodec.VERSION || hello.maxVersion() < MeshCodec.VERSION) {
            refuse(
                    channel,
                    ErrorCode.VERSION,
                    "protocol versions: %d..%d (expected: a range that includes %d)"
                            .formatted(hello.minVersion(), hello.maxVersion(), MeshCodec.VERSION));
            return;
        }
        boolean isLocal = access.local().test(channel);
        InetAddress source = source(channel);
        if (!isLocal) {
            remote.add(channel); // before the check, so a concurrent review() sees it
        }
        if (!isLocal && !access.reader().test(source)) {
            FullName.read(hello.node())
                    .ifPresent(it -> refused.refused(it.toString(), source, ErrorCode.NOT_ALLOWED));
            refuse(
                    channel,
                    ErrorCode.NOT_ALLOWED,
                    ("%s may not read the mesh. Ask on the peer's host, map a node of this address"
                                    + " with 'epmesh add-node --member', or add the address to"
                                    + " the peer's mesh-read-allow. Keep its other items, by"
                                    + " default peers,mapped.")
                            .formatted(source.getHostAddress()));
            return;
        }
        SourceQuotas shares = registrar.mayRegister() ? registrants : readers;
        Optional<String> refusal = isLocal ? countLocal() : countRemote(source, shares);
        if (refusal.isPresent()) {
            refuse(channel, ErrorCode.BUSY, refusal.get());
            return;
        }
        Runnable release =
                countOpen(channel, isLocal ? () -> localSessions-- : () -> shares.giveBack(source));
        SessionOutput output =
                new SessionOutput(channel, isLocal ? localScheduler : remoteScheduler);
        Rights rights = isLocal ? localRights(hello) : Rights.READER;
        Session session =
                new Session(channel, hello, rights, registrar, mesh, new Watches(notifier, output));
        HeldRequests held = new HeldRequests(mesh, output);
        channel.pipeline()
                .addLast(
                        new WriteStallTimeout(),
                        new MeshSessionHandler(
                                session, output, handlers(), access.operator(), held, release));
        Frame answer = MeshCodec.encodeWelcome(welcome.get().with(hooks.features(session)));
        channel.writeAndFlush(Unpooled.wrappedBuffer(answer.encode()))
                .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    private Handlers handlers() {
        if (handlers == null) {
            handlers = new Handlers();
            new NameHandlers(mesh).addTo(handlers);
            new TokenHandlers(access.operator()).addTo(handlers);
            new MappingHandlers(mesh).addTo(handlers);
            new PeerHandlers(mesh, settings, refused).addTo(handlers);
            new NodeHandlers(mesh, hooks, refused, stopping, problems).addTo(handlers);
            new ClusterHandlers(mesh).addTo(handlers);
            hooks.addHandlers(handlers);
        }
        return handlers;
    }

    /// Ends the sessions of other hosts that may no longer read the mesh. Any thread may call this.
    public void review() {
        for (Channel channel : remote) {
            try {
                channel.eventLoop().execute(() -> review(channel));
            } catch (RejectedExecutionException _) {
                return; // the server is closed, and its sessions with it
            }
        }
    }

    private void review(Channel channel) {
        if (channel.isActive() && !access.reader().test(source(channel))) {
            var _ = channel.close();
        }
    }

    private static InetAddress source(Channel channel) {
        return ((InetSocketAddress) channel.remoteAddress()).getAddress();
    }

    /// {@return the registered nodes that this peer can notify when it stops} Any thread may call
    /// this.
    public StoppingNodes stoppingNodes() {
        return stopping;
    }

    /// {@return the configuration problems that this peer's nodes have reported} Any thread may
    /// call this.
    public List<ConfigurationProblem> problems() {
        return problems.list();
    }

    /// {@return the number of open sessions} Any thread may call this.
    public long open() {
        return open.sum();
    }

    /// Counts a session until its connection closes.
    ///
    /// @param giveBack frees the session's slot in the limits
    /// @return an action that stops counting the session early, for a connection that becomes a
    ///   cable. Such a connection closes on the relay's thread, which must not touch the limits
    private Runnable countOpen(Channel channel, Runnable giveBack) {
        open.increment();
        Runnable ended =
                () -> {
                    open.decrement();
                    giveBack.run();
                };
        ChannelFutureListener onClose = _ -> ended.run();
        channel.closeFuture().addListener(onClose);
        return () -> {
            var _ = channel.closeFuture().removeListener(onClose);
            remote.remove(channel);
            ended.run();
        };
    }

    /// Admits a local session, or returns the reason for refusing it.
    private Optional<String> countLocal() {
        if (localSessions >= MAX_LOCAL) {
            return Optional.of("too many sessions from this host (limit: %d)".formatted(MAX_LOCAL));
        }
        localSessions++;
        return Optional.empty();
    }

    private static Optional<String> countRemote(InetAddress source, SourceQuotas shares) {
        if (!shares.hasRoom(source)) {
            return Optional.of(
                    "too many sessions from %s, or from all other hosts together. Close some, or"
                                    .formatted(source.getHostAddress())
                            + " try again later.");
        }
        shares.take(source);
        return Optional.empty();
    }

    /// COMPAT(0.10.0): its clients send the token in the hello.
    private Rights localRights(SessionHello hello) {
        return !hello.token().isEmpty() && access.operator().admits(hello.token())
                ? Rights.OPERATOR
                : Rights.LOCAL;
    }

    private static void refuse(Channel channel, ErrorCode code, String text) {
        Frame error = Failure.of(code, text).encode(0);
        channel.writeAndFlush(Unpooled.wrappedBuffer(error.encode()))
                .addListener(ChannelFutureListener.CLOSE);
    }
}
