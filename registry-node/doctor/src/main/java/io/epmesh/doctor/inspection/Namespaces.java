package io.epmesh.doctor.inspection;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.epmesh.addon.dns.hosts.Inetrc;
import io.epmesh.base.system.CommandLine;
import io.epmesh.names.NaturalOrder;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Finds this host's Erlang nodes that run in other namespaces, as in containers. They do not share
/// the peer's loopback, or its paths. This works only on Linux, and for other users' nodes only as
/// root.
///
/// @param proc the path of `/proc`
public record Namespaces(Path proc) {
    private static final Path NETWORK = Path.of("ns", "net");

    /// A running Erlang node.
    ///
    /// @param process the process id
    /// @param name full or short, as on the command line; empty if it has none
    public record Node(long process, String name) {}

    /// The nodes in other networks than this process, sorted by process id.
    List<Node> nodesElsewhere() {
        Optional<Path> own = network(proc.resolve("self"));
        return nodes(process ->
                own.isPresent()
                        && network(process).filter(it -> !it.equals(own.get())).isPresent());
    }

    /// The names that nodes in the network of this process were given with `-name`, sorted.
    List<String> longNames() {
        Optional<Path> own = network(proc.resolve("self"));
        List<Node> nodes = nodes(process -> network(process).equals(own) && hasLongName(process));
        return nodes.stream().map(Node::name).sorted(NaturalOrder.TEXTS).toList();
    }

    /// The nodes whose `ERL_INETRC` is in a data directory that they see at another path than the
    /// peer, sorted by process id.
    public List<Node> nodesWithoutHostsFile() {
        return nodes(process ->
                inetrc(process)
                        .flatMap(file -> Inetrc.missedHostsFile(process.resolve("root"), file))
                        .isPresent());
    }

    private List<Node> nodes(Predicate<Path> which) {
        List<Node> nodes = new ArrayList<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(proc, "[0-9]*")) {
            for (Path process : processes) {
                if (isErlang(process) && which.test(process)) {
                    nodes.add(
                            new Node(
                                    Long.parseLong(process.getFileName().toString()),
                                    name(process)));
                }
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            return List.of();
        }
        nodes.sort(Comparator.comparingLong(Node::process));
        return List.copyOf(nodes);
    }

    private static boolean isErlang(Path process) {
        try {
            return Files.readString(process.resolve("comm")).startsWith("beam.");
        } catch (IOException ended) {
            return false;
        }
    }

    private static Optional<Path> network(Path process) {
        try {
            return Optional.of(Files.readSymbolicLink(process.resolve(NETWORK)));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private static Optional<Path> inetrc(Path process) {
        return environment(process).stream()
                .filter(it -> it.matches("ERL_INETRC=/[ -~]*"))
                .map(it -> Path.of(it.substring(it.indexOf('/'))))
                .findFirst();
    }

    private static String name(Path process) {
        return CommandLine.read(process).flatMap(it -> it.after("-sname", "-name")).orElse("");
    }

    private static boolean hasLongName(Path process) {
        return CommandLine.read(process).filter(it -> it.words().contains("-name")).isPresent();
    }

    private static List<String> environment(Path process) {
        try {
            byte[] variables = Files.readAllBytes(process.resolve("environ"));
            return List.of(new String(variables, UTF_8).split("\0"));
        } catch (IOException unreadable) {
            return List.of(); // the process has exited, or belongs to another user
        }
    }
}
