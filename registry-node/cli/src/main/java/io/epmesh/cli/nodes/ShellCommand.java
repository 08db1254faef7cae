package io.epmesh.cli.nodes;

import io.epmesh.addon.tls.ErlFlags;
import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationException;
import io.epmesh.api.config.HostFacts;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.api.session.Welcome;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.base.system.ShellLine;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.command.UsageException;
import io.epmesh.cli.session.NodeFinder;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Format;
import io.epmesh.doctor.NodeRoute;
import io.epmesh.doctor.inspection.SystemInspector;
import io.epmesh.epmd.handshake.Cookie;
import io.epmesh.names.FullName;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Finds a node, and prints the command of a remote shell. The launcher then replaces itself with
/// that command, so that no virtual machine stands between the terminal and `erl`.
public final class ShellCommand implements Command {
    /// A system property from the launcher script: the exit code that makes the script execute this
    /// command's output.
    private static final String EXEC_CODE = "epmesh.exec";

    /// A system property from the launcher script: whether the script's input and output are a
    /// terminal.
    private static final String HAS_TERMINAL = "epmesh.terminal";

    /// A system property from the launcher script: the directory of the compiled Erlang client.
    private static final String CLIENT = "epmesh.erlang";

    private static final int MAX_NAMES_SHOWN = 5;

    private final PeerOptions peer;
    private String pattern = "";
    private @Nullable Path cookieFile;
    private boolean iex;
    private boolean print;

    /// How the shell's node reaches the target.
    private enum Way {
        /// It dials a port that the host's epmd or the mesh names.
        DIRECT,

        /// It dials a port of the peer's relay.
        THROUGH_RELAY_PORT,

        /// It loads the Erlang client, whose session the peer turns into a cable.
        THROUGH_SESSION
    }

    public ShellCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        return peer.usage("Opens a remote shell on a node.")
                .operand(
                        "NODE",
                        "full name, short name on this host, or a pattern that matches one node",
                        text -> pattern = text)
                .option(
                        "--cookie-file",
                        "FILE",
                        "file with the node's cookie (default: ~/.erlang.cookie)",
                        text -> cookieFile = Arguments.file("--cookie-file", text))
                .flag(List.of("--iex"), "use Elixir's shell", () -> iex = true)
                .flag(List.of("--print"), "show the command instead", () -> print = true)
                .note("Leave with Ctrl-C twice, or Ctrl-G and q. halt() and q() stop the node.")
                .example("epmesh shell 'rabbit@*' --cookie-file /var/lib/rabbitmq/.erlang.cookie")
                .example("epmesh shell my_app@h2 --iex");
    }

    @Override
    public int run() {
        if (!isPattern()) {
            // Validate the name. The parser needs a host part, so a short name gets a dummy one.
            var _ = Arguments.node(pattern.contains("@") ? pattern : pattern + "@host");
        }
        if (peer.format == Format.JSON && !print) {
            throw new UsageException("--format json needs --print");
        }
        return isPattern()
                ? peer.sessions().query(this::open)
                : peer.sessions().queryAbout(pattern, this::open);
    }

    private int open(MeshClient client) throws MeshClientException {
        try {
            ErlangRuntime runtime =
                    ErlangRuntime.find(iex ? "iex" : "erl", environment().getOrDefault("PATH", ""));
            return show(command(client, runtime), runtime);
        } catch (NoShellException e) {
            peer.terminal().error(String.valueOf(e.getMessage()));
            return ExitCode.NO;
        } catch (ConfigurationException e) {
            peer.terminal().error(String.valueOf(e.getMessage()));
            return ExitCode.USAGE;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Reads the cookie for the connection check. Empty if no file was given or if it is a pipe,
    /// whose single read is left to `erl`.
    private Optional<Cookie> cookie() {
        boolean isPipe =
                cookieFile != null
                        && Files.isReadable(cookieFile)
                        && !Files.isRegularFile(cookieFile)
                        && !Files.isDirectory(cookieFile);
        return isPipe
                ? Optional.empty()
                : Optional.ofNullable(cookieFile).map(it -> Arguments.cookie(it, environment()));
    }

    private boolean isPattern() {
        return pattern.contains("*") || pattern.contains("?");
    }

    /// Finds the node's entry in the mesh. An unknown full name gives an empty result instead of an
    /// error, because its host may run a plain epmd.
    private Optional<NodeEntry> find(MeshClient client)
            throws MeshClientException, NoShellException {
        List<NodeEntry> found =
                isPattern()
                        ? client.names(Scope.MESH, Optional.of(pattern)).stream()
                                .filter(NodeEntry::winner)
                                .toList()
                        : NodeFinder.find(client, pattern).stream().toList();
        if (found.isEmpty() && (isPattern() || !pattern.contains("@"))) {
            throw new NoShellException(
                    "no node matches '%s'. 'epmesh names' lists the nodes".formatted(pattern));
        }
        if (found.size() > 1) {
            String names =
                    NaturalOrder.byNode(found, NodeEntry::node).stream()
                            .limit(MAX_NAMES_SHOWN)
                            .map(it -> it.node().toString())
                            .collect(Collectors.joining(", "));
            throw new NoShellException(
                    "%d nodes match '%s': %s%s. Name one of them"
                            .formatted(
                                    found.size(),
                                    pattern,
                                    names,
                                    found.size() > MAX_NAMES_SHOWN ? " and more" : ""));
        }
        return found.stream().findFirst();
    }

    private String command(MeshClient session, ErlangRuntime runtime)
            throws NoShellException, ConfigurationException, MeshClientException, IOException {
        Optional<NodeEntry> entry = find(session);
        Optional<Cookie> cookie = cookie();
        FullName node = entry.map(NodeEntry::node).orElseGet(() -> Arguments.node(pattern));
        if (!RemoteShell.accepts(node)) {
            throw new NoShellException(
                    "'%s' cannot be passed to erl (expected: letters, digits, _ and -, no - first)"
                            .formatted(node));
        }
        Configuration configuration =
                Configuration.of(
                        peer.local().sourcesOfPeer().orElse(peer.sources()),
                        HostFacts.read(environment()));
        RemoteShell shell = new RemoteShell(node);
        NodeRoute.Found route;
        try (SystemInspector inspector =
                SystemInspector.withNodeCertificate(
                        session.address().getPort(),
                        configuration.dataDir(),
                        peer.timing().deadlines())) {
            PeerRoutes routes =
                    new PeerRoutes(
                            session.address(), node, cookie, inspector, peer.timing().session());
            route =
                    connect(
                            shell,
                            ways(session, node, entry),
                            routes,
                            entry,
                            configuration,
                            runtime);
        }
        runtime.bootFlags().ifPresent(shell::addFlags);
        protocolFlags(node, route, configuration).ifPresent(shell::addFlags);
        if (cookieFile != null) {
            shell.readCookie(cookieFile);
        }
        List<String> hostNames = configuration.host().names();
        return iex ? shell.iex(runtime.program().orElse("iex"), hostNames) : shell.erl(hostNames);
    }

    /// The ways to try in turn. They include the way of an Erlang client with the same peer.
    private List<Way> ways(MeshClient session, FullName node, Optional<NodeEntry> entry)
            throws ConfigurationException {
        if (peer.isForwarded()) {
            return List.of(Way.THROUGH_SESSION);
        }
        Welcome welcome = session.welcome();
        if (entry.isPresent() && welcome.has(Welcome.CONNECT_THROUGH_PEER)) {
            // A direct connection needs no client. To another host, it would be in clear text.
            boolean isNear =
                    entry.get().peer().equals(Optional.of(welcome.peer()))
                            || node.host().equals("localhost")
                            || OwnAddresses.containsLiteral(node.host())
                            || HostFacts.readNames().contains(node.host());
            return isNear
                    ? List.of(Way.DIRECT, Way.THROUGH_SESSION)
                    : List.of(Way.THROUGH_SESSION, Way.DIRECT);
        }
        // The direct way includes the relay of the peer at the usual EPMD port.
        boolean hasOtherRelay =
                welcome.has(Welcome.ASK_FOR_ROUTES) && session.address().getPort() != peer.port();
        return entry.isPresent() && hasOtherRelay
                ? List.of(Way.DIRECT, Way.THROUGH_RELAY_PORT)
                : List.of(Way.DIRECT);
    }

    /// Gives the shell the first way on which the node answers, or reports why the first fails.
    private NodeRoute.Found connect(
            RemoteShell shell,
            List<Way> ways,
            PeerRoutes routes,
            Optional<NodeEntry> entry,
            Configuration configuration,
            ErlangRuntime runtime)
            throws NoShellException, ConfigurationException, MeshClientException, IOException {
        Path client = Path.of(System.getProperty(CLIENT, ""), "epmesh", "ebin").toAbsolutePath();
        List<String> reasons = new ArrayList<>();
        for (Way way : ways) {
            NodeRoute route =
                    switch (way) {
                        case DIRECT -> direct(routes.node(), entry, configuration, routes.cookie());
                        case THROUGH_RELAY_PORT -> routes.throughRelayPort();
                        case THROUGH_SESSION -> throughSession(routes, client, runtime);
                    };
            switch (route) {
                case NodeRoute.Missing(String reason) -> reasons.add(reason);
                case NodeRoute.Found found -> {
                    if (way == Way.THROUGH_SESSION) {
                        shell.connectThrough(routes.peer(), client);
                    } else {
                        shell.dial(found, peer.port());
                    }
                    return found;
                }
            }
        }
        throw new NoShellException(reasons.getFirst());
    }

    private static NodeRoute throughSession(PeerRoutes routes, Path client, ErlangRuntime runtime)
            throws NoShellException, MeshClientException, IOException {
        if (runtime.isBeforeOtp25()) {
            return new NodeRoute.Missing(
                    "a shell through the peer needs OTP 25 or newer. Put such an erl on the PATH");
        }
        if (Files.isReadable(client.resolve("epmesh.app"))) {
            return routes.throughSession();
        }
        return new NodeRoute.Missing(
                "a shell through the peer needs the Erlang client, but %s is missing or unreadable"
                                .formatted(client)
                        + ". Use a package that has it");
    }

    private NodeRoute direct(
            FullName node,
            Optional<NodeEntry> entry,
            Configuration configuration,
            Optional<Cookie> cookie)
            throws ConfigurationException {
        NodeRoute route =
                peer.doctor().route(node, entry, peer.port(), configuration.dataDir(), cookie);
        String option = cookie.isEmpty() ? "" : " --cookie-file FILE";
        String doctor = ShellLine.advice("epmesh doctor " + ShellLine.quote(node) + option);
        return route instanceof NodeRoute.Missing(String reason)
                ? new NodeRoute.Missing("%s. %s says more".formatted(reason, doctor))
                : route;
    }

    /// The flags that select the node's distribution protocol, if any are needed. The user's own
    /// `-proto_dist` is never replaced, because that could turn TLS into clear text.
    private Optional<String> protocolFlags(
            FullName node, NodeRoute.Found route, Configuration configuration)
            throws NoShellException {
        String needed = RemoteShell.protocol(route);
        Optional<String> given = ErlFlags.protocols(environment()).stream().findFirst();
        if (given.isPresent()) {
            // The address family is the user's choice, since a node may listen in both.
            if (given.get().endsWith("_tls") != needed.endsWith("_tls")) {
                throw new NoShellException(
                        "%s needs -proto_dist %s, but the environment sets %s. Remove that from"
                                        .formatted(node, needed, given.get())
                                + " ERL_AFLAGS, ERL_FLAGS or ERL_ZFLAGS");
            }
            return Optional.empty();
        }
        return switch (route.encryption()) {
            case NONE ->
                    Optional.of("-proto_dist " + needed).filter(_ -> needed.startsWith("inet6"));
            case MESH_TLS -> Optional.of(tlsFlags(node, needed, configuration));
            case OTHER_TLS -> {
                // This call throws a more specific error if this host has no usable certificate at
                // all.
                String _ = tlsFlags(node, needed, configuration);
                throw noCertificate(node, needed, "it does not accept this host's certificate");
            }
        };
    }

    private String tlsFlags(FullName node, String protocol, Configuration configuration)
            throws NoShellException {
        try {
            return ErlFlags.variables(
                            configuration,
                            peer.dataDir(HostFacts.read(environment())),
                            protocol.startsWith("inet6"),
                            Map.of())
                    .getOrDefault("ERL_AFLAGS", "");
        } catch (IOException | ConfigurationException e) {
            throw noCertificate(node, protocol, String.valueOf(e.getMessage()));
        }
    }

    private static NoShellException noCertificate(FullName node, String protocol, String reason) {
        return new NoShellException(
                "%s uses TLS, but %s. For a certificate of your own, set".formatted(node, reason)
                        + " ERL_FLAGS='-proto_dist %s -ssl_dist_optfile FILE'".formatted(protocol));
    }

    private int show(String command, ErlangRuntime runtime) throws NoShellException {
        Integer execCode = Integer.getInteger(EXEC_CODE);
        if (print || execCode == null) {
            peer.output()
                    .print(
                            () -> peer.terminal().out().println(command),
                            out -> MeshJson.texts(out, Map.of("command", command)));
            return ExitCode.OK;
        }
        if (!Boolean.getBoolean(HAS_TERMINAL)) {
            throw new NoShellException(
                    "a remote shell needs a terminal: without one, the end of its input can stop"
                            + " the node. Use ssh -t or docker exec -it");
        }
        if (runtime.program().isEmpty()) {
            throw new NoShellException(
                    ("%s is not on the PATH. Install %s, or add its directory. For a release's"
                                    + " runtime, add the release's erts-VERSION/bin")
                            .formatted(iex ? "iex" : "erl", iex ? "Elixir" : "Erlang"));
        }
        peer.terminal().out().println(command);
        return execCode;
    }

    private Map<String, String> environment() {
        return peer.terminal().environment();
    }
}
