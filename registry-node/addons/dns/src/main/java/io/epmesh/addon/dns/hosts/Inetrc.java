package io.epmesh.addon.dns.hosts;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The settings that connect Erlang's resolver to a peer, for the file that `ERL_INETRC` names.
/// Immutable.
///
/// Host names come from the peer's hosts file, and then from the system as always. The method `dns`
/// would send every name that the system does not know through `inet_res`, which is slow where DNS
/// is, and raises an exception on a malformed name.
///
/// Applications that call `inet_res` themselves ask the peer. Erlang replaces its name servers
/// whenever it reads `resolv.conf`, which cannot name a port. So these settings stop that, and list
/// the system's servers after the peer, for when it is down. `alt_nameserver` is no substitute:
/// Erlang skips it for names without a dot, and whenever the system's servers fail.
public final class Inetrc {
    /// The name of the file in a peer's data directory.
    public static final String FILE_NAME = "inetrc";

    /// The name of the hosts file next to it.
    public static final String HOSTS_FILE_NAME = "hosts";

    /// The name of the file for nodes that let the peer stand in for the epmd of other hosts.
    public static final String FORWARD_FILE_NAME = "inetrc.forward";

    /// The name of its hosts file, in which those hosts have loopback aliases.
    public static final String FORWARD_HOSTS_FILE_NAME = "hosts.forward";

    static final String MARK = "%% epmesh writes the rest of this file. Do not edit it.\n";

    private static final Pattern LOOKUP = Pattern.compile("\\{\\s*lookup\\s*,\\s*\\[([^\\]]*)]");
    private static final Pattern OWN_SERVERS =
            Pattern.compile("\\{\\s*resolv_conf\\s*,(?!\\s*\"/etc/resolv\\.conf\")");
    private static final Pattern HOSTS_FILE =
            Pattern.compile("\\{\\s*hosts_file\\s*,\\s*\"([^\"]*)\"");
    private static final Pattern OWN_DOMAIN = Pattern.compile("\\{\\s*domain\\s*,");
    private static final Pattern DOMAIN = Pattern.compile("\\.|\\w[\\w.-]*");

    private static final Pattern STRING_OR_COMMENT =
            Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|%[^\\n]*+");
    private static final Pattern TERM = Pattern.compile("(?s)\\{.*}|'?clear_\\w+'?");

    /// Matches the start of any known inetrc setting.
    private static final Pattern SETTING =
            Pattern.compile(
                    "'?clear_|\\{\\s*+'?(file|resolv_conf|hosts_file|registry|host"
                            + "|domain|(alt_)?(nameserver|ns)"
                            + "|search|lookup|cache_|timeout|retry|servfail_"
                            + "|inet6|usevc|edns|udp|tcp|sctp"
                            + "|recurse|dnssec_|random|socks5_)");

    private final Optional<InetSocketAddress> dnsPort;
    private final Path hostsFile;
    private final ResolverSettings system;

    /// Settings for the system's current resolver configuration.
    ///
    /// @param peer the address of the peer's DNS port
    /// @param hostsFile one of the peer's hosts files, absolute
    public Inetrc(InetSocketAddress peer, Path hostsFile) {
        this(Optional.of(peer), hostsFile, ResolverSettings.read());
    }

    /// @param dnsPort empty if the peer has none; nodes then keep their name servers
    Inetrc(Optional<InetSocketAddress> dnsPort, Path hostsFile, ResolverSettings system) {
        this.dnsPort = dnsPort;
        this.hostsFile = hostsFile;
        this.system = system;
    }

    /// {@return the text of an inetrc: the application's settings, followed by those of epmesh}
    ///
    /// @param own the application's settings, see [#ownPart]; may be empty
    public String after(String own) {
        StringBuilder text = new StringBuilder(own);
        text.append(own.isEmpty() || own.endsWith("\n") ? "" : "\n").append(MARK);
        dnsPort.map(peer -> hasOwnServers(own) ? server("alt_nameserver", peer) : servers(peer))
                .ifPresent(text::append);
        system.domain()
                .filter(it -> DOMAIN.matcher(it).matches())
                .filter(_ -> !OWN_DOMAIN.matcher(withoutComments(own)).find())
                .ifPresent(it -> text.append("{domain, " + quoted(it) + "}.\n"));
        text.append(hasOwnHostsFile(own) ? "{file, hosts, " : "{hosts_file, ");
        // If the path is not ASCII, a node finds the file only in a UTF-8 locale.
        text.append(quoted(hostsFile.toString())).append("}.\n");
        String methods = methods(own);
        if (!methods.contains("file")) {
            methods = methods.isEmpty() ? "file" : "file, " + methods;
        }
        return text.append("{lookup, [").append(methods).append("]}.\n").toString();
    }

    /// {@return a file's text without the part that epmesh wrote}
    public static String ownPart(String text) {
        int mark = text.indexOf(MARK.strip());
        return mark < 0 ? text : text.substring(0, mark);
    }

    /// {@return whether a text has the outline of an inetrc} It has only comments, or complete
    /// terms of which at least one is a known setting. Erlang checks the values.
    public static boolean isInetrc(String text) {
        String code = code(text);
        List<String> terms = Stream.of(code.split("\\.(\\s|$)")).map(String::strip).toList();
        return code.isEmpty()
                || (code.endsWith(".")
                        && terms.stream().allMatch(TERM.asMatchPredicate())
                        && terms.stream().anyMatch(it -> SETTING.matcher(it).lookingAt()));
    }

    /// {@return whether a text has nothing but comments and white space}
    public static boolean hasOnlyComments(String text) {
        return code(text).isEmpty();
    }

    private static String code(String text) {
        return STRING_OR_COMMENT.matcher(text).replaceAll(" ").strip();
    }

    /// {@return whether an application's settings choose other name servers than the system's}
    public static boolean hasOwnServers(String own) {
        return OWN_SERVERS.matcher(withoutComments(own)).find();
    }

    /// {@return whether an application needs its own hosts file} Erlang monitors only one, so it
    /// then reads the peer's file just once, at startup. `/etc/hosts` does not count if the method
    /// `native` covers it.
    public static boolean hasOwnHostsFile(String own) {
        String file = lastValue(HOSTS_FILE, own).orElse("/etc/hosts");
        String methods = methods(own);
        return methods.contains("file")
                && !file.isEmpty()
                && !(file.equals("/etc/hosts") && methods.contains("native"));
    }

    /// Detects that a node cannot find the hosts file named in the peer's inetrc, because the node
    /// sees the data directory at another path, as in a container. Erlang accepts only an absolute
    /// path, and silently treats a missing file as empty.
    ///
    /// @param root the root directory of the node
    /// @param inetrc the absolute path of the inetrc, as the node sees it
    /// @return the missing path; empty if the file exists, or if the inetrc is unreadable or not in
    ///   a data directory
    public static Optional<String> missedHostsFile(Path root, Path inetrc) {
        Path file = Path.of(root + "/" + inetrc);
        if (!Files.isRegularFile(file) || !Files.exists(file.resolveSibling(HOSTS_FILE_NAME))) {
            return Optional.empty();
        }
        try {
            String text = new ResolverFile(file).read();
            return lastValue(HOSTS_FILE, text.substring(ownPart(text).length()))
                    .filter(named -> named.matches("[ -~]*") && !named.contains("\\"))
                    .filter(named -> Files.notExists(Path.of(root + "/" + named)));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private String servers(InetSocketAddress peer) {
        StringBuilder text = new StringBuilder("{resolv_conf, \"\"}.\n");
        text.append(server("nameserver", peer));
        // The system's servers are the fallback for when the peer is down. The cost is that when
        // they fail, both the peer and the node query them, which takes twice as long.
        system.conf().servers().stream()
                .filter(it -> !it.equals(peer))
                .forEach(it -> text.append(server("nameserver", it)));
        // A running node keeps these domains, even if resolv.conf changes.
        List<String> search =
                system.conf().search().stream()
                        .filter(it -> DOMAIN.matcher(it).matches())
                        .map(Inetrc::quoted)
                        .toList();
        return search.isEmpty() ? text.toString() : text + "{search, " + search + "}.\n";
    }

    /// The application's lookup methods, as it wrote them.
    private static String methods(String own) {
        return lastValue(LOOKUP, own).orElse("native");
    }

    private static Optional<String> lastValue(Pattern setting, String own) {
        return setting.matcher(withoutComments(own))
                .results()
                .map(it -> it.group(1).strip())
                .reduce((_, later) -> later);
    }

    private static String withoutComments(String text) {
        return text.replaceAll("%.*", "");
    }

    /// An Erlang string in ASCII.
    private static String quoted(String text) {
        return text.codePoints()
                .mapToObj(c ->
                        c >= ' ' && c <= '~' && c != '"' && c != '\\'
                                ? Character.toString(c)
                                : "\\x{" + Integer.toHexString(c) + "}")
                .collect(Collectors.joining("", "\"", "\""));
    }

    private static String server(String kind, InetSocketAddress server) {
        ByteBuffer bytes = ByteBuffer.wrap(server.getAddress().getAddress());
        StringJoiner parts = new StringJoiner(",", "{", "}");
        while (bytes.hasRemaining()) {
            parts.add(
                    Integer.toString(bytes.capacity() == 4 ? bytes.get() & 0xff : bytes.getChar()));
        }
        return "{" + kind + ", " + parts + ", " + server.getPort() + "}.\n";
    }
}
