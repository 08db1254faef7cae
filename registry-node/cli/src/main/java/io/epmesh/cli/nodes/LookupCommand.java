package io.epmesh.cli.nodes;

import io.epmesh.api.config.Spelling;
import io.epmesh.api.json.MeshJson;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.NodeFinder;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Table;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import java.util.List;
import java.util.Optional;

/// The command `lookup`.
public final class LookupCommand implements Command {
    private static final int MAX_SUGGESTIONS = 3;

    private final PeerOptions peer;
    private String node = "";

    public LookupCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        return peer.usage("Shows one node.")
                .operand(
                        "NODE",
                        "NAME@HOST, or only NAME for a node of this host",
                        text -> node = text)
                .example("epmesh lookup rabbit@h2");
    }

    @Override
    public int run() {
        // Validate the name. The parser needs a host part, so a short name gets a dummy one.
        var _ = Arguments.node(node.contains("@") ? node : node + "@host");
        return peer.sessions().queryAbout(node, this::show);
    }

    private int show(MeshClient client) throws MeshClientException {
        Optional<NodeEntry> found = NodeFinder.find(client, node);
        if (found.isEmpty()) {
            peer.terminal().error(notFound(client));
            return ExitCode.NO;
        }
        NodeEntry entry = found.get();
        Table table = NodeRows.of(List.of(entry), client.peers());
        peer.output().table(table, out -> MeshJson.node(out, entry));
        return ExitCode.OK;
    }

    private String notFound(MeshClient client) throws MeshClientException {
        String name = node.split("@", 2)[0];
        List<String> similarNames =
                client.names(Scope.MESH, Optional.of(name + "@*")).stream()
                        .map(it -> it.node().toString())
                        .distinct()
                        .sorted(NaturalOrder.TEXTS)
                        .limit(MAX_SUGGESTIONS)
                        .toList();
        String where = node.contains("@") ? "" : " on this host";
        return "node %s not found".formatted(node)
                + Spelling.didYouMean(similarNames).map(it -> where + ". " + it).orElse("");
    }
}
