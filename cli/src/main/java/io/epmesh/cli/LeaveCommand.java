package io.epmesh.cli;

import io.epmesh.gossip.WriteOutcome;
import io.epmesh.node.session.MeshClient;
import java.io.IOException;

final class LeaveCommand implements Command {
    private final PeerOptions peer;

    LeaveCommand(Terminal terminal) {
        peer = new PeerOptions(terminal);
    }

    @Override
    public Usage usage() {
        return peer.usage("Makes the peer leave the mesh and exit.").example("epmesh leave");
    }

    @Override
    public int run() throws IOException {
        return peer.write("left the mesh", LeaveCommand::leave);
    }

    /// Waits until the peer has closed its port. An epmd that starts before then fails to bind, and
    /// exits.
    private static WriteOutcome leave(MeshClient client) {
        WriteOutcome result = client.leave();
        if (result instanceof WriteOutcome.Done) {
            client.awaitEnd();
        }
        return result;
    }
}
