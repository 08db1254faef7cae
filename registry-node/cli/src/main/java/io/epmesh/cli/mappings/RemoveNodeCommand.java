package io.epmesh.cli.mappings;

import io.epmesh.api.json.MeshJson;
import io.epmesh.cli.command.Arguments;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.names.FullName;

/// The command `remove-node`.
public final class RemoveNodeCommand implements Command {
    private final PeerOptions peer;
    private String node = "";

    public RemoveNodeCommand(PeerOptions peer) {
        this.peer = peer;
    }

    @Override
    public Usage usage() {
        return peer.usage("Removes a mapping from all peers.")
                .operand("NODE", "full name, such as b@host", text -> node = text)
                .example("epmesh remove-node db@h2");
    }

    @Override
    public int run() {
        FullName name = Arguments.node(node);
        return peer.sessions()
                .write(
                        (_, done) ->
                                peer.output()
                                        .line(
                                                done.changed()
                                                        ? "removed " + name
                                                        : "no mapping of " + name,
                                                out -> MeshJson.removal(out, done)),
                        client -> client.removeMapping(name.toString()));
    }
}
