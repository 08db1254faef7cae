package io.epmesh.cli.nodes;

import io.epmesh.addon.tls.ErlFlags;
import io.epmesh.api.config.Configuration;
import io.epmesh.base.network.HostPort;
import io.epmesh.base.system.ShellLine;
import io.epmesh.doctor.NodeRoute;
import io.epmesh.names.FullName;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Builds the command line of `erl` or `iex` for a remote shell, in the syntax of a POSIX shell.
/// Not thread-safe.
///
/// `erl` takes a cookie only from its arguments, which all users can read, or from the home
/// directory. And `-remsh` connects before any `-eval` runs. So `-nouser` holds the terminal back,
/// and an `-eval` prepares and checks the connection before it starts the terminal, as the kernel
/// would have. That Erlang code has no spaces, because `iex` splits its `--erl` at them.
final class RemoteShell {
    /// Matches names that cannot be read as an `erl` flag or as Erlang code. Names are untrusted,
    /// because any client can register one.
    private static final Pattern SAFE_NAME =
            Pattern.compile("[\\p{L}\\d_][\\p{L}\\d_-]*@[\\p{L}\\d_.:-]+");

    private static final String SET_COOKIE =
            "{ok,C}=file:read_file(os:getenv(\"COOKIE_FILE\")),"
                    + "[L|_]=binary:split(C,[<<10>>,<<13>>]),"
                    + "erlang:set_cookie(node(),binary_to_atom(L))";

    /// An Erlang condition that checks the terminal driver. Up to OTP 25, `erl` ignores `-remsh`
    /// and opens a local shell if that driver fails.
    private static final String HAS_TERMINAL =
            "erlang:system_info(otp_release)>\"25\""
                    + "orelse(catch(port_close(open_port({spawn_driver,\"tty_sl\"},[]))))==true";

    /// Erlang code that pings the remote node every 250 ms. A node drops a connection that is idle
    /// for its own `net_ticktime`, which may differ between the two sides. The pings cause traffic
    /// in both directions.
    private static final String KEEP_ALIVE =
            "spawn(fun()->timer:apply_interval(250,erlang,apply,"
                    + "[fun()->[net_adm:ping(N)||N<-nodes(hidden)]end,[]]),"
                    + "timer:sleep(infinity)end)";

    private static final String START_ERL = "user_drv:start()";

    /// Erlang code that starts the IEx terminal. It takes the module from the `-user` flag, because
    /// the module's name differs between Elixir releases.
    private static final String START_IEX =
            "{ok,[[U]]}=init:get_argument(user),(list_to_atom(U)):start()";

    private final FullName node;
    private final List<String> assignments = new ArrayList<>();
    private final List<String> flags =
            new ArrayList<>(List.of("-hidden", "-dist_listen", "false", "-start_epmd", "false"));
    private final List<String> setUp = new ArrayList<>();
    private final List<String> leadingFlags = new ArrayList<>();

    /// @param node the target, whose name must have passed [#accepts]
    RemoteShell(FullName node) {
        this.node = node;
    }

    /// Makes the shell's node dial the target itself.
    ///
    /// @param epmdPort the EPMD port, which is the same on all hosts
    void dial(NodeRoute.Found route, int epmdPort) {
        if (!route.isOrdinary()) {
            flags.addAll(List.of("-erl_epmd_port", Integer.toString(route.address().getPort())));
            setUp.add(
                    "{ok,A}=inet:parse_address(\"%s\"),inet_db:add_host(A,[\"%s\"]),"
                                    .formatted(
                                            route.address().getAddress().getHostAddress(),
                                            node.host())
                            + "inet_db:set_lookup([file,native])");
        } else if (epmdPort != Configuration.EPMD_PORT) {
            assignments.add("ERL_EPMD_PORT=" + epmdPort);
        }
    }

    /// Makes the shell's node load the Erlang client, and connect through a peer.
    ///
    /// @param client the directory of the client's modules
    void connectThrough(InetSocketAddress peer, Path client) {
        assignments.add(
                "EPMESH_VIA="
                        + ShellLine.quote(
                                HostPort.text(peer.getAddress().getHostAddress(), peer.getPort())));
        addFlags("-pa %s -epmd_module epmesh_epmd".formatted(ErlFlags.escaped(client)));
    }

    static boolean accepts(FullName node) {
        return SAFE_NAME.matcher(node.toString()).matches();
    }

    /// The value of `-proto_dist` for a route.
    static String protocol(NodeRoute.Found route) {
        return (route.address().getAddress() instanceof Inet6Address ? "inet6" : "inet")
                + (route.encryption() == NodeRoute.Encryption.NONE ? "_tcp" : "_tls");
    }

    /// Prepends flags to `ERL_AFLAGS`. The command refers to the user's variable instead of copying
    /// its value, which may contain a cookie.
    void addFlags(String text) {
        leadingFlags.add(text);
    }

    /// Makes the shell's node read its cookie from a file. Crash dumps are disabled, because they
    /// would contain the cookie.
    void readCookie(Path file) {
        assignments.add("COOKIE_FILE=" + ShellLine.quote(file.toAbsolutePath().toString()));
        assignments.add("ERL_CRASH_DUMP_BYTES=0");
        flags.add("-nocookie");
        setUp.add(SET_COOKIE);
    }

    /// @param hostNames the names and addresses of this host
    String erl(List<String> hostNames) {
        return line(
                List.of("erl", nameFlag(), ownName(hostNames)),
                flags(START_ERL),
                List.of("-remsh", node.toString()));
    }

    /// @param program the name or path of `iex`
    /// @param hostNames the names and addresses of this host
    String iex(String program, List<String> hostNames) {
        return line(
                List.of(program, "-" + nameFlag(), ownName(hostNames)),
                List.of("--erl", String.join(" ", flags(START_IEX))),
                List.of("--remsh", node.toString()));
    }

    private String nameFlag() {
        return isLong(node.host()) ? "-name" : "-sname";
    }

    private static boolean isLong(String host) {
        return host.contains(".") || host.contains(":");
    }

    /// A name for the shell's own node. It is random, because a second shell with the same name
    /// would replace the first one's connection. The host part is long or short to match the
    /// target, which otherwise logs an error.
    private String ownName(List<String> hostNames) {
        boolean isLong = isLong(node.host());
        String host =
                hostNames.stream()
                        .filter(it -> isLong(it) == isLong)
                        .findFirst()
                        .orElse(isLong ? "127.0.0.1" : "localhost");
        String number = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        return "epmesh-shell-%s@%s".formatted(number, host);
    }

    private List<String> flags(String startTerminal) {
        List<String> all = new ArrayList<>(flags);
        List<String> steps = new ArrayList<>(setUp);
        steps.add(require(HAS_TERMINAL, "erl cannot use this terminal. Try again with TERM=xterm"));
        steps.add(
                require(
                        "net_kernel:connect_node('%s')==true".formatted(node),
                        node
                                + " refuses this shell. Name its cookie with --cookie-file,"
                                + " and check its allow list"));
        steps.addAll(List.of(KEEP_ALIVE, startTerminal));
        all.addAll(List.of("-nouser", "-eval", String.join(",", steps)));
        return all;
    }

    /// Erlang code that exits with a message unless a condition holds.
    private static String require(String condition, String message) {
        return "(%s)orelse([io:put_chars(standard_error,\"epmesh:\\s%s\\n\"),halt(1)])"
                .formatted(condition, message.replace(" ", "\\s"));
    }

    /// Joins the words into a quoted command line. Variables are set with `env`, so that the line
    /// also works after `exec`.
    private String line(List<String> first, List<String> middle, List<String> last) {
        String command =
                Stream.of(first, middle, last)
                        .flatMap(List::stream)
                        .map(ShellLine::quote)
                        .collect(Collectors.joining(" "));
        List<String> variables = new ArrayList<>(assignments);
        if (!leadingFlags.isEmpty()) {
            String text = String.join(" ", leadingFlags) + " ";
            variables.add("ERL_AFLAGS=" + ShellLine.quote(text) + "\"${ERL_AFLAGS-}\"");
        }
        return variables.isEmpty() ? command : "env " + String.join(" ", variables) + " " + command;
    }
}
