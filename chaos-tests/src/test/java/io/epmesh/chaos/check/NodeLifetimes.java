package io.epmesh.chaos.check;

import io.epmesh.chaos.history.Operation;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The lifetimes of nodes. Each is a `live` operation (fields `node`, `host`, `port`) that starts
/// before the node registers and ends when the node stops.
final class NodeLifetimes {
    private final Map<String, List<Operation>> byNode;

    NodeLifetimes(List<Operation> history) {
        byNode =
                history.stream()
                        .filter(op -> op.function().equals("live"))
                        .collect(Collectors.groupingBy(op -> op.field("node")));
    }

    /// The lifetimes of a node that overlap the interval.
    List<Operation> during(String node, long from, long to) {
        return byNode.getOrDefault(node, List.of()).stream()
                .filter(life -> life.start() <= to && from <= life.end())
                .toList();
    }

    /// Whether a node with this name and port was alive at any point in the interval.
    boolean isAlive(String node, String port, long from, long to) {
        return during(node, from, to).stream().anyMatch(life -> life.field("port").equals(port));
    }
}
