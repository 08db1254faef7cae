package io.epmesh.node.daemon;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.epmd.EpmdServer;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.names.NodeEntry;
import io.epmesh.node.adoption.PortHolder;
import io.epmesh.node.cables.PeerRelay;
import io.epmesh.node.config.Configuration;
import io.epmesh.node.config.ConfigurationKey;
import io.epmesh.node.config.Operator;
import io.epmesh.node.config.PortBase;
import io.epmesh.node.config.SoftwareVersion;
import io.epmesh.node.dns.PeerDns;
import io.epmesh.node.epmd.EpmdDirectory;
import io.epmesh.node.epmd.EpmdStarter;
import io.epmesh.node.http.HttpPorts;
import io.epmesh.node.http.Monitoring;
import io.epmesh.node.local.DefaultHostNames;
import io.epmesh.node.mesh.Convergence;
import io.epmesh.node.mesh.DataDirectory;
import io.epmesh.node.mesh.HostNamePropagation;
import io.epmesh.node.mesh.MappingCheck;
import io.epmesh.node.mesh.OrphanVerification;
import io.epmesh.node.mesh.PendingNames;
import io.epmesh.node.mesh.ReplicatedMesh;
import io.epmesh.node.mesh.Replication;
import io.epmesh.node.metrics.PeerMetrics;
import io.epmesh.node.network.PeerNetwork;
import io.epmesh.node.report.Readiness;
import io.epmesh.node.session.protocol.Welcome;
import io.epmesh.node.session.server.MeshSessions;
import io.epmesh.node.session.server.SessionAccess;
import io.epmesh.node.tls.CertificateKeeper;
import io.netty.util.internal.PlatformDependent;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// Runs one peer from start to end. It answers EPMD first, and joins the mesh afterwards.
public final class Daemon {
    private static final Logger LOG = System.getLogger(Daemon.class.getName());

    /// Time for a leaving peer's last messages to reach the others.
    private static final long LEAVE_GRACE_MILLIS = 300;

    /// How often the system's host name is read.
    private static final long HOST_NAME_SECONDS = 2;

    /// How often the peer polls its [HostNamePropagation], the startup phase in which it waits for
    /// the other peers to learn of this host.
    private static final long INTRODUCTION_MILLIS = 200;

    /// How long the thread `epmd` may take to end, if no server has started on it.
    private static final Duration EPMD_STOP = Duration.ofSeconds(5);

    static {
        // Selects JDK logging. Otherwise Netty first tries three other logging libraries.
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }

    private final Configuration configuration;
    private final Operator operator;
    private final Deadlines deadlines;
    private final SavedChoices choices;
    private final Lifetime lifetime;
    private final TaskThread scheduler;
    private final RegistryParts registry;
    private final LookupParts lookups;
    private final CableParts cables;
    private final PeerDns dns;
    private final HostNamePropagation introduction;
    private final ReplicatedMesh mesh;
    private final MeshSessions sessions;
    private final AccessReview accessReview;
    private final EpmdStarter epmdStarter;

    /// Preloads slow classes on a background thread, while the configuration is being read.
    public static void load() {
        // Shortens the JDK's DNS cache, which by default hides a changed record for 30 s. The JDK
        // reads these properties at its first lookup, so they must be set early.
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "2");
        Thread.ofPlatform()
                .name("load")
                .daemon()
                .start(() -> {
                    var _ = PlatformDependent.hasUnsafe();
                    var _ = new SecureRandom().nextLong();
                });
    }

    /// Runs a peer until it is stopped.
    ///
    /// @return the exit code: 0 after a normal stop, 1 if it could not start, 70 after a bug; the
    ///   log says why
    /// @throws InterruptedException if the calling thread is interrupted
    public static int run(Configuration configuration) throws InterruptedException {
        return run(configuration, Deadlines.ofThisProcess(), _ -> {});
    }

    /// The addresses at which a peer actually answers.
    ///
    /// @param http empty if HTTP is off
    record Ports(int epmd, Optional<InetSocketAddress> http) {}

    /// Like [#run(Configuration)], with its deadlines and a callback.
    ///
    /// @param up called once, when the peer answers
    static int run(Configuration configuration, Deadlines deadlines, Consumer<Ports> up)
            throws InterruptedException {
        try {
            // The key is read first, so that its errors are reported before anything starts.
            Optional<MeshKey> key =
                    configuration.gossip().key().isPresent()
                            ? Optional.of(configuration.gossip().key().get().read())
                            : Optional.empty();
            Operator operator =
                    configuration.operatorFile().isPresent()
                            ? Operator.read(configuration.operatorFile().get())
                            : Operator.ANY_USER;
            Optional<String> obstacle = PortHolder.obstacle(configuration.epmd(), deadlines);
            if (obstacle.isPresent()) {
                LOG.log(Level.ERROR, obstacle.get());
                return 1;
            }
            return new Daemon(configuration, key, operator, deadlines).run(up);
        } catch (DataDirectory.InUseException | IOException e) {
            LOG.log(Level.ERROR, e.getMessage());
            return 1;
        }
    }

    /// Builds each part once, after the parts that it uses. No port is opened yet.
    private Daemon(
            Configuration configuration,
            Optional<MeshKey> meshKey,
            Operator operator,
            Deadlines deadlines)
            throws DataDirectory.InUseException, IOException {
        this.configuration = configuration;
        this.operator = operator;
        this.deadlines = deadlines;
        choices = new SavedChoices(configuration.dataDir());
        lifetime = new Lifetime(configuration.epmd().stopsOnKill(), deadlines);
        Consumer<Throwable> onBug = lifetime::stopForBug;
        scheduler = new TaskThread("verify", onBug);
        registry = RegistryParts.of(configuration, meshKey, scheduler, onBug, deadlines);
        lookups = LookupParts.of(configuration, registry, deadlines);
        cables = CableParts.of(configuration, registry, lookups.resolver(), onBug, deadlines);
        dns = new PeerDns(configuration, registry.replication(), lookups.aliases(), onBug);
        introduction = registry.introduction(dns, System::nanoTime);
        mesh = mesh(registry, lookups, this::readiness, this::left, this::stopSoon, deadlines);
        sessions = sessions(configuration, operator, registry, lookups, cables, dns, mesh);
        accessReview = new AccessReview(lookups.peers(), sessions, cables.relay());
        epmdStarter =
                new EpmdStarter(
                        configuration,
                        registry.handshake(),
                        registry.adoption(),
                        registry.replication(),
                        registry.epmd(),
                        sessions,
                        directory(registry, lookups, cables, mesh, lifetime::killRequested),
                        lookups.access());
    }

    private static ReplicatedMesh mesh(
            RegistryParts registry,
            LookupParts lookups,
            Function<Optional<String>, Readiness> readiness,
            Runnable onLeft,
            Runnable stop,
            Deadlines deadlines) {
        Replication replication = registry.replication();
        PendingNames pending =
                new PendingNames(
                        replication.published(), registry.nodes(), registry.waits(), deadlines);
        int version = NodeEntry.Protocol.UNREGISTERED.highestVersion();
        MappingCheck mappingCheck =
                new MappingCheck(replication::table, it -> registry.handshake().ask(it, version));
        return new ReplicatedMesh(
                replication.published(),
                lookups.resolver(),
                replication::running,
                new Convergence(
                        replication::table,
                        reach -> replication.running().statuses(reach),
                        registry.network()::report),
                new ReplicatedMesh.ThisPeer(
                        task -> Thread.ofVirtual().name("resolve").start(task),
                        readiness,
                        pending::await,
                        mappingCheck::leadsTo,
                        onLeft,
                        stop));
    }

    private static MeshSessions sessions(
            Configuration configuration,
            Operator operator,
            RegistryParts registry,
            LookupParts lookups,
            CableParts cables,
            PeerDns dns,
            ReplicatedMesh mesh) {
        return new MeshSessions(
                mesh,
                cables.confirmedRules(),
                Optional.of(cables.relay()),
                () ->
                        Welcome.of(
                                registry.replication().identity().peer().toString(),
                                configuration.gossip().meshName(),
                                SoftwareVersion.text()),
                () -> dns.withBoundAddress(registry.network().settings()),
                new SessionAccess(
                        channel ->
                                channel.remoteAddress() instanceof InetSocketAddress remote
                                        && OwnAddresses.contains(remote.getAddress()),
                        lookups.access()::admitsMeshReader,
                        operator));
    }

    private static EpmdDirectory directory(
            RegistryParts registry,
            LookupParts lookups,
            CableParts cables,
            ReplicatedMesh mesh,
            Runnable onKill) {
        return new EpmdDirectory(
                lookups.resolver(),
                registry.replication()::table,
                cables.relay()::open,
                lookups.unmapped(),
                registry.waits()::needed,
                mesh::pendingName,
                onKill);
    }

    /// Registers the change listeners that connect the components. They cannot be passed to the
    /// constructors, because each listener is built after the component that it observes.
    private void addListeners() {
        Replication replication = registry.replication();
        registry.nodes().onChange(replication::ownChanged);
        registry.network().onBound(cables.relay()::moveTo);
        replication.onPublished(cables.rules()::published);
        replication.onPublished((_, _) -> dns.changed());
        replication.onPublished(registry.network()::published);
        replication.onPublished((_, _) -> accessReview.published(replication.table()));
    }

    private int run(Consumer<Ports> up) throws InterruptedException, IOException {
        Replication replication = registry.replication();
        PeerRelay relay = cables.relay();
        PortBase.saveMove(configuration);
        addListeners();
        registry.certificates()
                .ifPresentOrElse(
                        it -> it.start(),
                        () -> CertificateKeeper.withdraw(configuration.dataDir()));
        try {
            relay.start();
        } catch (IOException e) {
            return failed(e, List.of());
        }
        cables.rules().attach(relay.control());
        relay.address()
                .ifPresent(tunnel ->
                        registry.nodes()
                                .describe(it ->
                                        it.toBuilder()
                                                .relayPort(tunnel.getPort())
                                                .combinesRules(true)
                                                .build()));

        Optional<EpmdServer> started;
        try {
            started = epmdStarter.start();
        } catch (IOException e) {
            return failed(e, List.of());
        }
        if (started.isEmpty()) {
            return failed(List.of());
        }
        EpmdServer epmd = started.get();
        relay.attach(name -> epmd.connectionOf(name).join());
        registry.nodes().describe(it -> it.toBuilder().epmdPort(epmd.port()).build());

        HttpPorts http;
        try {
            dns.start(epmd.port());
            http =
                    HttpPorts.start(
                            configuration,
                            mesh,
                            cables.confirmedRules(),
                            operator,
                            registry.nodes()::hosts,
                            lookups.access()::isMeshReader,
                            monitoring(epmd));
        } catch (IOException e) {
            return failed(e, List.of(epmd));
        }
        lifetime.onSignal(this::signalled);
        epmd.ready();

        replication.start();
        followIntroduction();
        followHostName();
        verifyOrphans();
        logFirstSteps(http);
        LOG.log(
                Level.INFO,
                "epmesh {0} is up: epmd port {1}, gossip {2}, http {3}, relay {4}, peer {5}",
                SoftwareVersion.text(),
                Integer.toString(epmd.port()),
                PeerNetwork.gossipSummary(configuration),
                http.address().map(Addresses::text).orElse("off"),
                relay.address().map(Addresses::text).orElse("off"),
                replication.identity().peer());
        up.accept(new Ports(epmd.port(), http.address()));
        return lifetime.await(() -> close(List.of(http, epmd)));
    }

    private void logFirstSteps(HttpPorts http) {
        http.address()
                .ifPresent(
                        it -> LOG.log(Level.INFO, "the dashboard is at " + Addresses.httpUrl(it)));
        Configuration.Gossip gossip = configuration.gossip();
        if (gossip.key().isEmpty() && !gossip.insecure()) {
            LOG.log(Level.INFO, Configuration.WITHOUT_KEY);
        }
    }

    private Readiness readiness(Optional<String> host) {
        return registry.readiness(dns, introduction, host)
                .withConfigurationProblems(sessions.problems());
    }

    private void signalled() {
        sessions.awaitStoppingNodes(deadlines);
        if (configuration.leavesOnStop()) {
            leave();
        } else {
            lifetime.stop();
        }
    }

    /// Leaves the mesh. The relay closes all its connections first; otherwise each remote peer
    /// would close its share separately, when it learns that this peer has left.
    private void leave() {
        cables.relay().close();
        lifetime.leave(mesh);
    }

    private void left() {
        registry.replication().left();
        sessions.announceLeft();
        schedule(cables.relay()::close, 0);
    }

    private void stopSoon() {
        schedule(lifetime::stop, LEAVE_GRACE_MILLIS);
    }

    /// Polls the [HostNamePropagation] until it is over. Its timer starts only at the first
    /// `isOver` call after the peer has joined, so without polling it would start late.
    private void followIntroduction() {
        if (!introduction.isOver()) {
            schedule(this::followIntroduction, INTRODUCTION_MILLIS);
        }
    }

    private void verifyOrphans() {
        Replication replication = registry.replication();
        new OrphanVerification(
                        registry.handshake(),
                        scheduler,
                        replication::table,
                        (owner, checkResults) ->
                                replication
                                        .running()
                                        .publishVerification(
                                                owner.id(), owner.heartbeat(), checkResults),
                        lifetime::stopForBug,
                        System::nanoTime)
                .start();
    }

    private void followHostName() {
        if (configuration.isDefault(ConfigurationKey.HOST_NAME)) {
            DefaultHostNames names =
                    new DefaultHostNames(
                            registry.nodes(),
                            registry.replication()::table,
                            registry.network()::renamed);
            var _ =
                    scheduler.scheduleWithFixedDelay(
                            names::check, HOST_NAME_SECONDS, HOST_NAME_SECONDS, TimeUnit.SECONDS);
        }
    }

    private Monitoring monitoring(EpmdServer epmd) {
        PeerMetrics metrics =
                new PeerMetrics(
                        new PeerMetrics.Sources(
                                mesh,
                                cables.rules(),
                                epmd::statistics,
                                () -> registry.replication().running().statistics(),
                                registry.network()::current,
                                sessions::open,
                                dns::statistics));
        Optional<String> nameServer = dns.address().map(Addresses::text);
        return new PeerMonitoring(
                epmd.port(), configuration.epmd().replyDelay(), metrics, nameServer, deadlines);
    }

    private int failed(IOException cannotListen, List<AutoCloseable> servers) {
        LOG.log(Level.ERROR, cannotListen.getMessage());
        return failed(servers);
    }

    private int failed(List<AutoCloseable> servers) {
        choices.restore(epmdStarter.hasEndedEpmd());
        close(servers);
        return 1;
    }

    private void schedule(Runnable task, long millis) {
        try {
            var _ = scheduler.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // the peer is stopping and no longer needs the task
        }
    }

    /// Closes all components, starting with the relay. Closing the EPMD server first would end only
    /// the relayed connections that came in through its port. Nodes would report that loss over
    /// their remaining connections, and OTP's `global` would then disconnect more nodes.
    private void close(List<AutoCloseable> servers) {
        cables.relay().close();
        for (AutoCloseable server : servers) {
            try {
                server.close();
            } catch (Exception e) {
                LOG.log(Level.WARNING, "error while shutting down: {0}", e.toString());
            }
        }
        registry.epmd().stop(deadlines.of(EPMD_STOP));
        dns.close();
        cables.sources().close();
        scheduler.shutdownNow();
        registry.handshake().close();
        registry.certificates().ifPresent(it -> it.close());
        registry.adoption().close();
        registry.replication().close();
        cables.rules().close();
    }
}
