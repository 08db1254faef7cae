package io.epmesh.core.epmd;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.SavedPort;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.system.SocketHolders;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.core.adoption.RestartRecovery;
import io.epmesh.core.adoption.SavedNode;
import io.epmesh.core.adoption.Takeover;
import io.epmesh.core.adoption.TakeoverCheck;
import io.epmesh.core.mesh.Replication;
import io.epmesh.core.session.MeshSessions;
import io.epmesh.epmd.EpmdServer;
import io.epmesh.epmd.EpmdSettings;
import io.epmesh.epmd.StartResult;
import io.epmesh.epmd.admission.Access;
import io.epmesh.epmd.admission.EpmdLimits;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.registry.EpmdThread;
import io.epmesh.epmd.requests.Directory;
import io.epmesh.epmd.requests.Extension;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Starts this host's EPMD server, if need be in place of a running epmd. Registrations from before
/// a restart are published before the port is bound.
public final class EpmdStarter {
    private static final Logger LOG = System.getLogger(EpmdStarter.class.getName());
    private static final Duration SELF_TEST_TIMEOUT = Duration.ofSeconds(10);

    /// How many epmds may take the port and be ended during one start.
    private static final int MAX_COMPETING_EPMDS = 5;

    /// An epmd inside a node gives up its port if this name is looked up. Others do not find it.
    private static final NodeName RELEASE_REQUEST = new NodeName("@epmesh-peer");

    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

    private final Configuration configuration;
    private final DistributionHandshake handshake;

    private final RestartRecovery adoption;
    private final Replication replication;
    private final EpmdThread thread;
    private final MeshSessions sessions;
    private final Directory directory;
    private final Access access;
    private final SavedPort savedPort;
    private boolean hasEndedEpmd; // owned by the thread that calls start

    public EpmdStarter(
            Configuration configuration,
            DistributionHandshake handshake,
            RestartRecovery adoption,
            Replication replication,
            EpmdThread thread,
            MeshSessions sessions,
            Directory directory,
            Access access) {
        this.configuration = configuration;
        this.handshake = handshake;

        this.adoption = adoption;
        this.replication = replication;
        this.thread = thread;
        this.sessions = sessions;
        this.directory = directory;
        this.access = access;
        this.savedPort = new SavedPort(configuration);
    }

    /// Returns the running server; empty if it could not start, which is logged.
    public Optional<EpmdServer> start() throws InterruptedException, IOException {
        Optional<EpmdServer> server =
                configuration.takeover() || hasLostPort() ? takeOver() : startAlone();
        server.ifPresent(it -> savedPort.served(it.port()));
        return server;
    }

    /// Whether [#start] has ended the epmd that it was to replace.
    public boolean hasEndedEpmd() {
        return hasEndedEpmd;
    }

    /// Whether an epmd took the port while this peer was down. Any `erl` starts one if the port is
    /// free.
    private boolean hasLostPort() {
        int port = configuration.epmd().port();
        if (!savedPort.mayReclaim()
                || EpmdServer.inheritsSockets()
                || SocketHolders.listeningAt(port).stream()
                        .noneMatch(SocketHolders.Holder::isEpmd)) {
            return false;
        }
        LOG.log(
                Level.INFO,
                "an epmd took port {0} while this peer was down: taking it back",
                Integer.toString(port));
        return true;
    }

    private Optional<EpmdServer> startAlone() throws InterruptedException, IOException {
        adopt(List.of());
        return bind();
    }

    /// Opens the port. An epmd that has just taken it is ended, and its nodes register again.
    private Optional<EpmdServer> bind() throws InterruptedException {
        int port = configuration.epmd().port();
        StartResult result = listen(port, List.of());
        for (int i = 0;
                i < MAX_COMPETING_EPMDS
                        && result instanceof StartResult.AddressInUse
                        && (isReleasedByNode() || endCompetingEpmd());
                i++) {
            result = listen(port, List.of());
        }
        return started(result);
    }

    /// A node with the Erlang client serves the port if it has found neither a peer nor an epmd. It
    /// closes the port, and then this connection without an answer.
    private boolean isReleasedByNode() {
        InetSocketAddress port =
                new InetSocketAddress(Addresses.LOOPBACK_V4, configuration.epmd().port());
        return !EpmdServer.inheritsSockets()
                && new EpmdClient(port, RELEASE_TIMEOUT).lookup(RELEASE_REQUEST)
                        instanceof EpmdResult.Ignored;
    }

    private boolean endCompetingEpmd() throws InterruptedException {
        if (!configuration.takeover() && !savedPort.mayReclaim()) {
            return false;
        }
        Takeover takeover = Takeover.of(configuration.epmd(), handshake, Deadlines.ofThisProcess());
        return switch (takeover.inspect()) {
            case Takeover.Found.Nothing _ -> true;
            case Takeover.Found.Foreign _ -> false;
            case Takeover.Found.Epmd _ -> {
                Optional<String> refusal = takeover.end();
                LOG.log(
                        Level.INFO,
                        "an epmd has taken the port: {0}",
                        refusal.orElse("stopped that epmd"));
                yield refusal.isEmpty();
            }
        };
    }

    private Optional<EpmdServer> takeOver() throws InterruptedException, IOException {
        boolean _ = isReleasedByNode();
        Optional<String> obstacle = TakeoverCheck.obstacle(configuration);
        if (obstacle.isPresent()) {
            LOG.log(Level.ERROR, obstacle.get());
            return Optional.empty();
        }
        Takeover takeover = Takeover.of(configuration.epmd(), handshake, Deadlines.ofThisProcess());
        return switch (takeover.inspect()) {
            case Takeover.Found.Nothing _ -> {
                adopt(List.of());
                savedPort.saveAddresses();
                yield bind();
            }
            case Takeover.Found.Epmd(List<SavedNode> nodes) -> replaceEpmd(takeover, nodes);
            case Takeover.Found.Foreign(String reason) -> {
                logRefusal(reason);
                yield Optional.empty();
            }
        };
    }

    private Optional<EpmdServer> replaceEpmd(Takeover takeover, List<SavedNode> imported)
            throws InterruptedException, IOException {
        adopt(imported);
        if (!selfTest()) {
            return Optional.empty();
        }
        int port = configuration.epmd().port();
        savedPort.saveAddresses();
        // If the sockets cannot be shared, the epmd keeps running until it is ended below.
        List<Integer> sockets = takeover.shareSockets(addresses());
        Optional<EpmdServer> onSharedSockets =
                sockets.isEmpty() ? Optional.empty() : started(listen(port, sockets));
        if (!sockets.isEmpty() && onSharedSockets.isEmpty()) {
            return Optional.empty();
        }
        Optional<String> refusal = takeover.end();
        if (refusal.isPresent()) {
            logRefusal(refusal.get());
            onSharedSockets.ifPresent(EpmdServer::close);
            return Optional.empty();
        }
        hasEndedEpmd = true;
        return onSharedSockets.isPresent() ? onSharedSockets : bind();
    }

    private static void logRefusal(String reason) {
        LOG.log(Level.ERROR, "takeover: cannot take over the epmd port: " + reason);
    }

    /// Briefly runs an EPMD server on a free port, and sends it a lookup. This reveals problems
    /// before the other epmd is stopped. It also loads all classes, so that the real port is
    /// unserved for only milliseconds.
    private boolean selfTest() {
        Optional<EpmdServer> started = started(EpmdServer.start(settings(0), directory, Map.of()));
        if (started.isEmpty()) {
            return false;
        }
        try (EpmdServer server = started.get()) {
            InetSocketAddress own = new InetSocketAddress(OwnAddresses.loopback(), server.port());
            EpmdResult answer =
                    new EpmdClient(own, SELF_TEST_TIMEOUT).lookup(new NodeName("rehearsal"));
            if (answer instanceof EpmdResult.Unavailable(String reason)) {
                LOG.log(
                        Level.ERROR,
                        "takeover: epmd left running because this peer failed a test lookup: {0}",
                        reason);
                return false;
            }
            return true;
        }
    }

    private void adopt(List<SavedNode> imported) throws InterruptedException, IOException {
        adoption.adopt(thread.registry(), imported);
        replication.publish();
    }

    /// The addresses to listen on, including those of the mesh host.
    private List<InetAddress> addresses() {
        Set<InetAddress> all = new LinkedHashSet<>(configuration.epmd().addresses());
        if (!all.isEmpty()) { // empty: all addresses
            all.addAll(configuration.relay().meshAddresses().keySet());
        }
        return List.copyOf(all);
    }

    private StartResult listen(int port, List<Integer> sockets) {
        Map<Integer, Extension> extensions = Map.of(MeshSessions.OPCODE, sessions::accepted);
        return EpmdServer.start(settings(port), directory, extensions, thread, sockets);
    }

    private EpmdSettings settings(int port) {
        Configuration.Epmd wanted = configuration.epmd();
        return new EpmdSettings(
                port,
                addresses(),
                wanted.relaxedCommandCheck(),
                access,
                wanted.replyDelay(),
                EpmdLimits.DEFAULTS.withPacketTimeout(wanted.packetTimeout()));
    }

    private static Optional<EpmdServer> started(StartResult result) {
        return switch (result) {
            case StartResult.Started(EpmdServer server) -> Optional.of(server);
            case StartResult.AddressInUse(InetSocketAddress address) -> {
                LOG.log(
                        Level.ERROR,
                        "epmd-port: {0} is in use by {1}. To replace an epmd and keep its nodes,"
                                + " run `epmesh takeover`. Otherwise choose a free port (a peer"
                                + " uses 4369 to 4373 by default)",
                        Integer.toString(address.getPort()),
                        SocketHolders.listeningAt(address.getPort()).stream()
                                .map(SocketHolders.Holder::toString)
                                .findFirst()
                                .orElse("another program"));
                yield Optional.empty();
            }
            case StartResult.CannotListen(InetSocketAddress address, String reason) -> {
                LOG.log(
                        Level.ERROR,
                        "epmd-address: cannot listen on {0}: {1}",
                        Addresses.text(address),
                        reason);
                yield Optional.empty();
            }
        };
    }
}
