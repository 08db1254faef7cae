package io.epmesh.addon.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.ConfigurationKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The flags with which `erl` uses this host's certificate, as an arguments file or as environment
/// variables. The variables keep the flags that the user has set, and replace our own.
public final class ErlFlags {
    private static final String AFLAGS = "ERL_AFLAGS";

    /// `erl` adds all three to its command line.
    private static final List<String> VARIABLES = List.of(AFLAGS, "ERL_FLAGS", "ERL_ZFLAGS");

    /// An `-eval` flag that halts a node with two `-proto_dist` flags, for example because its
    /// `vm.args` has one too. OTP 25 would ignore both and use clear text without a warning. `%s`
    /// names the source of epmesh's flag in the error message.
    ///
    /// The check runs only after the boot and any earlier `-eval` or `-s`. Until then, such a node
    /// runs without TLS.
    private static final String GUARD =
            "-eval 'case init:get_argument(proto_dist) of {ok,[_,_|_]} -> io:put_chars("
                    + "standard_error, \"%s sets -proto_dist: remove the other one\""
                    + " ++ [10]), halt(1); _ -> ok end'";

    private static final String ENV_GUARD = GUARD.formatted("epmesh env --tls");

    /// An options file that cannot exist, so that a distributed node that is given this path fails
    /// to start.
    private static final Path NO_OPTIONS =
            Path.of("/dev/null/epmesh-env-failed/tls", TlsFiles.OPTIONS_NAME);

    private static final Pattern CARRIER =
            Pattern.compile("(?<!\\S)-proto_dist\\s+['\"]?(\\w+)['\"]?\\s*");
    private static final Pattern ARGUMENTS =
            Pattern.compile("(?<!\\S)-args_file\\s+('[^']*'|\"[^\"]*\"|(\\\\.|[^\\s\\\\])+)");
    private static final int MAX_NESTED_FILES = 4;
    private static final Pattern OWN_OPTIONS = own("-ssl_dist_optfile", TlsFiles.OPTIONS_NAME);
    private static final Pattern OWN_ARGUMENTS = own("-args_file", TlsFiles.ARGUMENTS_NAME);
    private static final Pattern OWN_IPV6_ARGUMENTS =
            own("-args_file", TlsFiles.IPV6_ARGUMENTS_NAME);

    private ErlFlags() {}

    /// Matches a flag that names one of the [TlsFiles], by a path in quotes or with escapes.
    private static Pattern own(String flag, String fileName) {
        return Pattern.compile(
                "(?<!\\S)%1$s\\s+('[^']*%2$s'|\"[^\"]*%2$s\"|(\\\\.|[^\\s\\\\])*%2$s)(\\s+|$)"
                        .formatted(flag, Pattern.quote("/tls/" + fileName)));
    }

    /// {@return the text of a file for `-args_file`}
    ///
    /// @param protocol the value of `-proto_dist`
    static String argumentsFile(String protocol, Path options, Path inetrc) {
        return """
        # Written by epmesh, for -args_file. Do not edit it.
        %s
        -proto_dist %s
        -ssl_dist_optfile %s
        -env ERL_INETRC %s
        """
                .formatted(
                        GUARD.formatted("the -args_file of epmesh"),
                        protocol,
                        escaped(options),
                        escaped(inetrc));
    }

    /// Returns the environment variables that make a node or a tool use TLS.
    ///
    /// @param peer the configuration of this host's peer
    /// @param ownDataDir the data directory according to the user's own configuration. If the peer
    ///   reports a different directory, its ownership is checked first
    /// @param ipv6 whether nodes use IPv6; they also do if the user's flags say so
    /// @param environment the variables that are set now
    /// @throws IOException says why this user's nodes cannot use TLS, and what to do
    public static Map<String, String> variables(
            Configuration peer, Path ownDataDir, boolean ipv6, Map<String, String> environment)
            throws IOException {
        // Fail only if node-tls is explicitly off. If the peer is stopped, its real configuration
        // may be unknown, so the presence of the TLS files decides.
        if (!peer.nodeTls() && !peer.isDefault(ConfigurationKey.NODE_TLS)) {
            throw new IOException(
                    "the peer keeps no certificate for nodes. Set node-tls = true and restart it");
        }
        TlsFiles files = new TlsFiles(peer.dataDir());
        var _ = files.read();
        if (!peer.dataDir().equals(ownDataDir)) {
            files = files.trusted();
        }
        boolean useIpv6 = ipv6;
        for (String variable : VARIABLES) {
            String flags = flags(environment, variable);
            for (MatchResult carrier : CARRIER.matcher(flags).results().toList()) {
                if (!carrier.group(1).matches("inet6?_(tcp|tls)")) {
                    throw new IOException(
                            "%s has -proto_dist %s, which cannot be combined with TLS. Remove it"
                                    .formatted(variable, carrier.group(1)));
                }
                useIpv6 |= carrier.group(1).startsWith("inet6");
            }
            if (usersPart(flags).contains("-ssl_dist_optfile")) {
                throw new IOException(
                        "%s has another -ssl_dist_optfile, and Erlang accepts only one. Remove it"
                                .formatted(variable));
            }
        }
        Map<String, String> variables = with(files.options(), useIpv6, environment);
        // Otherwise the script of a rebar3 release uses erl_call, which has no TLS.
        variables.put("USE_NODETOOL", "1");
        return variables;
    }

    /// Returns the variables that make a node use IPv6 without TLS; none if they are set already.
    ///
    /// @throws IOException if the environment asks for another protocol, which may be TLS
    public static Map<String, String> forIpv6(Map<String, String> environment) throws IOException {
        List<String> protocols = protocols(environment);
        for (String protocol : protocols) {
            if (!protocol.startsWith("inet6_")) {
                throw new IOException(
                        "--ipv6: this shell has -proto_dist %s, and Erlang accepts only one. %s"
                                .formatted(
                                        protocol,
                                        protocol.endsWith("_tls") ? "Add --tls" : "Remove it"));
            }
        }
        String flags = "-proto_dist inet6_tcp " + environment.getOrDefault(AFLAGS, "");
        return protocols.isEmpty() ? Map.of(AFLAGS, flags.strip()) : Map.of();
    }

    /// {@return variables that keep any distributed node from starting} They are for when `epmesh
    /// env --tls` fails: a shell that evaluates the command's output continues after the failure,
    /// and would otherwise start its node in clear text.
    public static Map<String, String> refusing(Map<String, String> environment) {
        boolean ipv6 = protocols(environment).stream().anyMatch(it -> it.startsWith("inet6"));
        return with(NO_OPTIONS, ipv6, environment);
    }

    /// {@return the values of `-proto_dist` that `erl` takes from the environment}
    public static List<String> protocols(Map<String, String> environment) {
        return VARIABLES.stream()
                .flatMap(it -> protocols(environment.getOrDefault(it, ""), MAX_NESTED_FILES))
                .toList();
    }

    /// Whether some release of Erlang or Elixir would take TLS from the environment.
    public static boolean asksForTls(Map<String, String> environment) {
        return environment.entrySet().stream()
                .filter(it -> it.getKey().matches("ERL_(A|Z|OTP\\d+_)?FLAGS|ELIXIR_ERL_OPTIONS"))
                .flatMap(it -> protocols(it.getValue(), MAX_NESTED_FILES))
                .anyMatch(it -> it.endsWith("_tls"));
    }

    /// Finds the `-proto_dist` values in `text`. Follows `-args_file` up to `files` levels deep,
    /// because an application's `vm.args` may include epmesh's arguments file.
    private static Stream<String> protocols(String text, int files) {
        String flags = withOwnProtocol(text);
        return Stream.concat(
                CARRIER.matcher(flags).results().map(carrier -> carrier.group(1)),
                ARGUMENTS
                        .matcher(files > 0 ? flags : "")
                        .results()
                        .map(it -> it.group(1).replaceAll("\\\\(.)|['\"]", "$1"))
                        .flatMap(file -> protocols(withoutComments(file), files - 1)));
    }

    private static String withoutComments(String file) {
        try {
            Path path = Path.of(file);
            return Files.isRegularFile(path)
                    ? Files.readString(path, ISO_8859_1).replaceAll("(?m)(?<!\\\\)#.*", "")
                    : "";
        } catch (IOException | InvalidPathException unreadable) {
            return ""; // erl would fail on this file anyway
        }
    }

    private static Map<String, String> with(
            Path options, boolean ipv6, Map<String, String> environment) {
        Map<String, String> variables = new LinkedHashMap<>();
        for (String variable : VARIABLES) {
            String flags = flags(environment, variable);
            if (variable.equals(AFLAGS)) {
                // Our flags come first, because the user's may contain -extra, after which erl
                // parses no more flags.
                variables.put(
                        variable,
                        "%s -proto_dist %s -ssl_dist_optfile %s %s"
                                .formatted(
                                        ENV_GUARD,
                                        ipv6 ? "inet6_tls" : "inet_tls",
                                        escaped(options),
                                        usersPart(flags))
                                .strip());
            } else if (!usersPart(flags).equals(flags)) {
                variables.put(variable, usersPart(flags));
            }
        }
        return variables;
    }

    /// A variable's flags. Each of our arguments files is replaced by the protocol that it sets.
    private static String flags(Map<String, String> environment, String variable) {
        return withOwnProtocol(environment.getOrDefault(variable, ""));
    }

    private static String withOwnProtocol(String text) {
        String flags = OWN_ARGUMENTS.matcher(text).replaceAll("-proto_dist inet_tls ");
        return OWN_IPV6_ARGUMENTS.matcher(flags).replaceAll("-proto_dist inet6_tls ");
    }

    /// Escapes a path for use in `ERL_FLAGS` and similar variables, or in an arguments file. `erl`
    /// splits both by the same rules.
    public static String escaped(Path path) {
        return path.toString().replaceAll("[\\s'\"\\\\#]", "\\\\$0");
    }

    private static String usersPart(String flags) {
        String rest = flags.replace(ENV_GUARD + " ", "");
        return OWN_OPTIONS.matcher(CARRIER.matcher(rest).replaceAll("")).replaceAll("");
    }
}
