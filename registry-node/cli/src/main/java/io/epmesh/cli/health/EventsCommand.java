package io.epmesh.cli.health;

import io.epmesh.api.json.EventJson;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Format;
import io.epmesh.cli.terminal.Terms;
import io.epmesh.names.events.Event;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The command `events`.
public final class EventsCommand implements Command {
    private final PeerOptions peer;
    private final Set<String> kindsSeen = new HashSet<>();
    private boolean follow;

    public EventsCommand(PeerOptions peer) {
        this.peer = peer;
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
    public int run() {
        return peer.sessions()
                .query(client -> {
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
    /// @return false if writing has failed, for example because the pipe was closed
    private boolean print(List<Event> events) {
        for (Event event : events) {
            peer.output().line(event.at() + " " + event, out -> EventJson.write(out, event));
            if (peer.format == Format.TABLE && kindsSeen.add(event.kind())) {
                Terms.explain(Stream.of(event.kind()), peer.terminal());
            }
        }
        return !peer.terminal().out().checkError();
    }
}
