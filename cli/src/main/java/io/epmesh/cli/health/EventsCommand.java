package io.epmesh.cli.health;

import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.names.Event;
import io.epmesh.node.http.EventJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// The command `events`.
public final class EventsCommand implements Command {
    private final PeerOptions peer;
    private boolean follow;

    public EventsCommand(Terminal terminal) {
        peer = new PeerOptions(terminal);
    }

    @Override
    public Usage usage() {
        return peer.usage("Shows the changes that the peer has seen.")
                .flag(
                        List.of("-f", "--follow"),
                        "keep printing new events until interrupted",
                        () -> follow = true)
                .example("epmesh events --follow");
    }

    @Override
    public int run() throws IOException {
        return peer.query(client -> {
            if (follow) {
                client.events(this::print);
            } else {
                print(client.events());
            }
            return ExitCode.OK;
        });
    }

    /// Prints one event per line, in JSON too: a stream has no end at which to close a list.
    ///
    /// @return false if the output takes no more
    private boolean print(List<Event> events) {
        try {
            for (Event event : events) {
                peer.line(event.at() + " " + event, out -> EventJson.write(out, event));
            }
            return !peer.terminal().out().checkError();
        } catch (IOException e) {
            throw new UncheckedIOException("writing to the terminal", e);
        }
    }
}
