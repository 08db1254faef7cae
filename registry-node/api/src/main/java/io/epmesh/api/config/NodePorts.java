package io.epmesh.api.config;

import io.epmesh.base.system.CommandLine;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The range of ports in which a running Erlang node may listen for distribution. The range is read
/// from the node's command line, which reflects `vm.args` and variables such as `ERL_FLAGS`, but
/// not `sys.config`.
///
/// @param node the node's name, or its process id if the command line has no name
public record NodePorts(String node, int first, int last) {
    private static final Path PROCESSES = Path.of("/proc");

    /// Finds the nodes in this network namespace that have a port range, among the processes that
    /// this user can see in `/proc`.
    public static List<NodePorts> read() {
        List<NodePorts> found = new ArrayList<>();
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROCESSES, "[1-9]*")) {
            processes.forEach(it -> read(it).ifPresent(found::add));
        } catch (IOException | DirectoryIteratorException notLinux) {
            return List.of();
        }
        return List.copyOf(found);
    }

    private static Optional<NodePorts> read(Path process) {
        try {
            // Compares network namespaces by the identity of net/tcp, because ns/net is not
            // accessible for processes of other users.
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
