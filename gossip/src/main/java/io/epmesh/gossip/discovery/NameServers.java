package io.epmesh.gossip.discovery;

import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The name servers that `resolv.conf` lists now. JNDI would read that file once in five minutes,
/// and a peer often starts before DHCP has written it.
public final class NameServers {
    private static final Pattern LINE = Pattern.compile("nameserver[ \t]+([^\\s#;]+)");

    /// JNDI also accepts a port in a `nameserver` line.
    private static final Pattern WITH_PORT = Pattern.compile("([0-9.]+|\\[.+\\])(:[0-9]{1,5})");

    /// As many as JNDI reads from the file.
    private static final int MAX_SERVERS = 5;

    private NameServers() {}

    /// Returns JNDI's provider URL. Without a server in the file, resolvers ask the local host.
    public static String url(Path resolvConf) throws IOException {
        List<String> urls =
                lines(resolvConf).stream()
                        .map(LINE::matcher)
                        .filter(Matcher::lookingAt)
                        .flatMap(line -> server(line.group(1)).stream())
                        .limit(MAX_SERVERS)
                        .map(server -> "dns://" + server)
                        .toList();
        return urls.isEmpty() ? "dns://localhost" : String.join(" ", urls);
    }

    private static List<String> lines(Path file) throws IOException {
        try {
            return Files.exists(file)
                    ? Files.readAllLines(file, StandardCharsets.ISO_8859_1)
                    : List.of();
        } catch (IOException e) {
            throw new IOException("cannot read %s (%s)".formatted(file, e), e);
        }
    }

    private static Optional<String> server(String text) {
        Matcher withPort = WITH_PORT.matcher(text);
        return withPort.matches()
                ? host(withPort.group(1)).map(host -> host + withPort.group(2))
                : host(text);
    }

    /// A scope becomes a number, since a URL cannot hold the name of every interface.
    private static Optional<String> host(String literal) {
        try {
            InetAddress address = InetAddress.ofLiteral(literal);
            String text = address.getHostAddress();
            return Optional.of(
                    address instanceof Inet6Address v6
                            ? "[" + text.replaceFirst("%.*", "%" + v6.getScopeId()) + "]"
                            : text);
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // the system's resolver skips such a line too
        }
    }
}
