package io.epmesh.node.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Finds this host's Erlang nodes that run in another network namespace, as in containers. They do
/// not share the peer's loopback. This works only on Linux, and for other users' nodes only as
/// root.
///
/// @param proc the path of `/proc`
record Namespaces(Path proc) {
    private static final Path NETWORK = Path.of("ns", "net");

    /// @param process the process id
    /// @param name full or short, as on the command line; empty if it has none
    record Node(long process, String name) {}

    /// The nodes in other namespaces than this process, sorted by process id.
    List<Node> nodesElsewhere() {
        Optional<Path> own = network(proc.resolve("self"));
        List<Node> nodes = new ArrayList<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(proc, "[0-9]*")) {
            for (Path process : processes) {
                Optional<Path> its = isErlang(process) ? network(process) : Optional.empty();
                if (own.isPresent() && its.isPresent() && !its.equals(own)) {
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
        return nodes;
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

    private static String name(Path process) {
        try {
            List<String> arguments =
                    List.of(
                            new String(Files.readAllBytes(process.resolve("cmdline")), UTF_8)
                                    .split("\0"));
            for (int i = 0; i < arguments.size() - 1; i++) {
                if (arguments.get(i).equals("-sname") || arguments.get(i).equals("-name")) {
                    return arguments.get(i + 1);
                }
            }
        } catch (IOException unreadable) {
            // The process has exited.
        }
        return "";
    }
}
