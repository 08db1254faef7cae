package io.epmesh.cli.health;

import io.epmesh.api.json.MeshJson;
import io.epmesh.api.session.NameCalls;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Table;
import io.epmesh.names.ClusterState;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.NodeEntry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The command `cluster`.
public final class ClusterCommand implements Command {
    private final PeerOptions peer;
    private String pattern = "*";

    public ClusterCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        return peer.usage("Shows whether the nodes are connected to each other.")
                .optionalOperand(
                        "PATTERN", "only matching nodes, such as shop@*", text -> pattern = text)
                .note(
                        "Each node that connects by itself, or is drained, has a row. The exit code is 1 if a node is split.")
                .example("epmesh cluster 'shop@*'");
    }

    @Override
    public int run() {
        return peer.sessions()
                .query(client -> {
                    List<NodeEntry> nodes = client.list(NameCalls.CLUSTER, pattern);
                    Table table = new Table("NODE", "STATE", "CAUSE", "LACKS");
                    for (NodeEntry node : NaturalOrder.byNode(nodes, NodeEntry::node)) {
                        ClusterState state = node.clusterNow().orElse(ClusterState.UNKNOWN);
                        table.row(
                                node.node().toString(),
                                state.kind().toString(),
                                state.cause(),
                                state.lacksText());
                    }
                    peer.output().table(table, out -> MeshJson.names(out, nodes));
                    if (nodes.isEmpty()) {
                        peer.terminal()
                                .error(
                                        "note: no node that matches %s connects by itself, as with EPMESH_AUTO_CONNECT"
                                                .formatted(pattern));
                    }
                    return states(nodes).anyMatch(ClusterState::isSplit)
                            ? ExitCode.NO
                            : ExitCode.OK;
                });
    }

    /// Counts the states, as in `2 whole, 1 split`; empty if no node reports one.
    static String summary(List<NodeEntry> nodes) {
        Map<ClusterState.Kind, Long> counts =
                states(nodes)
                        .collect(
                                Collectors.groupingBy(
                                        ClusterState::kind, TreeMap::new, Collectors.counting()));
        return counts.entrySet().stream()
                .map(it -> it.getValue() + " " + it.getKey())
                .collect(Collectors.joining(", "));
    }

    private static Stream<ClusterState> states(List<NodeEntry> nodes) {
        return nodes.stream().flatMap(it -> it.clusterNow().stream());
    }
}
