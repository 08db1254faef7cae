package io.epmesh.doctor;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.RelayMode;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.PortRange;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.NamedPort;
import io.epmesh.names.NaturalOrder;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Collectors;

/// Checks whether `cable-ports` has a port for each node of this host. Whether a firewall lets
/// other hosts in can only be checked from there, by a [NodeCheck].
record CablePorts(Configuration configuration, Inspector inspector, CheckResults results) {
    private static final String STEP = "cable-ports";

    /// Runs the check, which requires a running peer.
    void run() {
        PortRange range = configuration.relay().cablePorts();
        if (configuration.relay().mode() != RelayMode.ALL || range.equals(PortRange.ANY)) {
            return;
        }
        InetSocketAddress epmd =
                new InetSocketAddress(Addresses.LOOPBACK_V4, configuration.epmd().port());
        if (inspector.names(epmd) instanceof EpmdResult.Listed(int _, List<NamedPort> nodes)) {
            check(range, nodes);
        } else {
            results.failed(STEP, "not checked: the peer did not list its nodes", "try again");
        }
    }

    private void check(PortRange range, List<NamedPort> nodes) {
        int size = range.last() - range.first() + 1;
        List<NamedPort> within =
                nodes.stream()
                        .filter(node -> node.port() >= range.first() && node.port() <= range.last())
                        .toList();
        if (!within.isEmpty()) {
            results.wrong(
                    STEP,
                    "nodes on this host listen on the relay's ports: "
                            + NaturalOrder.sorted(within, node -> node.name().value()).stream()
                                    .map(node -> node.name().value() + " at " + node.port())
                                    .collect(Collectors.joining(", ")),
                    "give the nodes other ports (inet_dist_listen_min and _max), or the relay"
                            + " other cable-ports");
        }
        if (nodes.size() > size - within.size()) {
            results.wrong(
                    STEP,
                    "%d-%d has only %d of the %d ports that this host's nodes need"
                            .formatted(
                                    range.first(),
                                    range.last(),
                                    size - within.size(),
                                    nodes.size()),
                    "widen cable-ports, in the firewall too: other hosts cannot find nodes without"
                            + " a port");
        } else if (within.isEmpty()) {
            results.ok(
                    STEP,
                    "%d-%d has room for this host's nodes; run 'epmesh doctor NODE' on another host"
                                    .formatted(range.first(), range.last())
                            + " to check that the ports are open to it");
        }
    }
}
