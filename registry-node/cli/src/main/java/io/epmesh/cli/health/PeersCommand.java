package io.epmesh.cli.health;

import io.epmesh.api.json.MeshJson;
import io.epmesh.base.network.Addresses;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Table;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.PeerEntry;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// The command `epmesh peers`.
public record PeersCommand(PeerOptions peer) implements Command {
    @Override
    public Usage usage() {
        return peer.usage("Lists the peers of the mesh.")
                .note(
                        "Other hosts reach a peer's nodes at ADVERTISE, and the peer"
                                + " itself at GOSSIP.")
                .example("epmesh peers");
    }

    @Override
    public int run() {
        return peer.sessions()
                .query(client -> {
                    List<PeerEntry> peers = client.peers();
                    Optional<String> keyDifferences = KeyDifferences.of(peers);
                    Table table =
                            new Table(
                                    "PEER",
                                    "HOST",
                                    "STATE",
                                    "ADVERTISE",
                                    "EPMD",
                                    "GOSSIP",
                                    "VERSION",
                                    "NAMES",
                                    "LAST HEARD",
                                    "KEYS",
                                    "");
                    for (PeerEntry entry : NaturalOrder.peers(peers)) {
                        table.row(
                                entry.id().substring(0, 8),
                                entry.hosts().isEmpty() ? "?" : entry.hosts().getFirst(),
                                entry.state().name().toLowerCase(Locale.ROOT),
                                entry.advertise().stream()
                                        .map(Addresses::compress)
                                        .collect(Collectors.joining(",")),
                                entry.epmdPort() == 0 ? "" : "" + entry.epmdPort(),
                                entry.gossipAddress(),
                                entry.version(),
                                "" + entry.names(),
                                heard(entry),
                                keyDifferences.isPresent() ? String.join(",", entry.keys()) : "",
                                entry.self() ? "(this peer)" : "");
                    }
                    peer.output().table(table, out -> MeshJson.peers(out, peers));
                    keyDifferences.ifPresent(
                            it -> peer.terminal().error("warning: " + Table.printable(it)));
                    return ExitCode.OK;
                });
    }

    private static String heard(PeerEntry entry) {
        return entry.self() ? "" : entry.lastHeard().map(PeersCommand::ago).orElse("never");
    }

    private static String ago(Duration age) {
        return age.toMinutes() == 0 ? age.toMillis() + " ms ago" : age.toMinutes() + " min ago";
    }
}
