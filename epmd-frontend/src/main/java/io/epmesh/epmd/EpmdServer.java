package io.epmesh.epmd;

import io.epmesh.base.threads.IoThread;
import io.epmesh.epmd.admission.AcceptFaultHandler;
import io.epmesh.epmd.admission.Admission;
import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.admission.EpmdStatistics;
import io.epmesh.epmd.admission.PendingConnections;
import io.epmesh.epmd.admission.ReplyDelay;
import io.epmesh.epmd.admission.RequestCounters;
import io.epmesh.epmd.nodes.RegistrationHolder;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.protocol.RequestCodec;
import io.epmesh.epmd.protocol.Unsigned;
import io.epmesh.epmd.registry.EpmdThread;
import io.epmesh.epmd.registry.NodeHost;
import io.epmesh.epmd.registry.Registry;
import io.epmesh.epmd.requests.ConnectionSetup;
import io.epmesh.epmd.requests.Directory;
import io.epmesh.epmd.requests.Extension;
import io.epmesh.epmd.requests.FastLookupHandler;
import io.epmesh.epmd.requests.RequestHandler;
import io.epmesh.epmd.requests.RequestReads;
import io.epmesh.epmd.sockets.InheritedSockets;
import io.epmesh.epmd.sockets.Locality;
import io.epmesh.epmd.sockets.OpenFiles;
import io.epmesh.epmd.sockets.ServiceManager;
import io.epmesh.epmd.sockets.Transport;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Serves EPMD. One thread, the event loop `epmd`, owns the connections and the table of
/// registrations. Any thread may call the methods here.
public final class EpmdServer implements AutoCloseable {
    /// The length of the kernel's accept queue. Access is checked only after the accept, so even a
    /// host without access can fill this queue.
    private static final int BACKLOG = 4096;

    /// The longest interval between two checks for connections that have timed out.
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final IoThread group;

    /// The listeners and all connections, including those of extensions.
    private final ChannelGroup channels;

    private final List<Channel> listeners;
    private final List<InetSocketAddress> addresses;
    private final PendingConnections pending;
    private final Registry registry;
    private final RequestCounters counters;
    private final ServiceManager manager;
    private final ServerTiming timing;

    private EpmdServer(
            IoThread group,
            ChannelGroup channels,
            List<Channel> listeners,
            PendingConnections pending,
            Registry registry,
            RequestCounters counters,
            ServiceManager manager,
            ServerTiming timing) {
        this.group = group;
        this.channels = channels;
        this.listeners = listeners;
        this.addresses = listeners.stream().map(c -> (InetSocketAddress) c.localAddress()).toList();
        this.pending = pending;
        this.registry = registry;
        this.counters = counters;
        this.manager = manager;
        this.timing = timing;
    }

    /// Starts a plain epmd. It listens when this returns [StartResult.Started].
    ///
    /// If a service manager such as systemd has opened sockets for this process (`LISTEN_FDS` and
    /// `LISTEN_PID` in the environment), the server uses them unless the port in the settings is 0.
    /// It disconnects clients that came to other addresses than those in the settings. If the
    /// manager asks for it (`NOTIFY_SOCKET`), [#ready] sends it `READY=1`, and [#close]
    /// `STOPPING=1`.
    ///
    /// @param settings how to listen and what to allow
    /// @param directory answers lookups of names that are not registered
    /// @param extensions take over connections by their first opcode, 0..255, which is not EPMD's
    /// @return the server, or why there is none
    /// @throws IllegalArgumentException if an opcode is EPMD's own or out of range
    public static StartResult start(
            EpmdSettings settings, Directory directory, Map<Integer, Extension> extensions) {
        checkOpcodes(extensions);
        EpmdThread thread = EpmdThread.of(Transport.best(), settings.limits(), 0, NodeHost.PLAIN);
        StartResult result = start(settings, directory, extensions, thread, List.of());
        if (!(result instanceof StartResult.Started)) {
            thread.stop(ServerTiming.REAL.closing());
        }
        return result;
    }

    /// Starts a server on an existing event loop, whose table may already hold recovered nodes.
    ///
    /// @param settings how to listen and what to allow
    /// @param directory answers lookups of names that are not registered
    /// @param extensions take over connections by their first opcode, 0..255, which is not EPMD's
    /// @param thread stops when the server closes; if the start fails, it can be used again
    /// @param sockets descriptors of listening sockets in this process, to use instead of the
    ///   settings' port and addresses; empty if the server should open its own. The server may
    ///   close them even if it fails to start
    /// @return the server, or the reason for the failure
    /// @throws IllegalArgumentException if an opcode is EPMD's own or out of range
    public static StartResult start(
            EpmdSettings settings,
            Directory directory,
            Map<Integer, Extension> extensions,
            EpmdThread thread,
            List<Integer> sockets) {
        // Port 0 asks for any free port, not for the sockets that were passed in.
        ServiceManager started =
                settings.port() == 0 ? ServiceManager.NONE : ServiceManager.ofThisProcess();
        ServiceManager manager =
                sockets.isEmpty()
                        ? started
                        : new ServiceManager(
                                new InheritedSockets.Descriptors(sockets), started.notifySocket());
        return start(settings, directory, extensions, thread, manager, ServerTiming.REAL);
    }

    static StartResult start(
            EpmdSettings settings,
            Directory directory,
            Map<Integer, Extension> extensions,
            EpmdThread thread,
            ServiceManager manager,
            ServerTiming timing) {
        checkOpcodes(extensions);
        LongSupplier nanoTime = timing.nanoTime();
        IoThread group = thread.group();
        EventLoop loop = group.next();
        EpmdLimits limits = settings.limits();
        RequestCounters counters = new RequestCounters();
        ChannelGroup channels = new DefaultChannelGroup("epmd", loop, true);
        PendingConnections pending = new PendingConnections(limits, counters, nanoTime);
        Locality locality = new Locality(nanoTime);
        boolean bindsItself = manager.sockets() instanceof InheritedSockets.None;
        List<InetAddress> served = bindsItself ? List.of() : settings.addresses();
        Admission admission = new Admission(locality, served, settings.access(), counters);
        RequestHandler requests =
                new RequestHandler(
                        thread.registry(),
                        directory,
                        admission,
                        counters,
                        Map.copyOf(extensions),
                        settings.relaxedCommandCheck());
        ServerBootstrap bootstrap =
                new ServerBootstrap()
                        .group(group)
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        // Accept nothing until all sockets are bound. A client that gets an answer
                        // at one address may assume that the other addresses work too.
                        .option(ChannelOption.AUTO_READ, false)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childOption(ChannelOption.RECVBUF_ALLOCATOR, new RequestReads())
                        .handler(
                                listenerPipeline(
                                        new AcceptFaultHandler(pending, counters),
                                        new ReplyDelay(settings.replyDelay()),
                                        new FastLookupHandler(
                                                admission, pending, requests, counters)))
                        .childHandler(
                                new ConnectionSetup(
                                        channels,
                                        OpenFiles.connections(),
                                        pending,
                                        admission,
                                        counters,
                                        requests,
                                        extensions.keySet()));
        return switch (Listeners.bind(bootstrap, thread.transport(), settings, manager.sockets())) {
            case Listeners.Bound.Failed(StartResult result) -> result;
            case Listeners.Bound.All(List<Channel> listeners) -> {
                channels.addAll(listeners);
                listeners.forEach(listener -> listener.config().setAutoRead(true));
                long period = Math.min(SWEEP_NANOS, limits.packetTimeout().toNanos() / 4 + 1);
                Future<?> _ =
                        loop.scheduleAtFixedRate(
                                pending::sweep, period, period, TimeUnit.NANOSECONDS);
                yield new StartResult.Started(
                        new EpmdServer(
                                group,
                                channels,
                                listeners,
                                pending,
                                thread.registry(),
                                counters,
                                manager,
                                timing));
            }
        };
    }

    /// Netty adds its acceptor after these handlers, and passes connections to [ConnectionSetup].
    private static ChannelHandler listenerPipeline(ChannelHandler... handlers) {
        return new ChannelInitializer<Channel>() {
            @Override
            protected void initChannel(Channel listener) {
                listener.pipeline().addLast(handlers);
            }
        };
    }

    private static void checkOpcodes(Map<Integer, Extension> extensions) {
        for (int opcode : extensions.keySet()) {
            if (RequestCodec.isOpcode(Unsigned.u8("opcode", opcode))) {
                throw new IllegalArgumentException("opcode: " + opcode + " (expected: not EPMD's)");
            }
        }
    }

    /// {@return whether this process was started with listening sockets}
    public static boolean inheritsSockets() {
        return !(ServiceManager.ofThisProcess().sockets() instanceof InheritedSockets.None);
    }

    /// Tells the service manager, if there is one, that the whole process is ready.
    public void ready() {
        manager.ready(group, port());
    }

    /// The port on which the server listens.
    ///
    /// @return 1..65535
    public int port() {
        return addresses.getFirst().getPort();
    }

    /// The addresses on which the server listens.
    ///
    /// @return one or more, in the order of binding
    public List<InetSocketAddress> addresses() {
        return addresses;
    }

    /// The event loop, on which the [Directory] is called.
    ///
    /// @return runs tasks in the order in which they were given; tasks must not block
    public Executor executor() {
        return group.next();
    }

    /// The names that are registered now.
    ///
    /// @return completes on the event loop, newest first
    /// @throws RejectedExecutionException if the server is closed
    public CompletableFuture<List<Registration>> registrations() {
        return CompletableFuture.supplyAsync(registry.table()::active, executor());
    }

    /// The connection that holds a registration.
    ///
    /// @param name as registered
    /// @return completes on the event loop; empty if the name is not registered, or if its node
    ///   registered before this server started and has not reconnected
    /// @throws RejectedExecutionException if the server is closed
    public CompletableFuture<Optional<RegistrationHolder.Connection>> connectionOf(NodeName name) {
        return CompletableFuture.supplyAsync(
                () -> registry.table().holder(name).flatMap(RegistrationHolder::connection),
                executor());
    }

    /// The counts of connections, replies and failures since the server started.
    ///
    /// @return exact counts, which are not an atomic snapshot
    public EpmdStatistics statistics() {
        return counters.statistics();
    }

    /// Stops accepting, and gives accepted connections up to half a second to get their answers.
    /// Then closes all sockets, including those of extensions, and ends the event loop. Takes at
    /// most eleven seconds. If a service manager holds the socket, it keeps connections that are
    /// not yet accepted for the next process. The [NodeHost] is not notified of the registrations
    /// that end here. Must not be called on the event loop.
    @Override
    public void close() {
        if (group.isShuttingDown()) {
            return;
        }
        manager.stopping(group);
        awaitLastAnswers();
        group.next().execute(registry::close);
        channels.close().awaitUninterruptibly(timing.closing().toMillis());
        group.stop(timing.closing());
    }

    private void awaitLastAnswers() {
        Promise<Void> answered = group.next().newPromise();
        group.next()
                .execute(() -> {
                    listeners.forEach(listener -> listener.config().setAutoRead(false));
                    pending.whenEmpty(() -> answered.trySuccess(null));
                });
        answered.awaitUninterruptibly(timing.lastAnswers().toMillis());
    }
}
