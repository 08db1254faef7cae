package io.epmesh.cli.partitions;

import io.epmesh.addon.relay.api.RelayClient;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.api.session.MeshClient;
import io.epmesh.api.session.MeshClientException;
import io.epmesh.cli.session.LocalPeer;
import io.epmesh.cli.terminal.Table;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.names.events.Event;
import java.util.List;
import java.util.stream.Stream;

/// Lists the active cuts after the command of `epmesh run` has failed. A test has usually removed
/// its cuts by then, so the latest cut and fix events are listed too.
final class RuleReport {
    private static final int MAX_EVENTS = 20;
    private static final List<String> KINDS =
            Stream.of(Event.Kind.CUT, Event.Kind.SLOWED, Event.Kind.FIXED, Event.Kind.CUT_OVER)
                    .map(Event.Kind::toString)
                    .toList();

    private RuleReport() {}

    static void print(int port, Terminal terminal) {
        try (MeshClient client =
                MeshClient.connect(LocalPeer.loopback(), port, terminal.timing().session())) {
            List<RuleEntry> rules = new RelayClient(client).cables().rules();
            if (!rules.isEmpty()) {
                terminal.error("the command failed with these cuts in force:");
                CablesCommand.table(rules, List.of()).print(terminal.err());
            }
            List<Event> events =
                    client.events().stream().filter(it -> KINDS.contains(it.kind())).toList();
            if (!events.isEmpty()) {
                terminal.error("the last cuts and fixes of the failed command:");
                events.stream()
                        .skip(Math.max(0, events.size() - MAX_EVENTS))
                        .forEach(it -> terminal.err().println(Table.printable(it.at() + " " + it)));
            }
        } catch (MeshClientException e) {
            terminal.error("cannot list the cuts: " + e.getMessage());
        }
    }
}
