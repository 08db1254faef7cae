package io.epmesh.core;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.Operator;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.SoftwareVersion;
import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.core.epmd.EpmdDirectory;
import io.epmesh.core.epmd.EpmdStarter;
import io.epmesh.core.local.DefaultHostNames;
import io.epmesh.core.mesh.Convergence;
import io.epmesh.core.mesh.HostNamePropagation;
import io.epmesh.core.mesh.MappingCheck;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.core.mesh.OrphanVerification;
import io.epmesh.core.mesh.PendingNames;
import io.epmesh.core.mesh.ReplicatedMesh;
import io.epmesh.core.mesh.Replication;
import io.epmesh.core.mesh.SetAsideData;
import io.epmesh.core.session.MeshSessions;
import io.epmesh.core.session.SessionAccess;
import io.epmesh.epmd.EpmdServer;
import io.epmesh.epmd.requests.Directory;
import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.names.OwnNodes;
import io.netty.channel.Channel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// The registry of one peer: its EPMD port, its sessions and its part in the mesh. It knows the
/// add-ons only through [Hooks] and [RelayHooks]. The thread that starts the peer also closes it.
public final class Core implements ReplicatedMesh.ThisPeer {
    /// Time for a leaving peer's last messages to reach the others.
    private static final long LEAVE_GRACE_MILLIS = 300;

    /// How often the system's host name is read.
    private static final long HOST_NAME_SECONDS = 2;

    /// How often the peer polls its [HostNamePropagation].
    private static final long PROPAGATION_MILLIS = 200;

    /// How long the thread `epmd` may take to end, if no server has started on it.
    private static final Duration EPMD_STOP = Duration.ofSeconds(5);

    /// What the core asks of the add-ons.
    public interface Hooks {
        /// Reports on the files that the add-ons write.
        ///
        /// @param host the host that a client waits for; empty: those of all peers
        NodeFiles files(Optional<String> host);

        /// Corrects the settings that `config show` prints.
        List<Setting> correct(List<Setting> settings);

        /// Called after this peer has left the mesh.
        void left();
    }

    /// The state of the files that add-ons write for nodes; see [Readiness].
    public record NodeFiles(
            boolean hostsPending, int hostsOmitted, List<UnwrittenFile> unwritten) {}

    public final Configuration configuration;
    public final Operator operator;
    public final RegistryParts registry;
    public final LookupParts lookups;
    public final Mesh mesh;
    public final MeshSessions sessions;
    private final Hooks hooks;
    private final Lifetime lifetime;
    private final HostNamePropagation propagation;
    private final EpmdStarter epmdStarter;
    private final SetAsideData setAside;

    /// Empty if the operator has set `host-name`.
    private final Optional<DefaultHostNames> defaultNames;

    /// Connects the parts. No port is opened yet.
    public Core(
            RegistryParts registry,
            LookupParts lookups,
            Operator operator,
            Hooks hooks,
            RelayHooks relay,
            Lifetime lifetime) {
        this.configuration = registry.configuration();
        this.operator = operator;
        this.registry = registry;
        this.lookups = lookups;
        this.hooks = hooks;
        this.lifetime = lifetime;
        Replication replication = registry.replication();
        setAside = SetAsideData.in(configuration.dataDir(), MeshJson::mappings);
        propagation = registry.hostNamePropagation(hooks);
        defaultNames =
                configuration.isDefault(ConfigurationKey.HOST_NAME)
                        ? Optional.of(
                                new DefaultHostNames(
                                        registry.nodes(), replication::table, this::renamed))
                        : Optional.empty();
        mesh = mesh();
        sessions =
                new MeshSessions(
                        mesh,
                        relay.sessions(),
                        this::welcome,
                        this::settings,
                        new SessionAccess(
                                Core::isLocal, lookups.access()::admitsMeshReader, operator));
        Directory directory =
                relay.directory(
                        new EpmdDirectory(
                                lookups.resolver(),
                                mesh,
                                registry.waits(),
                                lifetime::killRequested));
        epmdStarter =
                new EpmdStarter(
                        configuration,
                        registry.handshake(),
                        registry.adoption(),
                        replication,
                        registry.epmd(),
                        sessions,
                        directory,
                        lookups.access());
        registry.nodes().onChange(replication::ownChanged);
        replication.onPublished(registry.network()::published);
    }

    private Mesh mesh() {
        Replication replication = registry.replication();
        PendingNames pending =
                new PendingNames(
                        replication, registry.nodes(), registry.waits(), registry.deadlines());
        return new ReplicatedMesh(
                replication,
                lookups.resolver(),
                replication,
                new Convergence(
                        replication::table,
                        reach -> replication.running().statuses(reach),
                        registry.network()::report),
                pending,
                new MappingCheck(registry.handshake()),
                this);
    }

    @Override
    public OwnNodes localNodes() {
        return registry.nodes();
    }

    private Welcome welcome() {
        String peer = registry.replication().identity().peer().toString();
        boolean isStandalone = configuration.gossip().isStandalone();
        int names = registry.replication().table().counts().names();
        return Welcome.of(peer, configuration.gossip().meshName(), SoftwareVersion.text())
                .with(isStandalone ? Welcome.STANDALONE : 0)
                .with(names > Welcome.MAX_CACHED_NAMES ? Welcome.LARGE_MESH : 0);
    }

    private List<Setting> settings() {
        return hooks.correct(registry.network().settings());
    }

    private static boolean isLocal(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress remote
                && OwnAddresses.contains(remote.getAddress());
    }

    /// Opens the EPMD port, after a takeover if there is one.
    ///
    /// @return empty if the port could not be opened, which is logged
    public Optional<EpmdServer> listen() throws InterruptedException, IOException {
        Optional<EpmdServer> started = epmdStarter.start();
        started.ifPresent(epmd ->
                registry.nodes().describe(it -> it.toBuilder().epmdPort(epmd.port()).build()));
        return started;
    }

    /// {@return whether [#listen] has ended the epmd that this peer was to replace}
    public boolean hasEndedEpmd() {
        return epmdStarter.hasEndedEpmd();
    }

    /// Joins the mesh, and starts the periodic checks.
    public void join() throws IOException {
        Replication replication = registry.replication();
        replication.start();
        pollPropagation();
        if (defaultNames.isPresent()) {
            var _ =
                    registry.scheduler()
                            .scheduleWithFixedDelay(
                                    defaultNames.get()::check,
                                    HOST_NAME_SECONDS,
                                    HOST_NAME_SECONDS,
                                    TimeUnit.SECONDS);
        }
        new OrphanVerification(
                        registry.handshake(),
                        registry.scheduler(),
                        replication::table,
                        (owner, results) ->
                                replication
                                        .running()
                                        .publishVerification(
                                                owner.id(), owner.heartbeat(), results),
                        lifetime::stopForBug,
                        System::nanoTime)
                .start();
    }

    private void renamed(List<String> names) {
        boolean hasNewName = !registry.nodes().hosts().containsAll(names);
        registry.network().renamed(names);
        if (hasNewName) {
            propagation.renamed();
            pollPropagation();
        }
    }

    /// Polls the [HostNamePropagation] until it is over. Its timer starts only at the first
    /// `isOver` call after the peer has joined, so without polling it would start late.
    private void pollPropagation() {
        if (!propagation.isOver()) {
            registry.schedule(this::pollPropagation, PROPAGATION_MILLIS);
        }
    }

    @Override
    public Readiness readiness(Optional<String> host) {
        boolean hasJoined = registry.replication().hasJoined();
        NodeFiles files = hooks.files(host);
        List<UnwrittenFile> unwritten = new ArrayList<>(files.unwritten());
        unwritten.addAll(registry.replication().unwritten());
        registry.adoption().unwritten().ifPresent(unwritten::add);
        unwritten.addAll(registry.network().unwritten());
        List<JoinProblem> problems = registry.network().report().problems();
        // Read in this order, because a check restarts the propagation before it notes the name.
        boolean isNew =
                defaultNames.filter(DefaultHostNames::isOutdated).isPresent()
                        || !propagation.isOver();
        return new Readiness(
                hasJoined,
                problems,
                files.hostsPending(),
                files.hostsOmitted(),
                unwritten,
                List.of(),
                hasJoined && isNew,
                sessions.problems(),
                registry.replication().writerIds(),
                setAside.remaining());
    }

    @Override
    public boolean hasStartedFirst() {
        return registry.network()
                .current()
                .filter(it -> it.search().initial().hasStartedFirst())
                .isPresent();
    }

    @Override
    public void left() {
        registry.replication().left();
        sessions.stoppingNodes().announceLeft();
        registry.schedule(hooks::left, 0);
    }

    @Override
    public void stopSoon() {
        registry.schedule(lifetime::stop, LEAVE_GRACE_MILLIS);
    }

    /// Ends the thread of the EPMD port. Close its server first.
    public void stopServing() {
        registry.epmd().stop(registry.deadlines().of(EPMD_STOP));
    }

    public void stopProbing() {
        registry.scheduler().shutdownNow();
        registry.handshake().close();
    }

    public void close() {
        registry.adoption().close();
        registry.replication().close();
    }
}
