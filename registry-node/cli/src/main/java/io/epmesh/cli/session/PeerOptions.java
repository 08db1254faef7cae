package io.epmesh.cli.session;

import io.epmesh.addon.relay.api.CableJson;
import io.epmesh.addon.relay.rules.RuleResult;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.config.Operator;
import io.epmesh.api.config.Setting;
import io.epmesh.api.config.Sources;
import io.epmesh.api.config.Syntax;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.report.Staleness;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.system.SystemResolver;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.EndpointArgument;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.terminal.Format;
import io.epmesh.cli.terminal.Table;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Terms;
import io.epmesh.cli.terminal.Timing;
import io.epmesh.doctor.Doctor;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.NodeEntry;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The options of all commands that contact a peer: which peer, and the output format.
///
/// A command that reads finds its peer as the Erlang client does: at `EPMESH_VIA`, on this host, or
/// among those of `EPMESH_PEER`. Changes ignore `EPMESH_VIA`. A forwarded port looks like loopback,
/// but leads to another host, whose peer takes no changes from here.
public final class PeerOptions {
    private static final Duration RESOLVE_TIMEOUT = Duration.ofSeconds(2);

    /// How long a listed peer gets to look up a node, after another has answered.
    private static final Duration OTHER_PEER_TIMEOUT = Duration.ofSeconds(1);

    private final Terminal terminal;
    private final Set<Staleness> warnings = new HashSet<>();

    private boolean hasWarnedOfForwardedPort;

    public Format format = Format.TABLE;
    private @Nullable String epmdPort;
    private @Nullable Path config;
    private @Nullable String operatorFile;

    public PeerOptions(Terminal terminal) {
        this.terminal = terminal;
    }

    /// The usage of a command that asks a peer. The command adds its own options.
    public Usage usage(String description) {
        return new Usage(description)
                .option(
                        "--format",
                        "FORMAT",
                        "table (default) or json",
                        text -> format = Usage.choice(Format.class, "--format", text))
                .option(
                        "--epmd-port",
                        "PORT",
                        "port of the peer on this host",
                        text -> epmdPort = text)
                .option(
                        "--config",
                        "FILE",
                        "configuration file with epmd-port and operator-file",
                        text -> config = Arguments.file("--config", text))
                .option(
                        "--operator-file",
                        "FILE",
                        "file with the token for changes (default: the one that the peer names)",
                        text -> operatorFile = text);
    }

    /// The file of `--config`.
    public Optional<Path> config() {
        return Optional.ofNullable(config);
    }

    public Terminal terminal() {
        return terminal;
    }

    public Timing timing() {
        return terminal.timing();
    }

    /// The checks of `epmesh doctor`, with this command's timeouts.
    public Doctor doctor() {
        return new Doctor(timing().deadlines());
    }

    /// Runs an action in a read-only session. A failure is printed as one sentence.
    public int query(SessionAction action) throws IOException {
        return withSession(this::connect, action);
    }

    /// Like [#query], but asks the peer that would get a change, in order to plan that change.
    public int preview(SessionAction action) throws IOException {
        return withSession(() -> connectForChange(sources()), action);
    }

    /// Like [#query], but if the peer does not know a full name, uses another listed peer that
    /// does. The first peer may be cut off from the mesh.
    public int queryAbout(String node, SessionAction action) throws IOException {
        return withSession(() -> connectAbout(node), action);
    }

    private MeshClient connectAbout(String node)
            throws ConfigurationException, MeshClientException {
        if (isForwarded()) {
            return connect();
        }
        PeerList peers = peers(sources());
        return connectAbout(node, peers.ownOrAll(), peers.ownFirst());
    }

    /// Opens a read-only session with the peer that a node with this environment would ask about
    /// `node`. If this host has a peer, no other is tried.
    public MeshClient connectAsNode(String node)
            throws ConfigurationException, MeshClientException {
        if (isForwarded()) {
            return connect();
        }
        List<EndpointArgument> peers = peersRunningOrNot().ownOrAll();
        return connectAbout(node, peers, peers);
    }

    /// @param choices the peers of which the best informed is taken, if there are several
    /// @param inTurn the peers of which the first that answers is taken otherwise
    private MeshClient connectAbout(
            String node, List<EndpointArgument> choices, List<EndpointArgument> inTurn)
            throws MeshClientException {
        return node.contains("@") && choices.size() > 1
                ? connect(bestInformed(choices, node), timing().session())
                : connect(inTurn, timing().session());
    }

    /// The first of the peers that know most about a node. Fails if none answers.
    private EndpointArgument bestInformed(List<EndpointArgument> peers, String node)
            throws MeshClientException {
        Map<Knowledge, EndpointArgument> answers = new EnumMap<>(Knowledge.class);
        for (int i = 0; i < peers.size() && !answers.containsKey(Knowledge.UP); i++) {
            Duration timeout =
                    answers.isEmpty() ? timing().session() : timing().limit(OTHER_PEER_TIMEOUT);
            try (MeshClient client = connect(peers.get(i), timeout)) {
                answers.putIfAbsent(Knowledge.of(client.lookup(node)), peers.get(i));
            } catch (MeshClientException e) {
                if (answers.isEmpty() && i == peers.size() - 1) {
                    throw e;
                }
                terminal.error("warning: skipping a listed peer: " + e.getMessage());
            }
        }
        return answers.values().iterator().next();
    }

    private int withSession(Connector connector, SessionAction action) throws IOException {
        try (MeshClient client = connector.open()) {
            int exitCode = action.run(client);
            client.warning().ifPresent(this::warn);
            return exitCode;
        } catch (ConfigurationException e) {
            terminal.error(String.valueOf(e.getMessage()));
            return ExitCode.USAGE;
        } catch (MeshClientException e) {
            terminal.error(String.valueOf(e.getMessage()));
            return exitCode(e);
        }
    }

    /// Warns that the peer's data may be stale, unless this command has already printed the same
    /// warning.
    public void warn(Staleness staleness) {
        if (warnings.add(staleness)) {
            terminal.error("warning: " + staleness.sentence());
        }
    }

    public static int exitCode(MeshClientException e) {
        return switch (e) {
            case MeshClientException.Refused _ -> ExitCode.NO;
            case MeshClientException.Bug _ -> ExitCode.BUG;
            case MeshClientException.Unreachable _, MeshClientException.NotEpmesh _ ->
                    ExitCode.NO_PEER;
        };
    }

    /// Asks the peer to write, and prints the outcome.
    public int write(String done, Function<MeshClient, WriteOutcome> write) throws IOException {
        return write((_, _) -> done(done), write);
    }

    public int write(Success success, Function<MeshClient, WriteOutcome> write) throws IOException {
        return change(client ->
                switch (write.apply(client)) {
                    case WriteOutcome.Done done -> {
                        success.print(client, done);
                        yield ExitCode.OK;
                    }
                    case WriteOutcome.Refused(String reason) -> refused(reason);
                    case WriteOutcome.Unknown(String reason) -> unknown(reason);
                });
    }

    /// Runs an action in a session that may write. A failure is printed as one sentence.
    public int change(SessionAction action) throws IOException {
        return withSession(this::connectToWrite, action);
    }

    /// Asks the peer to cut or fix, and prints the outcome.
    public int changeRules(
            Function<RuleResult, String> done, Function<MeshClient, RuleResult> change)
            throws IOException {
        return change(client -> {
            RuleResult result = change.apply(client);
            return switch (result.outcome()) {
                case WriteOutcome.Done _ -> {
                    switch (format) {
                        case JSON -> json(out -> CableJson.done(out, result));
                        case TABLE ->
                                RuleOutput.print(
                                        done.apply(result), result, client, terminal.out());
                    }
                    yield result.warnings().isEmpty() ? ExitCode.OK : ExitCode.NO;
                }
                case WriteOutcome.Refused(String reason) -> refused(reason);
                case WriteOutcome.Unknown(String reason) -> unknown(reason);
            };
        });
    }

    private int refused(String reason) {
        terminal.error("refused: " + reason);
        return ExitCode.NO;
    }

    private int unknown(String reason) {
        terminal.error("outcome unknown; the change may have taken effect: " + reason);
        return ExitCode.NO_PEER;
    }

    /// Writes a result in the requested format.
    public void print(Table table, Json json) throws IOException {
        switch (format) {
            case TABLE -> {
                table.print(terminal.out());
                Terms.explain(table.cells(), terminal);
            }
            case JSON -> json(json);
        }
    }

    /// Writes one line of a result that arrives in pieces.
    public void line(String text, Json json) throws IOException {
        switch (format) {
            case TABLE -> terminal.printLine(text);
            case JSON -> json(json);
        }
    }

    public void json(Json json) throws IOException {
        json.write(terminal.out());
        terminal.out().println();
    }

    /// Opens a session that only reads. It does not need the token, so none is read.
    public MeshClient connect() throws ConfigurationException, MeshClientException {
        if (!isForwarded()) {
            return connect(peers(sources()).ownFirst(), timing().session());
        }
        EndpointArgument port = EndpointArgument.ofForwardedPort(via(), sources());
        try {
            return connect(port, timing().session());
        } catch (MeshClientException.Unreachable | MeshClientException.NotEpmesh e) {
            throw new MeshClientException.Unreachable(
                    "no peer answers at EPMESH_VIA=%s. Forward that port to a running peer's EPMD"
                                    .formatted(via())
                            + " port, for example with ssh -L, or unset the variable");
        }
    }

    /// Whether reads go to the forwarded port of `EPMESH_VIA`. The flag `--epmd-port` overrides it.
    public boolean isForwarded() {
        return !via().isEmpty() && epmdPort == null;
    }

    private String via() {
        return terminal.environment().getOrDefault("EPMESH_VIA", "");
    }

    /// Opens a read-only session with the peer at which this host's nodes register, so never at a
    /// forwarded port. If this host has a peer, no other is tried, because a node would not use it.
    ///
    /// @param timeout for the whole session
    public MeshClient connect(Duration timeout) throws ConfigurationException, MeshClientException {
        return connect(peersRunningOrNot().ownOrAll(), timeout);
    }

    /// Opens a session that may write, if this user has the token.
    public MeshClient connectToWrite() throws ConfigurationException, MeshClientException {
        Sources sources = sources();
        Optional<Operator> token = namedToken(sources);
        MeshClient client = connectForChange(sources);
        try {
            client.authorize(token);
            return client;
        } catch (MeshClientException e) {
            client.close();
            throw e;
        }
    }

    private MeshClient connectForChange(Sources sources)
            throws ConfigurationException, MeshClientException {
        String listed = terminal.environment().get("EPMESH_PEER");
        if (isForwarded() && !via().equals(listed) && !hasWarnedOfForwardedPort) {
            hasWarnedOfForwardedPort = true;
            terminal.error(
                    "warning: changes do not use EPMESH_VIA, so this command asks "
                            + (listed == null ? "this host's peer" : "EPMESH_PEER"));
        }
        return connect(peers(sources).ownFirst(), timing().session());
    }

    public Sources sources() throws ConfigurationException {
        Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
        if (epmdPort != null) {
            flags.put(ConfigurationKey.EPMD_PORT, epmdPort);
        }
        if (operatorFile != null) {
            flags.put(ConfigurationKey.OPERATOR_FILE, operatorFile);
        }
        return Sources.read(flags, Optional.ofNullable(config), terminal.environment());
    }

    /// The EPMD port of this host's peer.
    public int port() throws ConfigurationException {
        return EndpointArgument.epmdPort(sources());
    }

    /// The configuration of this host's peer; empty if none is running.
    public Optional<Sources> sourcesOfPeer() throws ConfigurationException {
        int port = port();
        try (MeshClient client = connectHere(port, timing().session())) {
            return Optional.of(sourcesOf(client.settings(), port));
        } catch (MeshClientException noPeer) {
            return Optional.empty();
        }
    }

    /// Like [#sourcesOfPeer()], but fails if the peer is too old, instead of ignoring it.
    public Optional<Sources> sourcesOfSupportedPeer() throws ConfigurationException {
        try (MeshClient client = connectHere(port(), timing().session())) {
            Optional<String> tooOld = client.tooOld();
            if (tooOld.isPresent()) {
                throw new ConfigurationException(tooOld.get());
            }
            return Optional.of(sourcesOf(client.settings(), port()));
        } catch (MeshClientException noPeer) {
            return Optional.empty();
        }
    }

    /// The configuration of the peer that has reported its settings at a port.
    public static Sources sourcesOf(List<Setting> settings, int port)
            throws ConfigurationException {
        Map<ConfigurationKey, String> values = new EnumMap<>(ConfigurationKey.class);
        for (Setting setting : settings) {
            ConfigurationKey.of(setting.key()).ifPresent(key -> values.put(key, setting.value()));
        }
        // 0 means "any free port", so substitute the port in use.
        values.replace(ConfigurationKey.EPMD_PORT, "0", String.valueOf(port));
        return Sources.read(values, Optional.empty(), Map.of());
    }

    /// The settings of this host's peer with their origins; none if it does not answer.
    public List<Setting> settingsOfPeer() throws ConfigurationException {
        try (MeshClient client = connectHere(port(), timing().session())) {
            return client.settings();
        } catch (MeshClientException noPeer) {
            return List.of();
        }
    }

    /// The data directory according to this command's flags, environment and configuration file. A
    /// running peer is not asked.
    public Path dataDir(HostFacts host) throws ConfigurationException {
        return sources()
                .value(ConfigurationKey.DATA_DIR, host.stateDir().toString(), Syntax.DIRECTORY);
    }

    private static Optional<Operator> namedToken(Sources sources) throws ConfigurationException {
        Optional<Path> file =
                sources.value(ConfigurationKey.OPERATOR_FILE, Syntax.NONE, Syntax.FILE).stream()
                        .findFirst();
        try {
            return file.isPresent() ? Optional.of(Operator.read(file.get())) : Optional.empty();
        } catch (IOException e) {
            boolean isDenied =
                    file.filter(it -> !Files.isReadable(it) && !Files.notExists(it)).isPresent();
            throw new ConfigurationException(
                    e.getMessage() + (isDenied ? ". " + Operator.SERVICE_ADVICE : ""));
        }
    }

    private PeerList peers(Sources sources) throws ConfigurationException {
        int epmdPort = EndpointArgument.epmdPort(sources);
        return PeerList.ofRunning(
                EndpointArgument.ofPeers(sources, terminal.environment()),
                epmdPort,
                resolver(),
                port ->
                        welcomeAt(port)
                                .filter(it -> port != epmdPort || !it.has(Welcome.STANDALONE))
                                .isPresent());
    }

    private Optional<Welcome> welcomeAt(int port) {
        Duration timeout = timing().limit(OTHER_PEER_TIMEOUT);
        try (MeshClient client = connectHere(port, timeout)) {
            return Optional.of(client.welcome());
        } catch (MeshClientException noPeer) {
            return Optional.empty();
        }
    }

    /// Opens a session at a port of this host, to see whether a peer runs there. A host with
    /// `EPMESH_PEER` usually has Erlang's epmd instead, which would log the request as garbage.
    private MeshClient connectHere(int port, Duration timeout) throws MeshClientException {
        if (terminal.environment().containsKey("EPMESH_PEER") && ErlangsEpmd.holds(port, timeout)) {
            throw new MeshClientException.Unreachable("Erlang's epmd has port " + port);
        }
        return MeshClient.connect(loopback(), port, timeout);
    }

    /// The peers of `EPMESH_PEER`, if none of them is on this host. Otherwise the list is empty.
    public List<EndpointArgument> listedElsewhere() throws ConfigurationException {
        List<EndpointArgument> all = EndpointArgument.ofPeers(sources(), terminal.environment());
        return all.stream().anyMatch(it -> PeerList.isOwn(it, resolver())) ? List.of() : all;
    }

    /// Opens a read-only session with one listed peer.
    public MeshClient connect(EndpointArgument listed) throws MeshClientException {
        return connect(listed, timing().session());
    }

    private PeerList peersRunningOrNot() throws ConfigurationException {
        return peers(sources()).orStopped(resolver());
    }

    private Function<String, Optional<String>> resolver() {
        return SystemResolver.within(timing().limit(RESOLVE_TIMEOUT), SystemResolver::resolve);
    }

    /// Opens a session with the first peer that grants one, or reports why the last has not.
    private MeshClient connect(List<EndpointArgument> peers, Duration timeout)
            throws MeshClientException {
        for (EndpointArgument peer : peers.subList(0, peers.size() - 1)) {
            try {
                return connect(peer, timeout);
            } catch (MeshClientException e) {
                terminal.error("warning: trying the next peer: " + e.getMessage());
            }
        }
        return connect(peers.getLast(), timeout);
    }

    private static MeshClient connect(EndpointArgument address, Duration timeout)
            throws MeshClientException {
        return MeshClient.connect(PeerList.host(address), address.port().orElseThrow(), timeout);
    }

    public static String loopback() {
        return OwnAddresses.loopback().getHostAddress();
    }

    /// Reports success.
    public void done(String text) throws IOException {
        switch (format) {
            case TABLE -> terminal.out().println(text);
            case JSON -> json(out -> MeshJson.texts(out, Map.of("result", "done")));
        }
    }

    /// What a peer knows about a node, best first.
    private enum Knowledge {
        UP,
        ORPHANED,
        NONE;

        static Knowledge of(Optional<NodeEntry> entry) {
            return entry.map(it -> it.state() == NodeEntry.State.UP ? UP : ORPHANED).orElse(NONE);
        }
    }

    private interface Connector {
        MeshClient open() throws ConfigurationException, MeshClientException;
    }

    public interface Success {
        void print(MeshClient client, WriteOutcome.Done done) throws IOException;
    }

    public interface SessionAction {
        /// Returns the exit code.
        int run(MeshClient client) throws MeshClientException, IOException;
    }

    public interface Json {
        void write(OutputStream out) throws IOException;
    }
}
