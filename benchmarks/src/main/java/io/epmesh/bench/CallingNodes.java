package io.epmesh.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/// A full mesh of Erlang nodes on two hosts, which run `epmesh_bench_calls`.
///
/// @param processes the nodes
record CallingNodes(List<Process> processes) {
    /// @param ended the number of connections lost since the nodes started
    record Calls(long longestMillis, long ended) {}

    /// Where half of the nodes run.
    ///
    /// @param hostPart what follows the `@` in their names
    /// @param erl the start of their command
    record Side(LabHost host, String hostPart, String erl) {
        /// Nodes with a host name that does not resolve, so that they must connect through the
        /// peers.
        static Side behind(LabHost peer, LabHost container) {
            return new Side(container, "container.invalid", ContainerLab.erlWithPeer(peer));
        }
    }

    /// Starts the nodes one at a time, because `global` mistakes a slow connection for a partition.
    ///
    /// @param pauseMillis the interval between the calls of each pair
    static CallingNodes start(ContainerLab lab, List<Side> sides, int count, int pauseMillis)
            throws IOException {
        Function<Integer, Side> sideOf = i -> sides.get(sides.size() * i / count);
        List<String> names =
                IntStream.range(0, count)
                        .mapToObj(i -> "n%03d@%s".formatted(i, sideOf.apply(i).hostPart()))
                        .toList();
        String calls =
                "-run epmesh_bench_calls main %d %s"
                        .formatted(pauseMillis, String.join(" ", names));
        List<Process> nodes = new ArrayList<>();
        for (int i = count - 1; i >= 0; i--) {
            Side side = sideOf.apply(i);
            String command = "%s -name %s %s".formatted(side.erl(), names.get(i), calls);
            Process node = lab.node(side.host(), command);
            nodes.add(node);
            ask(node);
            var _ = answer(node);
        }
        return new CallingNodes(nodes);
    }

    /// Waits until each pair has made one more call.
    Calls awaitCalls() throws IOException {
        for (Process node : processes) {
            ask(node);
        }
        Calls all = new Calls(0, 0);
        for (Process node : processes) {
            Calls its = answer(node);
            all =
                    new Calls(
                            Math.max(all.longestMillis(), its.longestMillis()),
                            all.ended() + its.ended());
        }
        return all;
    }

    private static void ask(Process node) throws IOException {
        node.outputWriter(StandardCharsets.UTF_8).append('\n').flush();
    }

    /// Reads a node's next result, a line with two numbers, and skips its log output.
    private static Calls answer(Process node) throws IOException {
        String[] words =
                node.inputReader(StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.matches("\\d+ \\d+"))
                        .findFirst()
                        .orElseThrow(() -> new IOException("a node has ended"))
                        .split(" ", -1);
        return new Calls(Long.parseLong(words[0]), Long.parseLong(words[1]));
    }
}
