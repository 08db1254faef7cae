package io.epmesh.cli.peer;

import io.epmesh.api.session.MeshClient;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.gossip.WriteOutcome;

/// The command `leave`.
public record LeaveCommand(PeerOptions peer) implements Command {
    @Override
    public Usage usage() {
        return peer.usage("Makes the peer leave the mesh and exit.")
                .note(
                        "Its nodes keep running, but other hosts no longer list them."
                                + " To only stop a peer, stop its service or send it SIGTERM.")
                .example("epmesh leave");
    }

    @Override
    public int run() {
        return peer.sessions().write("left the mesh", LeaveCommand::leave);
    }

    /// Asks the peer to leave, and waits until it has closed its port. An epmd that starts before
    /// then fails to bind, and exits.
    private static WriteOutcome leave(MeshClient client) {
        WriteOutcome result = client.leave();
        if (result instanceof WriteOutcome.Done) {
            client.awaitEnd();
        }
        return result;
    }
}
