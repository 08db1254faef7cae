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
import io.epmesh.epmd.nodes.Registrations;
import io.epmesh.epmd.nodes.SourceShares;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import io.epmesh.epmd.protocol.RequestCodec;
import io.epmesh.epmd.protocol.Unsigned;
import io.epmesh.epmd.requests.AdoptedOwner;
import io.epmesh.epmd.requests.Adoptions;
import io.epmesh.epmd.requests.Claims;
import io.epmesh.epmd.requests.ConnectionSetup;
import io.epmesh.epmd.requests.Directory;
import io.epmesh.epmd.requests.Extension;
import io.epmesh.epmd.requests.FastLookupHandler;
import io.epmesh.epmd.requests.HalfOpen;
import io.epmesh.epmd.requests.ListenerPipeline;
import io.epmesh.epmd.requests.RequestHandler;
import io.epmesh.epmd.requests.RequestReads;
import io.epmesh.epmd.sockets.InheritedSockets;
import io.epmesh.epmd.sockets.Locality;
import io.epmesh.epmd.sockets.OpenFiles;
import io.epmesh.epmd.sockets.ServiceManager;
import io.epmesh.epmd.sockets.Transport;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/// Serves EPMD. One thread, the event loop `epmd`, owns the connections and the table of
/// registrations. Any thread may call the methods here.
public final class EpmdServer implements AutoCloseable {
    private static final int BACKLOG = 4096;

    /// How late a silent connection may be closed.
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final IoThread group;

    /// The listeners and all connections, including those of extensions.
    private final ChannelGroup channels;

    private final List<Channel> listeners;
    private final List<InetSocketAddress> addresses;
    private final PendingConnections pending;
    private final Registrations registrations;
    private final Claims claims;
    private final RequestCounters counters;
    private final ServiceManager manager;
    private final Timing timing;

    private EpmdServer(
            IoThread group,
            ChannelGroup channels,
            List<Channel> listeners,
            PendingConnections pending,
            Registrations registrations,
            Claims claims,
            RequestCounters counters,
            ServiceManager manager,
            Timing timing) {
        this.group = group;
        this.channels = channels;
        this.listeners = listeners;
        this.addresses = listeners.stream().map(c -> (InetSocketAddress) c.localAddress()).toList();
        this.pending = pending;
        this.registrations = registrations;
        this.claims = claims;
        this.counters = counters;
        this.manager = manager;
        this.timing = timing;
    }

    /// Starts a server. It listens when this returns [StartResult.Started].
    ///
    /// If a service manager such as systemd has opened sockets for this process (`LISTEN_FDS` and
    /// `LISTEN_PID` in the environment), the server uses them unless the port in the settings is 0.
    /// It disconnects clients that came to other addresses than those in the settings. If the
    /// manager asks for it (`NOTIFY_SOCKET`), [#ready] sends it `READY=1`, and [#close]
    /// `STOPPING=1`.
    ///
    /// @param settings how to listen and what to allow
    /// @param directory answers lookups and keeps registrations
    /// @param extensions take over connections by their first opcode, 0..255, which is not EPMD's
    /// @return the server, or why there is none
    /// @throws IllegalArgumentException if an opcode is EPMD's own or out of range
    public static StartResult start(
            EpmdSettings settings, Directory directory, Map<Integer, Extension> extensions) {
        return start(settings, directory, extensions, Adoptions.NONE, List.of());
    }

    /// Starts a server that continues the registrations of an earlier one.
    ///
    /// @param settings how to listen and what to allow
    /// @param directory answers lookups and keeps registrations
    /// @param extensions take over connections by their first opcode, 0..255, which is not EPMD's
    /// @param adoptions the registrations, answered from the first request on
    /// @param sockets descriptors of listening sockets in this process, to use instead of the
    ///   settings' port and addresses; none if the server is to open its own. It may close them
    ///   even if it does not start
    /// @return the server, or why there is none
    /// @throws IllegalArgumentException if an opcode is EPMD's own or out of range
    public static StartResult start(
            EpmdSettings settings,
            Directory directory,
            Map<Integer, Extension> extensions,
            Adoptions adoptions,
            List<Integer> sockets) {
        // Port 0 asks for any free port, not for the sockets that were passed in.
        ServiceManager started =
                settings.port() == 0 ? ServiceManager.NONE : ServiceManager.ofThisProcess();
        ServiceManager manager =
                sockets.isEmpty()
                        ? started
                        : new ServiceManager(
                                new InheritedSockets.Descriptors(sockets), started.notifySocket());
        return start(
                settings, directory, extensions, adoptions, Transport.best(), manager, Timing.REAL);
    }

    public static StartResult start(
            EpmdSettings settings,
            Directory directory,
            Map<Integer, Extension> extensions,
            Adoptions adoptions,
            Transport transport,
            ServiceManager manager,
            Timing timing) {
        for (int opcode : extensions.keySet()) {
            if (RequestCodec.isOpcode(Unsigned.u8("opcode", opcode))) {
                throw new IllegalArgumentException("opcode: " + opcode + " (expected: not EPMD's)");
            }
        }
        LongSupplier nanoTime = timing.nanoTime();
        IoThread group = transport.newThread();
        EventLoop loop = group.next();
        EpmdLimits limits = settings.limits();
        RequestCounters counters = new RequestCounters();
        ChannelGroup channels = new DefaultChannelGroup("epmd", loop, true);
        PendingConnections pending = new PendingConnections(limits, counters, nanoTime);
        Locality locality = new Locality(nanoTime);
        boolean bindsItself = manager.sockets() instanceof InheritedSockets.None;
        List<InetAddress> served = bindsItself ? List.of() : settings.addresses();
        Admission admission = new Admission(locality, served, settings.access(), counters);
        Registrations registrations =
                new Registrations(
                        InstantSource.system(),
                        limits.registrations(),
                        settings.creationFloor(),
                        new SourceShares(
                                Math.max(1, limits.registrations() / 2),
                                limits.registrationsPerSource()),
                        source -> !locality.isLocal(source, InetAddress.getLoopbackAddress()));
        Claims claims =
                new Claims(
                        registrations,
                        directory,
                        loop,
                        limits.takenNameGrace(),
                        HalfOpen.ofThisSystem(loop));
        for (Registration each : adoptions.registrations()) {
            registrations.adopt(each, new AdoptedOwner(each, adoptions, claims, loop));
        }
        RequestHandler requests =
                new RequestHandler(
                        registrations,
                        claims,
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
                        // Serve no client before all sockets are open: one that gets an answer may
                        // rely on the others.
                        .option(ChannelOption.AUTO_READ, false)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childOption(ChannelOption.RECVBUF_ALLOCATOR, new RequestReads())
                        .handler(
                                new ListenerPipeline(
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
        return switch (Listeners.bind(bootstrap, transport, settings, manager.sockets())) {
            case Listeners.Bound.Failed(StartResult result) -> {
                group.stop(timing.closing());
                yield result;
            }
            case Listeners.Bound.All(List<Channel> listeners) -> {
                channels.addAll(listeners);
                listeners.forEach(listener -> listener.config().setAutoRead(true));
                long tick = Math.min(SWEEP_NANOS, limits.packetTimeout().toNanos() / 4 + 1);
                Future<?> _ =
                        loop.scheduleAtFixedRate(pending::sweep, tick, tick, TimeUnit.NANOSECONDS);
                yield new StartResult.Started(
                        new EpmdServer(
                                group,
                                channels,
                                listeners,
                                pending,
                                registrations,
                                claims,
                                counters,
                                manager,
                                timing));
            }
        };
    }

    /// {@return whether this process was started with listening sockets}
    public static boolean inheritsSockets() {
        return !(ServiceManager.ofThisProcess().sockets() instanceof InheritedSockets.None);
    }

    /// Tells the service manager, if there is one, that the whole process is ready.
    public void ready() {
        manager.ready(group, port());
    }

    /// The port on which it listens.
    ///
    /// @return 1..65535
    public int port() {
        return addresses.getFirst().getPort();
    }

    /// The addresses on which it listens.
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
        return CompletableFuture.supplyAsync(registrations::active, executor());
    }

    /// The connection that holds a registration.
    ///
    /// @param name as registered
    /// @return completes on the event loop; empty if the name is not registered, or was adopted
    /// @throws RejectedExecutionException if the server is closed
    public CompletableFuture<Optional<RegistrationHolder.Connection>> connectionOf(NodeName name) {
        return CompletableFuture.supplyAsync(
                () -> registrations.owner(name).flatMap(RegistrationHolder::connection),
                executor());
    }

    /// Adopts a registration whose node has proved only now to be alive. Does nothing if its name
    /// was claimed since the start, if there is no room, or if the server is closed.
    ///
    /// @param late creates the registration with the id that it gets
    /// @param adoptions the same as at the start; handles this one too
    /// @param told called on the event loop at the time of the adoption: with the registration,
    ///   answered from now on, or with nothing
    public void adopt(
            LongFunction<Registration> late,
            Adoptions adoptions,
            Consumer<Optional<Registration>> told) {
        try {
            executor().execute(() -> claims.adopt(late, adoptions, told));
        } catch (RejectedExecutionException closed) {
            // the next run asks the node again
        }
    }

    /// Ends an adopted registration whose node does not prove to be alive. Does nothing if the node
    /// has registered again, or the server is closed.
    ///
    /// @param adopted as it was passed in
    public void drop(Registration adopted) {
        try {
            executor().execute(() -> claims.release(adopted));
        } catch (RejectedExecutionException closed) {
            // the server is closed, and its registrations with it
        }
    }

    /// The counts so far.
    ///
    /// @return the counts, each exact, but not all from one instant
    public EpmdStatistics statistics() {
        return counters.statistics();
    }

    /// Stops accepting, and gives accepted connections up to half a second to get their answers.
    /// Then closes all sockets, including those of extensions, and ends the event loop. Takes at
    /// most eleven seconds. If a service manager holds the socket, it keeps connections that are
    /// not yet accepted for the next process. The directory is not notified of the registrations
    /// that end here. Must not be called on the event loop.
    @Override
    public void close() {
        if (group.isShuttingDown()) {
            return;
        }
        manager.stopping(group);
        awaitLastAnswers();
        group.next().execute(claims::close);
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
