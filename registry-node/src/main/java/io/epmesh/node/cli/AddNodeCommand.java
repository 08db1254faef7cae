package io.epmesh.node.cli;

import io.epmesh.node.naming.FullName;
import io.epmesh.node.naming.NodeEntry;
import io.epmesh.node.session.MeshClient;
import io.epmesh.node.session.MeshClientException;
import java.io.IOException;
import java.util.List;

final class AddNodeCommand implements Command {
    private final PeerOptions peer;
    private String node = "";
    private String endpoint = "";
    private boolean override;

    AddNodeCommand(Terminal terminal) {
        peer = new PeerOptions(terminal);
    }

    @Override
    public Usage usage() {
        return peer.usage("Adds or replaces a mapping on all peers.")
                .flag(
                        List.of("--override"),
                        "other hosts use the mapping even while the node is registered",
                        () -> override = true)
                .operand("NODE", "full name, such as b@host", text -> node = text)
                .operand(
                        "[HOST:]PORT",
                        "where the node listens; IPv6 addresses in brackets",
                        text -> endpoint = text);
    }

    /// Says what lookups return if the node is registered at another place.
    private static String hidden(MeshClient client, FullName name) {
        try {
            return client.lookup(name.toString())
                    .filter(entry -> entry.source() != NodeEntry.Source.MAPPING)
                    .filter(NodeEntry::conflicting)
                    .map(entry ->
                            "; the node is registered, so lookups return %s until it unregisters"
                                    .formatted(NodeTable.endpoint(entry.address(), entry.port())))
                    .orElse("");
        } catch (MeshClientException e) {
            return ""; // the mapping is added anyway
        }
    }

    @Override
    public int run() throws IOException {
        FullName name = Arguments.node(node);
        PeerLocation address = Arguments.endpoint(endpoint);
        int port = address.port().orElseThrow();
        return peer.write(
                client ->
                        "added %s at %s%s"
                                .formatted(name, endpoint, override ? "" : hidden(client, name)),
                client ->
                        override
                                ? client.overrideMapping(name.toString(), address.host(), port)
                                : client.addMapping(name.toString(), address.host(), port));
    }
}
