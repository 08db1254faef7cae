package io.epmesh.cli.nodes;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.cli.terminal.Table;
import io.epmesh.doctor.NodeOwners;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Formats nodes as a human-readable table.
public final class NodeRows {
    private NodeRows() {}

    static Table of(List<NodeEntry> nodes, List<PeerEntry> peers) {
        NodeOwners owners = new NodeOwners(peers);
        Table table = new Table("NODE", "ADDRESS", "TYPE", "SOURCE", "STATE", "SINCE", "REMARKS");
        for (NodeEntry node : NaturalOrder.byNode(nodes, NodeEntry::node)) {
            table.row(
                    node.node().toString(),
                    endpoint(node.address(), node.port()),
                    lower(node.type()),
                    lower(node.source()),
                    hasState(node) ? lower(node.state()) : "",
                    node.source() == NodeEntry.Source.STATIC
                            ? ""
                            : node.since().truncatedTo(ChronoUnit.SECONDS).toString(),
                    remarks(node, owners));
        }
        return table;
    }

    public static String endpoint(String address, int port) {
        return HostPort.text(Addresses.compress(address), port);
    }

    /// No peer monitors a node that is only mapped, so its state would mean nothing.
    private static boolean hasState(NodeEntry node) {
        return switch (node.source()) {
            case LIVE, ADOPTED -> true;
            case MAPPING, STATIC -> false;
        };
    }

    private static String remarks(NodeEntry node, NodeOwners owners) {
        List<String> remarks = new ArrayList<>();
        if (owners.hasOtherAddress(node)) {
            owners.host(node)
                    .filter(it -> !it.equals(node.node().host()))
                    .ifPresent(it -> remarks.add("on " + it));
        }
        if (node.hostIs() == NodeEntry.HostIs.ASSUMED) {
            remarks.add("host assumed");
        }
        switch (node.rank()) {
            case SOLE -> {}
            case WINNER -> remarks.add("wins a conflict");
            case LOSER -> remarks.add("loses a conflict");
        }
        return String.join(", ", remarks);
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
