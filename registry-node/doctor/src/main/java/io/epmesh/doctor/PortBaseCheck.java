package io.epmesh.doctor;

import io.epmesh.api.config.Configuration;
import io.epmesh.api.config.NodePorts;
import io.epmesh.api.config.PortConflict;
import io.epmesh.base.network.Addresses;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import java.util.ArrayList;
import java.util.List;

/// Finds nodes of this host that compete with its running peer for ports.
record PortBaseCheck(
        Configuration configuration, NodeOwners owners, Inspector inspector, CheckResults results) {
    private static final String STEP = "port-base";

    void run() {
        List<NodePorts> ranges = inspector.nodePorts();
        List<PortConflict> conflicts =
                new ArrayList<>(PortConflict.ofRanges(configuration, ranges));
        inspector.nodes(Scope.LOCAL).stream()
                .filter(this::sharesNetwork)
                .filter(node -> ranges.stream().noneMatch(it -> it.contains(node.port())))
                .flatMap(node ->
                        PortConflict.ofPort(configuration, node.node().toString(), node.port())
                                .stream())
                .forEach(conflicts::add);
        for (PortConflict it : conflicts) {
            results.add(new CheckResult(STEP, !it.isBlocking(), it.text(), it.advice()));
        }
    }

    /// Whether the node uses the host's network. A node in a container's network cannot conflict
    /// with the peer's ports.
    private boolean sharesNetwork(NodeEntry node) {
        return !owners.hasOtherAddress(node)
                || Addresses.parse(node.address()).filter(inspector::isOwn).isPresent();
    }
}
