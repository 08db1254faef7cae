package io.epmesh.cli.mappings;

import io.epmesh.api.json.MeshJson;
import io.epmesh.cli.command.Command;
import io.epmesh.cli.command.ExitCode;
import io.epmesh.cli.command.Usage;
import io.epmesh.cli.nodes.NodeRows;
import io.epmesh.cli.session.PeerOptions;
import io.epmesh.cli.terminal.Table;
import io.epmesh.names.MappingEntry;
import io.epmesh.names.NaturalOrder;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Collectors;

/// The command `mappings`.
public record MappingsCommand(PeerOptions peer) implements Command {
    @Override
    public Usage usage() {
        return peer.usage("Lists the mappings of the mesh.")
                .note("'epmesh mappings import FILE' adds the mappings of a file.")
                .note(
                        "BY is the host on which a mapping was added. WINS OVER lists"
                                + " other mappings of the same node, which lookups do not use.")
                .example("epmesh mappings --format json > mappings.json");
    }

    @Override
    public int run() {
        return peer.sessions()
                .query(client -> {
                    client.extendDeadline();
                    List<MappingEntry> mappings = client.mappings();
                    Table table =
                            new Table(
                                    "NODE",
                                    "ADDRESS",
                                    "GIVEN AS",
                                    "BY",
                                    "WHEN",
                                    "WINS OVER",
                                    "OVERRIDE",
                                    "MEMBER");
                    for (MappingEntry mapping : NaturalOrder.byNode(mappings, MappingEntry::node)) {
                        table.row(
                                mapping.node().toString(),
                                NodeRows.endpoint(mapping.address(), mapping.port()),
                                mapping.host().orElse(""),
                                mapping.writer().orElse(""),
                                mapping.when().truncatedTo(ChronoUnit.SECONDS).toString(),
                                mapping.conflicts().stream()
                                        .map(r -> NodeRows.endpoint(r.address(), r.port()))
                                        .collect(Collectors.joining(" ")),
                                mapping.override() ? "yes" : "",
                                mapping.member() ? "yes" : "");
                    }
                    peer.output().table(table, out -> MeshJson.mappings(out, mappings));
                    return ExitCode.OK;
                });
    }
}
