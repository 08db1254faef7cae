package io.epmesh.node;

import io.epmesh.epmd.Directory;
import io.epmesh.epmd.EpmdServer;
import io.epmesh.gossip.Network;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.discovery.NetworkSettings;
import io.epmesh.gossip.jgroups.JGroupsNetwork;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.node.adoption.RestartRecovery;
import io.epmesh.node.cables.ConnectionSources;
import io.epmesh.node.cables.MappedDirectory;
import io.epmesh.node.cables.MeshCuts;
import io.epmesh.node.cables.PeerRelay;
import io.epmesh.node.cables.RelayCables;
import io.epmesh.node.cables.RelayedDirectory;
import io.epmesh.node.cables.StandbyRelay;
import io.epmesh.node.cables.TunnelKey;
import io.epmesh.node.config.Configuration;
import io.epmesh.node.config.Operator;
import io.epmesh.node.config.SoftwareVersion;
import io.epmesh.node.dns.PeerDns;
import io.epmesh.node.handshake.DistributionHandshake;
import io.epmesh.node.http.Health;
import io.epmesh.node.http.HttpPorts;
import io.epmesh.node.kernel.AddressText;
import io.epmesh.node.kernel.OwnAddresses;
import io.epmesh.node.kernel.ReachableAddress;
import io.epmesh.node.local.BoundAddresses;
import io.epmesh.node.local.HostAliases;
import io.epmesh.node.local.LocalNodes;
import io.epmesh.node.local.NameLearner;
import io.epmesh.node.mesh.Convergence;
import io.epmesh.node.mesh.DataDirectory;
import io.epmesh.node.mesh.OrphanVerification;
import io.epmesh.node.mesh.Readiness;
import io.epmesh.node.mesh.ReplicatedMesh;
import io.epmesh.node.mesh.Replication;
import io.epmesh.node.naming.PeerDescription;
import io.epmesh.node.session.MeshSessions;
import io.epmesh.node.tasks.TaskThread;
import io.netty.util.internal.PlatformDependent;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.security.Security;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Runs one peer from start to end. It answers EPMD first, and joins the mesh afterwards.
public final class Daemon {
    private static final Logger LOG = System.getLogger(Daemon.class.getName());

    /// Time for a leaving peer's last messages to reach the others.
    private static final long FAREWELL_MILLIS = 300;

    static {
        // otherwise Netty tries three other libraries first
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }

    private final Configuration configuration;
    private final TunnelKey key;
    private final Operator operator;
    private final Lifetime lifetime = new Lifetime();
    private final TaskThread scheduler = new TaskThread("verify", lifetime::stopForBug);
    private final DistributionHandshake handshake =
            new DistributionHandshake(DistributionHandshake.DEFAULT_DEADLINE);
    private final LocalNodes nodes;
    private final ReachableAddress reachable;
    private final HostAliases aliases = new HostAliases();
    private final RestartRecovery adoption;
    private final Replication replication;
    private final MeshCuts cuts;
    private final ReplicatedMesh mesh;
    private final ConnectionSources sources;
    private final StandbyRelay standby;

    /// The configuration, with defaults that follow this host's addresses.
    private volatile Configuration present;

    /// Set once, if at all, before anything that uses it starts.
    private volatile Optional<PeerRelay> relay = Optional.empty();

    /// Set once, as soon as the EPMD port is known.
    private volatile Optional<PeerDns> dns = Optional.empty();

    /// The network of the current identity.
    private volatile Optional<JGroupsNetwork> network = Optional.empty();

    /// Loads what a peer needs first, on its own thread, mostly while the configuration is still
    /// being read.
    public static void load() {
        // Read at the first lookup. By default a changed DNS record would stay hidden for 30 s.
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

    /// Runs a peer until it is told to stop.
    ///
    /// @param configuration of the peer
    /// @return the exit code: 0 if it was told to stop, 1 if it could not start, 70 after a bug;
    ///   the log says why
    /// @throws InterruptedException if the calling thread is interrupted
    public static int run(Configuration configuration) throws InterruptedException {
        return run(configuration, _ -> {});
    }

    /// The addresses at which a peer actually answers.
    ///
    /// @param http empty if that is off
    record Ports(int epmd, Optional<InetSocketAddress> http) {}

    /// The same, with a callback.
    ///
    /// @param up called once, when the peer answers
    static int run(Configuration configuration, Consumer<Ports> up) throws InterruptedException {
        try {
            // read first, to report what is wrong with it
            Optional<MeshKey> key =
                    configuration.gossip().keyFile().isPresent()
                            ? Optional.of(MeshKey.read(configuration.gossip().keyFile().get()))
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

    private Daemon(Configuration configuration, Optional<MeshKey> key, Operator operator)
            throws DataDirectory.InUseException, IOException {
        this.configuration = configuration;
        this.present = configuration;
        this.operator = operator;
        this.key = TunnelKey.of(key);
        this.nodes = new LocalNodes(description());
        this.reachable =
                new ReachableAddress(
                        configuration.gossip().address(),
                        () -> network.map(JGroupsNetwork::namedHosts).orElse(List.of()));
        this.replication =
                new Replication(
                        configuration.dataDir(),
                        configuration.gossip().meshName(),
                        nodes,
                        this::network,
                        lifetime::stopForBug);
        this.sources =
                new ConnectionSources(
                        nodes::all, configuration.relay().meshAddresses(), replication::table);
        this.standby = new StandbyRelay(sources);
        this.adoption =
                new RestartRecovery(
                        configuration,
                        nodes,
                        handshake,
                        configuration.epmd().registrations()::contains,
                        lifetime::stopForBug);
        Executor resolver = task -> Thread.ofVirtual().name("resolve").start(task);
        this.cuts =
                new MeshCuts(
                        replication::table,
                        changes -> replication.running().write(changes),
                        replication.events()::add,
                        lifetime::stopForBug);
        replication.onPublished(cuts::published);
        replication.onPublished((_, _) -> dns.ifPresent(PeerDns::changed));
        replication.onPublished((snapshot, changes) ->
                network.ifPresent(it -> PeerPlaces.learn(snapshot, changes, it::learn)));
        this.mesh =
                new ReplicatedMesh(
                        replication.published(),
                        replication.lookup(),
                        replication::running,
                        new Convergence(
                                replication::table,
                                replication::running,
                                task -> later(task, Convergence.AGAIN_MILLIS),
                                this::joinProblems),
                        new ReplicatedMesh.ThisPeer(
                                configuration.staticPorts(),
                                resolver,
                                this::readiness,
                                () -> later(lifetime::stop, FAREWELL_MILLIS)));
        NameLearner learner = new NameLearner(handshake, scheduler, nodes);
        BoundAddresses bound = new BoundAddresses(scheduler, nodes, learner);
        nodes.announceTo(new NodeFollowers(replication, learner, bound, adoption));
    }

    private int run(Consumer<Ports> up) throws InterruptedException, IOException {
        if (configuration.relay().isOn()) {
            try {
                startRelay();
            } catch (IOException e) {
                LOG.log(Level.ERROR, e.getMessage());
                close(List.of());
                return 1;
            }
        } else {
            cuts.attach(new RelayCables(standby, key, replication::table));
        }
        MeshSessions sessions = sessions();
        Optional<EpmdServer> epmd =
                new EpmdStarter(
                                configuration,
                                handshake,
                                nodes,
                                adoption,
                                replication,
                                sessions,
                                lifetime::stopRequested,
                                this::withDetours)
                        .start();
        if (epmd.isEmpty()) {
            close(List.of());
            return 1;
        }
        nodes.describe(it -> it.withEpmdPort(epmd.get().port()));
        HttpPorts http;
        try {
            dns =
                    Optional.of(
                            new PeerDns(
                                    configuration,
                                    replication,
                                    aliases,
                                    epmd.get().port(),
                                    lifetime::stopForBug));
            http =
                    HttpPorts.start(
                            configuration, mesh, cuts, operator, health(epmd.get(), sessions));
        } catch (IOException e) {
            LOG.log(Level.ERROR, e.getMessage());
            close(List.of(epmd.get()));
            return 1;
        }
        lifetime.onSignal(
                configuration.leavesOnStop() ? () -> lifetime.leave(mesh) : lifetime::stop);
        epmd.get().ready();
        replication.start();
        adoption.start(epmd.get(), scheduler);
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
                Integer.toString(epmd.get().port()),
                gossipAddress(),
                http.address().map(AddressText::text).orElse("off"),
                relay.map(PeerRelay::address).map(AddressText::text).orElse("off"),
                replication.identity().peer());
        up.accept(new Ports(epmd.get().port(), http.address()));
        return lifetime.await(() -> close(List.of(http, epmd.get())));
    }

    private Health health(EpmdServer epmd, MeshSessions sessions) {
        PeerMetrics metrics =
                new PeerMetrics(
                        new PeerMetrics.Sources(
                                mesh,
                                cuts,
                                epmd::statistics,
                                () -> replication.running().statistics(),
                                () -> network,
                                sessions::open,
                                dns.orElseThrow()::statistics));
        Optional<String> names = dns.flatMap(PeerDns::address).map(AddressText::text);
        return new PeerHealth(epmd.port(), configuration.epmd().replyDelay(), metrics, names);
    }

    private List<JoinProblem> joinProblems() {
        return network.map(JGroupsNetwork::problems).orElse(List.of());
    }

    private Readiness readiness(Optional<String> host) {
        return new Readiness(
                replication.hasJoined(),
                joinProblems(),
                dns.map(it -> it.isPending(host)).orElse(true),
                dns.map(PeerDns::omittedHosts).orElse(0));
    }

    private void startRelay() throws IOException {
        PeerRelay started =
                PeerRelay.start(configuration, key, replication.lookup(), nodes::find, sources);
        relay = Optional.of(started);
        cuts.attach(started.control());
        nodes.describe(it -> it.withRelayPort(started.port()));
    }

    private Directory withDetours(Directory known) {
        if (relay.isEmpty()) {
            return new MappedDirectory(known, replication::table, aliases, standby::open);
        }
        String host = configuration.host().names().getFirst();
        Directory relayed =
                new RelayedDirectory(known, relay.get().routes(), replication.lookup(), host);
        return new MappedDirectory(relayed, replication::table, aliases, relay.get()::open);
    }

    private MeshSessions sessions() {
        MeshSessions sessions =
                new MeshSessions(
                        mesh,
                        cuts,
                        () -> replication.identity().peer().toString(),
                        configuration.gossip().meshName(),
                        SoftwareVersion.text(),
                        () ->
                                dns.map(it -> it.asBound(present.settings()))
                                        .orElse(present.settings()),
                        channel ->
                                channel.remoteAddress() instanceof InetSocketAddress remote
                                        && OwnAddresses.contains(remote.getAddress()),
                        operator);
        return relay.map(it -> sessions.ledBy(it.routes())).orElse(sessions);
    }

    private Network network(Identity identity) {
        Configuration.Gossip gossip = configuration.gossip();
        JGroupsNetwork made =
                new JGroupsNetwork(
                        new NetworkSettings(
                                gossip.meshName(),
                                identity.peer(),
                                identity.incarnation(),
                                this::place,
                                new NetworkSettings.Join(
                                        gossip.join(),
                                        Optional.of(configuration.dataDir().resolve("peers"))),
                                gossip.keyFile()),
                        this::gossipBound,
                        key::use);
        network = Optional.of(made);
        return made;
    }

    private NetworkSettings.Place place() {
        Configuration.Gossip gossip = configuration.gossip();
        return new NetworkSettings.Place(
                gossip.follows() ? reachable.find() : gossip.address(),
                gossip.port(),
                gossip.advertised());
    }

    /// The port may be any free one, and the address may have changed since the start.
    private void gossipBound(InetSocketAddress listens) {
        Configuration.Gossip gossip = configuration.gossip();
        InetAddress address = gossip.follows() ? reachable.current() : gossip.address();
        if (!address.equals(present.gossip().address())) {
            LOG.log(
                    Level.INFO,
                    "other hosts reach this one at {0}, not at {1}",
                    AddressText.brief(address.getHostAddress()),
                    AddressText.brief(present.gossip().address().getHostAddress()));
        }
        present = present.movedTo(address, OwnAddresses.beyondThisHost());
        nodes.describe(it ->
                it.withGossipAddress(AddressText.text(listens))
                        .withHost(present.host().names(), advertised(present)));
        try {
            if (relay.isPresent()) {
                relay.get().moveTo(address);
            }
        } catch (IOException e) {
            LOG.log(Level.ERROR, e.getMessage());
        }
    }

    private PeerDescription description() {
        return new PeerDescription(
                configuration.epmd().port(),
                SoftwareVersion.text(),
                gossipAddress(),
                configuration.host().names(),
                advertised(configuration));
    }

    private static List<String> advertised(Configuration configuration) {
        return configuration.host().advertise().stream().map(InetAddress::getHostAddress).toList();
    }

    private String gossipAddress() {
        Configuration.Gossip gossip = configuration.gossip();
        return AddressText.text(
                gossip.advertised()
                        .orElseGet(() -> new InetSocketAddress(gossip.address(), gossip.port())));
    }

    private void later(Runnable task, long millis) {
        try {
            var _ = scheduler.schedule(task, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // the peer is stopping and does not need it
        }
    }

    private void close(List<AutoCloseable> servers) {
        for (AutoCloseable server : servers) {
            try {
                server.close();
            } catch (Exception e) {
                LOG.log(Level.WARNING, "error while shutting down: {0}", e.toString());
            }
        }
        dns.ifPresent(PeerDns::close);
        relay.ifPresent(PeerRelay::close);
        standby.close();
        sources.close();
        scheduler.shutdownNow();
        handshake.close();
        adoption.close();
        replication.close();
        cuts.close();
    }
}
