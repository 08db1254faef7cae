package io.epmesh.cli.peer;

import io.epmesh.api.session.PeerCalls;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Terminal;
import java.io.IOException;

/// The command `forget`.
public final class ForgetCommand implements Command {
    private final PeerOptions peer;
    private String forgotten = "";

    public ForgetCommand(Terminal terminal) {
        peer = new PeerOptions(terminal);
    }

    @Override
    public Usage usage() {
        return peer.usage("Removes a peer that is gone for good, and its names.")
                .operand("PEER", "id, prefix of an id, or host name", text -> forgotten = text)
                .example("epmesh forget h3");
    }

    @Override
    public int run() throws IOException {
        return peer.write(
                "forgot " + forgotten, client -> client.write(PeerCalls.FORGET, forgotten));
    }
}
