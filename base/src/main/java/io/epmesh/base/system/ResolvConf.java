package io.epmesh.base.system;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The system's name servers and search domains, read as Erlang's resolver reads them.
///
/// @param servers in the order in which they are asked
/// @param search the domains that complete a name, in order
/// @param domain of the line `domain`, which completes long node names
public record ResolvConf(
        List<InetSocketAddress> servers, List<String> search, Optional<String> domain) {
    private static final Path FILE = Path.of("/etc/resolv.conf");
    private static final int DNS_PORT = 53;

    /// Reads the current `/etc/resolv.conf`.
    public static ResolvConf read() {
        try {
            return parse(Files.readAllLines(FILE, StandardCharsets.ISO_8859_1));
        } catch (IOException _) {
            return parse(List.of()); // Erlang treats such a file as empty too
        }
    }

    public static ResolvConf parse(List<String> lines) {
        List<InetSocketAddress> servers = new ArrayList<>();
        List<String> search = List.of();
        Optional<String> domain = Optional.empty();
        for (String line : lines) {
            List<String> words = List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+"));
            List<String> values = words.subList(1, words.size());
            switch (words.getFirst()) {
                case "nameserver" ->
                        values.stream()
                                .findFirst()
                                .flatMap(ResolvConf::server)
                                .ifPresent(servers::add);
                case "search" -> search = values;
                case "domain" -> {
                    if (values.size() == 1) {
                        search = values;
                        domain = Optional.of(values.getFirst());
                    }
                }
                default -> {}
            }
        }
        return new ResolvConf(List.copyOf(servers), search, domain);
    }

    private static Optional<InetSocketAddress> server(String literal) {
        try {
            return Optional.of(new InetSocketAddress(InetAddress.ofLiteral(literal), DNS_PORT));
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // resolvers skip such a line
        }
    }
}
