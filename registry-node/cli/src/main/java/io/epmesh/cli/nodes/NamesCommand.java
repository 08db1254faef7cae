package io.epmesh.cli.nodes;

import io.epmesh.api.json.MeshJson;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The command `names`.
public final class NamesCommand implements Command {
    private final PeerOptions peer;
    private @Nullable String match;
    private Scope scope = Scope.MESH;

    public NamesCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        return peer.usage("Lists nodes of the mesh.")
                .option(
                        "--match",
                        "GLOB",
                        "only matching names, such as rabbit@*",
                        text -> match = text)
                .option(
                        "--scope",
                        "SCOPE",
                        "mesh (default), or local: only the peer's host",
                        text -> scope = Usage.choice(Scope.class, "--scope", text))
                .example("epmesh names --match 'rabbit@*'");
    }

    @Override
    public int run() {
        return peer.sessions()
                .query(client -> {
                    List<NodeEntry> names = client.names(scope, Optional.ofNullable(match));
                    peer.output()
                            .table(
                                    NodeRows.of(names, client.peers()),
                                    out -> MeshJson.names(out, names));
                    return ExitCode.OK;
                });
    }
}
