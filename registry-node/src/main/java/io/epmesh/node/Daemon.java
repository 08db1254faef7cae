package io.epmesh.node;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.threads.TaskThread;
import io.epmesh.epmd.EpmdServer;
import io.epmesh.gossip.survey.Reach;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.node.adoption.RestartRecovery;
import io.epmesh.node.cables.ConfirmedRules;
import io.epmesh.node.cables.ConnectionSources;
import io.epmesh.node.cables.MeshRules;
import io.epmesh.node.cables.PeerRelay;
import io.epmesh.node.cables.TunnelKey;
import io.epmesh.node.config.Configuration;
import io.epmesh.node.config.ConfigurationKey;
import io.epmesh.node.config.Operator;
import io.epmesh.node.config.PortBase;
import io.epmesh.node.config.SoftwareVersion;
import io.epmesh.node.disk.UnwrittenFile;
import io.epmesh.node.dns.PeerDns;
import io.epmesh.node.handshake.DistributionHandshake;
import io.epmesh.node.http.HttpPorts;
import io.epmesh.node.http.Monitoring;
import io.epmesh.node.local.AccessRules;
import io.epmesh.node.local.DefaultHostNames;
import io.epmesh.node.local.HostAliases;
import io.epmesh.node.local.LocalNodes;
import io.epmesh.node.local.NameLearner;
import io.epmesh.node.local.NodeInspection;
import io.epmesh.node.local.PeerAddresses;
import io.epmesh.node.lookup.Resolver;
import io.epmesh.node.lookup.ThisHost;
import io.epmesh.node.mesh.Convergence;
import io.epmesh.node.mesh.DataDirectory;
import io.epmesh.node.mesh.OrphanVerification;
import io.epmesh.node.mesh.PendingNames;
import io.epmesh.node.mesh.Readiness;
import io.epmesh.node.mesh.ReplicatedMesh;
import io.epmesh.node.mesh.Replication;
import io.epmesh.node.metrics.PeerMetrics;
import io.epmesh.node.session.MeshSessions;
import io.epmesh.node.session.SessionAccess;
import io.epmesh.node.session.Welcome;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Runs one peer from start to end. It answers EPMD first, and joins the mesh afterwards.
public final class Daemon {
    private static final Logger LOG = System.getLogger(Daemon.class.getName());

    /// Time for a leaving peer's last messages to reach the others.
    private static final long LEAVE_GRACE_MILLIS = 300;

    /// How often the system's host name is read.
    private static final long HOST_NAME_SECONDS = 2;

    static {
        // otherwise Netty tries three other libraries first
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }

    private final Configuration configuration;
    private final Operator operator;
    private final SavedChoices choices;
    private final Lifetime lifetime;
    private final TaskThread scheduler;
    private final Optional<CertificateKeeper> certificates;
    private final DistributionHandshake handshake;
    private final LocalNodes nodes;
    private final NameLearner learner;
    private final PeerNetwork network;
    private final Replication replication;
    private final RestartRecovery adoption;
    private final ConnectionSources sources;
    private final AccessRules access;
    private final PeerRelay relay;
    private final MeshRules rules;
    private final ConfirmedRules confirmedRules;
    private final PeerDns dns;
    private final ReplicatedMesh mesh;
    private final MeshSessions sessions;
    private final RightsReview rights;
    private final EpmdStarter epmdStarter;

    /// Preloads slow classes on a background thread, while the configuration is being read.
    public static void load() {
        // Read at the first lookup. By default a changed DNS record would go unnoticed for 30 s.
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
        return run(configuration, _ -> {});
    }

    /// The addresses at which a peer actually answers.
    ///
    /// @param http empty if HTTP is off
    record Ports(int epmd, Optional<InetSocketAddress> http) {}

    /// Like [#run(Configuration)], with a callback.
    ///
    /// @param up called once, when the peer answers
    static int run(Configuration configuration, Consumer<Ports> up) throws InterruptedException {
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
            return new Daemon(configuration, key, operator).run(up);
        } catch (DataDirectory.InUseException | IOException e) {
            LOG.log(Level.ERROR, e.getMessage());
            return 1;
        }
    }

    /// Builds each part once, after the parts that it uses. No port is opened yet.
    private Daemon(Configuration configuration, Optional<MeshKey> meshKey, Operator operator)
            throws DataDirectory.InUseException, IOException {
        this.configuration = configuration;
        this.operator = operator;
        choices = new SavedChoices(configuration.dataDir());
        lifetime = new Lifetime(configuration.epmd().stopsOnKill());
        Consumer<Throwable> onBug = lifetime::stopForBug;
        scheduler = new TaskThread("verify", onBug);
        String meshName = configuration.gossip().meshName();
        Configuration.Epmd epmd = configuration.epmd();

        // What is made from the mesh's key.
        TunnelKey key = TunnelKey.of(meshKey);
        certificates =
                configuration.nodeTls()
                        ? Optional.of(
                                new CertificateKeeper(
                                        configuration.dataDir(),
                                        this::effective,
                                        meshKey.orElseThrow(),
                                        onBug))
                        : Optional.empty();
        handshake =
                new DistributionHandshake(
                        DistributionHandshake.DEFAULT_DEADLINE,
                        () -> certificates.flatMap(it -> it.client()));

        // The registry.
        nodes = new LocalNodes(PeerNetwork.description(configuration));
        learner = new NameLearner(handshake, scheduler, nodes, epmd::mayAsk);
        network =
                new PeerNetwork(
                        configuration,
                        nodes,
                        fresh -> {
                            key.use(fresh);
                            certificates.ifPresent(it -> it.use(fresh));
                        });
        replication =
                new Replication(configuration.dataDir(), meshName, nodes, network::create, onBug);
        adoption =
                new RestartRecovery(
                        configuration, nodes, handshake, epmd.registrations()::contains, onBug);

        // Lookups.
        PeerAddresses peers = new PeerAddresses(replication::table);
        access = new AccessRules(epmd, peers::contains, System::nanoTime);
        HostAliases aliases = new HostAliases();
        Resolver resolver =
                new Resolver(
                        () -> nodes.hosts().getFirst(),
                        configuration.staticPorts(),
                        configuration.relay(),
                        ThisHost.of(
                                nodes,
                                aliases,
                                it ->
                                        (peers.contains(it) || access.mayRegister(it))
                                                && access.mayReadMesh(it)));

        // Cables and cuts.
        sources =
                new ConnectionSources(
                        nodes::all,
                        learner::hurry,
                        configuration.relay().meshAddresses(),
                        replication::table);
        relay = new PeerRelay(configuration, key, resolver, replication::table, sources);
        rules =
                new MeshRules(
                        replication::table,
                        changes -> replication.running().write(changes),
                        replication.events()::add,
                        onBug);

        // What clients talk to.
        confirmedRules =
                new ConfirmedRules(
                        rules,
                        replication::table,
                        () -> replication.running().standings(Reach.MESH));
        dns = new PeerDns(configuration, replication, aliases, onBug);
        mesh =
                new ReplicatedMesh(
                        replication.published(),
                        resolver,
                        replication::running,
                        new Convergence(
                                replication::table,
                                reach -> replication.running().standings(reach),
                                network::joinProblems),
                        new ReplicatedMesh.ThisPeer(
                                task -> Thread.ofVirtual().name("resolve").start(task),
                                this::readiness,
                                new PendingNames(replication.published(), nodes, learner)::await,
                                this::left));
        sessions =
                new MeshSessions(
                        mesh,
                        confirmedRules,
                        Optional.of(relay),
                        () ->
                                Welcome.of(
                                        replication.identity().peer().toString(),
                                        meshName,
                                        SoftwareVersion.text()),
                        () -> dns.withBoundAddress(network.settings()),
                        new SessionAccess(
                                channel ->
                                        channel.remoteAddress() instanceof InetSocketAddress remote
                                                && OwnAddresses.contains(remote.getAddress()),
                                access::admitsMeshReader,
                                operator));
        rights = new RightsReview(peers, sessions, relay);
        EpmdDirectory directory =
                new EpmdDirectory(
                        resolver,
                        replication::table,
                        relay::open,
                        nodes,
                        learner::hurry,
                        mesh::pendingName,
                        adoption.recorder(),
                        lifetime::killRequested);
        epmdStarter =
                new EpmdStarter(
                        configuration,
                        handshake,
                        adoption,
                        replication,
                        sessions,
                        directory,
                        access);
    }

    /// Subscribes the parts to the changes of those that were built before them.
    private void addListeners() {
        NodeInspection inspection =
                new NodeInspection(scheduler, nodes, learner, configuration.nodeTls());
        nodes.setListener(
                new LocalNodesListener(
                        replication,
                        learner,
                        inspection,
                        new PortWarning(configuration, scheduler),
                        adoption));
        network.onBound(relay::moveTo);
        replication.onPublished(rules::published);
        replication.onPublished((_, _) -> dns.changed());
        replication.onPublished(network::published);
        replication.onPublished((_, _) -> rights.published(replication.table()));
    }

    private int run(Consumer<Ports> up) throws InterruptedException, IOException {
        PortBase.saveMove(configuration);
        addListeners();
        certificates.ifPresentOrElse(
                it -> it.start(), () -> CertificateKeeper.withdraw(configuration.dataDir()));
        try {
            relay.start();
        } catch (IOException e) {
            return failed(e, List.of());
        }
        rules.attach(relay.control());
        relay.address()
                .ifPresent(tunnel ->
                        nodes.describe(it -> it.withRelayPort(tunnel.getPort()).withAddsRules()));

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
        nodes.describe(it -> it.withEpmdPort(epmd.port()));

        HttpPorts http;
        try {
            dns.start(epmd.port());
            http =
                    HttpPorts.start(
                            configuration,
                            mesh,
                            confirmedRules,
                            operator,
                            nodes::hosts,
                            access::isMeshReader,
                            monitoring(epmd));
        } catch (IOException e) {
            return failed(e, List.of(epmd));
        }
        lifetime.onSignal(configuration.leavesOnStop() ? this::leave : lifetime::stop);
        epmd.ready();

        replication.start();
        adoption.start(epmd, scheduler);
        followHostName();
        new OrphanVerification(
                        handshake,
                        scheduler,
                        replication::table,
                        (owner, findings) ->
                                replication.running().judge(owner.id(), owner.beat(), findings),
                        lifetime::stopForBug)
                .start();
        LOG.log(
                Level.INFO,
                "epmesh {0} is up: epmd port {1}, gossip {2}, http {3}, relay {4}, peer {5}",
                SoftwareVersion.text(),
                Integer.toString(epmd.port()),
                PeerNetwork.gossipAddress(configuration),
                http.address().map(Addresses::text).orElse("off"),
                relay.address().map(Addresses::text).orElse("off"),
                replication.identity().peer());
        up.accept(new Ports(epmd.port(), http.address()));
        return lifetime.await(() -> close(List.of(http, epmd)));
    }

    /// Ends the cables first, or each other peer would end its own when it hears of the leave.
    private void leave() {
        relay.close();
        lifetime.leave(mesh);
    }

    private void left() {
        schedule(relay::close, 0);
        schedule(lifetime::stop, LEAVE_GRACE_MILLIS);
    }

    private Configuration effective() {
        return network.effective();
    }

    private void followHostName() {
        if (configuration.isDefault(ConfigurationKey.HOST_NAME)) {
            DefaultHostNames names =
                    new DefaultHostNames(nodes, replication::table, network::renamed);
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
                                rules,
                                epmd::statistics,
                                () -> replication.running().statistics(),
                                network::current,
                                sessions::open,
                                dns::statistics));
        Optional<String> nameServer = dns.address().map(Addresses::text);
        return new PeerMonitoring(
                epmd.port(), configuration.epmd().replyDelay(), metrics, nameServer);
    }

    private Readiness readiness(Optional<String> host) {
        return new Readiness(
                replication.hasJoined(),
                network.joinProblems(),
                dns.isPending(host),
                dns.omittedHosts(),
                unwritten());
    }

    private List<UnwrittenFile> unwritten() {
        List<UnwrittenFile> files = new ArrayList<>(dns.unwritten());
        certificates.flatMap(it -> it.unwritten()).ifPresent(files::add);
        files.addAll(replication.unwritten());
        adoption.unwritten().ifPresent(files::add);
        network.unwritten().ifPresent(files::add);
        return files;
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

    /// The relay comes first, because the EPMD server would close the cables that came through its
    /// port. Nodes would report that over the others, and `global` would part more nodes.
    private void close(List<AutoCloseable> servers) {
        relay.close();
        for (AutoCloseable server : servers) {
            try {
                server.close();
            } catch (Exception e) {
                LOG.log(Level.WARNING, "error while shutting down: {0}", e.toString());
            }
        }
        dns.close();
        sources.close();
        scheduler.shutdownNow();
        handshake.close();
        certificates.ifPresent(it -> it.close());
        adoption.close();
        replication.close();
        rules.close();
    }
}
