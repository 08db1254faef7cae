package io.epmesh.node.config;

import io.epmesh.base.system.CommandLine;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The ports to which a running Erlang node confines its distribution. They are read from its
/// command line, which includes `vm.args` and the variables with flags, but not `sys.config`.
///
/// @param node its name, or its process id if the command line has no name
public record NodePorts(String node, int first, int last) {
    private static final Path PROCESSES = Path.of("/proc");

    /// The nodes with a range in this network namespace, as far as Linux shows them to this user.
    public static List<NodePorts> read() {
        List<NodePorts> found = new ArrayList<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[1-9]*")) {
            processes.forEach(it -> read(it).ifPresent(found::add));
        } catch (IOException | DirectoryIteratorException notLinux) {
            return List.of();
        }
        return found;
    }

    private static Optional<NodePorts> read(Path process) {
        try {
            // Each namespace has its own net/tcp. Unlike ns/net, it is visible to other users.
            if (!Files.readString(process.resolve("comm")).startsWith("beam")
                    || !Files.isSameFile(
                            process.resolve("net/tcp"), PROCESSES.resolve("self/net/tcp"))) {
                return Optional.empty();
            }
            return CommandLine.read(process)
                    .flatMap(it -> parse("with pid " + process.getFileName(), it));
        } catch (IOException endedOrHidden) {
            return Optional.empty();
        }
    }

    private static Optional<NodePorts> parse(String unnamed, CommandLine line) {
        String name =
                line.after("-sname")
                        .or(() -> line.after("-name"))
                        .filter(it -> it.matches("[!-~]{1,255}"))
                        .orElse(unnamed);
        Optional<Integer> last =
                line.after("inet_dist_listen_max").flatMap(it -> Syntax.port(it, 1));
        return line.after("inet_dist_listen_min")
                .flatMap(it -> Syntax.port(it, 1))
                .map(first -> new NodePorts(name, first, last.orElse(first)));
    }

    public boolean contains(int port) {
        return port >= first && port <= last;
    }

    /// {@return a clause for messages}
    public String text() {
        return "node %s uses the ports %d to %d".formatted(node, first, last);
    }
}
