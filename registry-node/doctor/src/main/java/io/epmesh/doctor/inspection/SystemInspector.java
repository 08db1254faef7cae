package io.epmesh.doctor.inspection;

import io.epmesh.addon.dns.DnsClient;
import io.epmesh.addon.dns.hosts.Inetrc;
import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.Endpoint;
import io.epmesh.addon.relay.api.PeerAccess;
import io.epmesh.addon.relay.api.RelayClient;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.SortedRules;
import io.epmesh.addon.tls.NodeClient;
import io.epmesh.addon.tls.TlsFiles;
import io.epmesh.api.config.HostAliases;
import io.epmesh.api.config.NodePorts;
import io.epmesh.api.config.Setting;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.session.MappingCalls;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.NameCalls;
import io.epmesh.api.session.NameCalls.Selection;
import io.epmesh.base.system.HostsLine;
import io.epmesh.base.system.ListeningSockets;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.system.PortProbe;
import io.epmesh.base.system.SocketHolders;
import io.epmesh.base.threads.Deadlines;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.epmd.handshake.CookieResult;
import io.epmesh.epmd.handshake.DistributionHandshake;
import io.epmesh.epmd.handshake.HandshakeResult;
import io.epmesh.epmd.sockets.Transport;
import io.epmesh.gossip.transport.MeshKey;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import io.netty.handler.ssl.SslContext;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// Inspects the real network and system. All methods block. Only the thread that runs the checks
/// may ask the peer.
public final class SystemInspector implements Inspector, AutoCloseable {
    private static final InetAddress LOOPBACK = OwnAddresses.loopback();
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /// The default of Erlang's `net_setuptime`, which is how long a real node waits for a
    /// handshake.
    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(7);

    /// A peer rejects a key within a round trip, so no alert within this time means it accepted the
    /// key.
    private static final int REFUSAL_MILLIS = 500;

    /// The version that nodes since OTP 23 speak.
    private static final int DISTRIBUTION_VERSION = 6;

    private final int epmdPort;
    private final Optional<SslContext> nodeTls;
    private final DistributionHandshake handshake;
    private final Duration nodeTimeout;
    private final Duration timeout;
    private final Duration sessionTimeout;
    private Optional<PeerAccess> peer = Optional.empty();

    /// The two long lists. Several checks read each, and a full mesh takes seconds to list.
    private @Nullable List<MappingEntry> mappings;

    private @Nullable List<NodeEntry> meshNodes;

    /// An inspector that identifies only nodes with clear text.
    public SystemInspector(int epmdPort, Deadlines deadlines) {
        this(epmdPort, Optional.empty(), deadlines);
    }

    private SystemInspector(int epmdPort, Optional<SslContext> nodeTls, Deadlines deadlines) {
        this(
                epmdPort,
                nodeTls,
                deadlines,
                new DistributionHandshake(deadlines.of(HANDSHAKE_TIMEOUT), () -> nodeTls));
    }

    SystemInspector(
            int epmdPort,
            Optional<SslContext> nodeTls,
            Deadlines deadlines,
            DistributionHandshake handshake) {
        this.epmdPort = epmdPort;
        timeout = deadlines.of(TIMEOUT);
        sessionTimeout = deadlines.of("session", MeshClient.TIMEOUT);
        this.nodeTls = nodeTls;
        this.handshake = handshake;
        nodeTimeout = deadlines.of(HANDSHAKE_TIMEOUT);
    }

    /// An inspector that uses the node certificate in a data directory, if this user can read one.
    public static SystemInspector withNodeCertificate(
            int epmdPort, Path dataDir, Deadlines deadlines) {
        try {
            return new SystemInspector(
                    epmdPort, Optional.of(new TlsFiles(dataDir).read().forClient()), deadlines);
        } catch (IOException noCertificate) {
            // Most hosts have no node certificate. Its absence is reported only if a node uses TLS.
            return new SystemInspector(epmdPort, deadlines);
        }
    }

    /// Sends all requests to this peer, instead of to a port of this host.
    public void use(PeerAccess access) {
        peer = Optional.of(access);
    }

    @Override
    public int epmdPort() {
        return epmdPort;
    }

    @Override
    public PortOccupant atPort(int port) {
        try (MeshClient client = session(port)) {
            List<Setting> settings = hasRemotePeer() ? List.of() : client.settings();
            return new PortOccupant.Peer(settings, client.peers(), client.status());
        } catch (MeshClientException e) {
            InetSocketAddress epmd = new InetSocketAddress(LOOPBACK, port);
            return switch (names(epmd)) {
                case EpmdResult.Listed(int _, var names)
                        when e instanceof MeshClientException.NotEpmesh ->
                        new PortOccupant.Epmd(
                                names.size(),
                                SocketHolders.listeningAt(port).stream()
                                        .filter(it ->
                                                !it.isEpmd()
                                                        && !it.program().isEmpty()
                                                        && it.pid() != 1)
                                        .map(SocketHolders.Holder::toString)
                                        .findFirst());
                case EpmdResult.Listed _ ->
                        new PortOccupant.Unidentified(String.valueOf(e.getMessage()));
                case EpmdResult.Ignored() -> new PortOccupant.OtherProgram();
                case EpmdResult.Unavailable(String reason) ->
                        connect(epmd).isPresent()
                                ? new PortOccupant.Nothing(withoutAddress(reason))
                                : new PortOccupant.OtherProgram();
            };
        }
    }

    @Override
    public Optional<NodeEntry> lookup(String node) {
        return query(client -> client.lookup(node));
    }

    @Override
    public Optional<InetSocketAddress> route(String node) {
        Optional<Endpoint> route = query(client -> new RelayClient(client).route(node));
        return route.flatMap(to -> peer.flatMap(it -> it.forward(node, to)))
                .or(() -> route.map(to -> new InetSocketAddress(to.address(), to.port())))
                .filter(it -> !it.isUnresolved());
    }

    @Override
    public boolean hasRemotePeer() {
        return peer.filter(PeerAccess::isRemote).isPresent();
    }

    @Override
    public boolean isForwarded() {
        return peer.filter(PeerAccess::isForwarded).isPresent();
    }

    @Override
    public Readiness readiness() {
        return query(client -> client.readiness(Optional.empty()));
    }

    @Override
    public boolean isKnown(String name) {
        return name.contains("@")
                ? query(client -> client.lookup(name).isPresent())
                : !nodesNamed(name).isEmpty();
    }

    @Override
    public List<NodePorts> nodePorts() {
        return NodePorts.read();
    }

    @Override
    public List<String> longNames() {
        return new Namespaces(Path.of("/proc")).longNames();
    }

    @Override
    public Optional<Integer> portOfPeer(Path dataDir, int gossipPort) {
        return ServedPorts.find(dataDir, gossipPort).stream()
                .filter(it -> atPort(it) instanceof PortOccupant.Peer)
                .findFirst();
    }

    @Override
    public List<Namespaces.Node> nodesElsewhere() {
        return new Namespaces(Path.of("/proc")).nodesElsewhere();
    }

    @Override
    public List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    @Override
    public List<InetAddress> resolveAt(InetSocketAddress server, String host) {
        try {
            return new DnsClient(server).resolve(host);
        } catch (IOException e) {
            throw new QueryException("the peer's name server did not answer: " + e.getMessage());
        }
    }

    @Override
    public Optional<InetAddress> aliasOf(String host, Path dataDir) {
        return HostsLine.read(dataDir.resolve(Inetrc.FORWARD_HOSTS_FILE_NAME)).stream()
                .filter(line -> line.names().stream().anyMatch(host::equalsIgnoreCase))
                .map(HostsLine::address)
                .filter(HostAliases::isAlias)
                .findFirst();
    }

    @Override
    public List<RuleEntry> rules() {
        return query(client -> SortedRules.of(new RelayClient(client).cables().rules()));
    }

    @Override
    public List<MappingEntry> mappings() {
        if (mappings == null) {
            mappings = listMappings(new MappingCalls.Query(Optional.empty(), NEWEST_MAPPINGS));
        }
        return mappings;
    }

    @Override
    public List<MappingEntry> mappings(FullName node) {
        return listMappings(new MappingCalls.Query(Optional.of(node.toString()), 0)).stream()
                .filter(it -> it.node().equals(node)) // COMPAT(0.10.0): its peers list all
                .toList();
    }

    private List<MappingEntry> listMappings(MappingCalls.Query wanted) {
        return query(client -> {
            client.extendDeadline();
            return client.list(MappingCalls.LIST, wanted);
        });
    }

    @Override
    public boolean isOwn(InetAddress address) {
        return OwnAddresses.contains(address);
    }

    @Override
    public Optional<String> connect(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, Math.toIntExact(timeout.toMillis()));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(withoutAddress(String.valueOf(e.getMessage())));
        }
    }

    @Override
    public Optional<String> probePort(InetSocketAddress address) {
        try {
            PortProbe.check(address, timeout);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(withoutAddress(String.valueOf(e.getMessage())));
        }
    }

    @Override
    public Optional<String> otherListener(int port, int epmdPort) {
        List<SocketHolders.Holder> peers = SocketHolders.listeningAt(epmdPort);
        List<SocketHolders.Holder> all = SocketHolders.listeningAt(port);
        return all.stream().anyMatch(peers::contains)
                ? Optional.empty()
                : all.stream().map(SocketHolders.Holder::toString).findFirst();
    }

    @Override
    public List<InetAddress> bound(int port) {
        return ListeningSockets.read(Set.of(port)).stream()
                .flatMap(sockets -> sockets.at(port).stream())
                .map(ListeningSockets.Listener::address)
                .toList();
    }

    @Override
    public List<CableEntry> cables() {
        return query(client -> new RelayClient(client).cables().cables());
    }

    @Override
    public KeyResult checkKey(InetSocketAddress gossip, Optional<Path> keyFile) {
        // Retry once: the first handshake loads the TLS classes, which on a busy machine can exceed
        // the peer's handshake timeout.
        KeyResult first = connectAndCheckKey(gossip, keyFile);
        return first == KeyResult.SILENT && keyFile.isPresent()
                ? connectAndCheckKey(gossip, keyFile)
                : first;
    }

    private KeyResult connectAndCheckKey(InetSocketAddress gossip, Optional<Path> keyFile) {
        try (Socket plain = new Socket()) {
            plain.connect(gossip, Math.toIntExact(timeout.toMillis()));
            return checkKey(plain, keyFile);
        } catch (IOException e) {
            return KeyResult.UNREACHABLE;
        }
    }

    @Override
    public List<NodeEntry> nodes(Scope scope) {
        if (scope == Scope.LOCAL) {
            return listNodes(new NameCalls.Query(scope, Optional.empty()));
        }
        if (meshNodes == null) {
            var registered = new Selection(List.of(), Optional.of(Selection.ANY_PEER));
            meshNodes =
                    listNodes(
                            new NameCalls.Query(scope, Optional.empty(), Optional.of(registered)));
        }
        return meshNodes;
    }

    @Override
    public List<NodeEntry> nodesNamed(String name) {
        return listNodes(new NameCalls.Query(Scope.MESH, Optional.of(name + "@*"))).stream()
                .filter(it -> it.node().name().equals(name)) // a name may have a wildcard
                .toList();
    }

    private List<NodeEntry> listNodes(NameCalls.Query wanted) {
        return NaturalOrder.byNode(
                query(client -> client.list(NameCalls.LIST, wanted)), NodeEntry::node);
    }

    @Override
    public Transport transport(InetSocketAddress node) {
        try {
            return NodeClient.speaksTls(node, timeout) ? Transport.TLS : Transport.CLEAR_TEXT;
        } catch (IOException unreachableOrSilent) {
            return Transport.UNKNOWN;
        }
    }

    @Override
    public boolean lacksSsl(int port) {
        return SocketHolders.listeningAt(port).stream()
                .anyMatch(it -> new Release(Path.of("/proc/" + it.pid())).lacksSsl());
    }

    /// The server checks the client's certificate after the client considers the handshake
    /// complete, so a rejection only arrives with the first read.
    private KeyResult checkKey(Socket plain, Optional<Path> keyFile) {
        try (SSLSocket socket =
                (SSLSocket) sockets(keyFile).createSocket(plain, "mesh", plain.getPort(), true)) {
            socket.setSoTimeout(Math.toIntExact(timeout.toMillis()));
            socket.startHandshake();
            return afterHandshake(socket);
        } catch (SSLException e) {
            boolean hungUp =
                    e.getCause() instanceof EOFException || e.getCause() instanceof SocketException;
            return hungUp ? KeyResult.SILENT : KeyResult.OTHER;
        } catch (IOException e) {
            return KeyResult.SILENT; // too slow, or reset
        }
    }

    private static SSLSocketFactory sockets(Optional<Path> keyFile) throws IOException {
        return keyFile.isPresent()
                ? MeshKey.read(keyFile.get()).forSockets()
                : (SSLSocketFactory) SSLSocketFactory.getDefault();
    }

    private static KeyResult afterHandshake(SSLSocket socket) throws IOException {
        socket.setSoTimeout(REFUSAL_MILLIS);
        try {
            // A rejection arrives as a TLS alert, which read() throws.
            return socket.getInputStream().read() < 0 ? KeyResult.SILENT : KeyResult.SAME;
        } catch (SocketTimeoutException noAlert) {
            return KeyResult.SAME;
        }
    }

    @Override
    public EpmdResult.OfNames names(InetSocketAddress epmd) {
        EpmdResult.OfNames result = clientOf(epmd).names();
        return result instanceof EpmdResult.Unavailable(String reason)
                ? new EpmdResult.Unavailable(withoutAddress(reason))
                : result;
    }

    @Override
    public EpmdResult.OfLookup port(InetSocketAddress epmd, String name) {
        return switch (clientOf(epmd).lookup(new io.epmesh.epmd.protocol.NodeName(name))) {
            case EpmdResult.Unavailable(String reason) ->
                    new EpmdResult.Unavailable(withoutAddress(reason));
            case EpmdResult.OfLookup answer -> answer;
        };
    }

    /// A request takes two round trips. So another host that has accepted the connection gets as
    /// long to answer as a node would give it.
    private EpmdClient clientOf(InetSocketAddress epmd) {
        return new EpmdClient(
                epmd, LOOPBACK.equals(epmd.getAddress()) ? timeout : nodeTimeout, timeout);
    }

    @Override
    public CookieResult checkCookie(
            InetSocketAddress at, HandshakeResult.Identified node, Cookie cookie) {
        return handshake.checkCookie(at, node, cookie).toCompletableFuture().join();
    }

    @Override
    public boolean shellHasClient() {
        return System.getenv().getOrDefault("ERL_AFLAGS", "").contains("-epmd_module epmesh_epmd");
    }

    @Override
    public boolean hasNodeCertificate() {
        return nodeTls.isPresent();
    }

    @Override
    public HandshakeResult identify(InetSocketAddress node) {
        // The node gets extra time to answer. The probe for TLS comes first, and on a slow link it
        // uses up most of the handshake's time.
        var answer =
                handshake.ask(node, DISTRIBUTION_VERSION, nodeTimeout).toCompletableFuture().join();
        Optional<String> failure =
                answer instanceof HandshakeResult.Refused(String reason)
                        ? Optional.of(withoutAddress(reason))
                        : peer.flatMap(it -> it.failureAt(node));
        return failure.isPresent() ? new HandshakeResult.Refused(failure.get()) : answer;
    }

    private MeshClient session(int port) throws MeshClientException {
        return peer.isPresent()
                ? peer.get().connect()
                : MeshClient.connect(LOOPBACK.getHostAddress(), port, sessionTimeout);
    }

    private <T> T query(Query<T> query) {
        try (MeshClient client = session(epmdPort)) {
            return query.run(client);
        } catch (MeshClientException e) {
            throw new QueryException(String.valueOf(e.getMessage()));
        }
    }

    private interface Query<T> {
        T run(MeshClient client) throws MeshClientException;
    }

    /// Removes the address that Java and Netty put before or after a reason.
    private static String withoutAddress(String reason) {
        return reason.replaceFirst("^\\S*/\\S+: ", "").replaceFirst(": \\S*/\\S+$", "");
    }

    @Override
    public void close() {
        handshake.close();
        peer.ifPresent(PeerAccess::close);
    }
}
