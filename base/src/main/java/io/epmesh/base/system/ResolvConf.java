package io.epmesh.base.system;

import io.epmesh.base.network.Addresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The contents of `resolv.conf`. As in glibc and Erlang's resolver, the last `search` or `domain`
/// line determines the search list.
///
/// @param nameservers the addresses of the name servers, in query order
/// @param search the domains that are appended to an unqualified name, in order
/// @param domain the value of the `domain` line, which Erlang uses to complete long node names
public record ResolvConf(List<String> nameservers, List<String> search, Optional<String> domain) {
    public static final Path FILE = Path.of("/etc/resolv.conf");
    public static final ResolvConf EMPTY = parse(List.of());

    private static final int DNS_PORT = 53;

    /// Reads the system's file. If it is unreadable it counts as empty, as it does for Erlang.
    public static ResolvConf read() {
        try {
            return read(FILE);
        } catch (IOException _) {
            return EMPTY;
        }
    }

    /// Reads a file; a missing one is empty.
    public static ResolvConf read(Path file) throws IOException {
        return Files.exists(file)
                ? parse(Files.readAllLines(file, StandardCharsets.ISO_8859_1))
                : EMPTY;
    }

    public static ResolvConf parse(List<String> lines) {
        List<String> nameservers = new ArrayList<>();
        List<String> search = List.of();
        Optional<String> domain = Optional.empty();
        for (String line : lines) {
            List<String> words = List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+"));
            List<String> values = words.subList(1, words.size());
            switch (words.getFirst()) {
                case "nameserver" -> values.stream().limit(1).forEach(nameservers::add);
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
        return new ResolvConf(List.copyOf(nameservers), search, domain);
    }

    /// The socket addresses of the name servers. Like resolvers, this skips values that are not IP
    /// addresses.
    public List<InetSocketAddress> servers() {
        return nameservers.stream()
                .flatMap(it -> Addresses.parseLenient(it).stream())
                .map(it -> new InetSocketAddress(it, DNS_PORT))
                .toList();
    }
}
