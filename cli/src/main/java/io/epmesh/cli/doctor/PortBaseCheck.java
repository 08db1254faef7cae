package io.epmesh.cli.doctor;

import io.epmesh.names.Scope;
import io.epmesh.node.config.Configuration;
import io.epmesh.node.config.NodePorts;
import io.epmesh.node.config.PortConflict;
import java.util.ArrayList;
import java.util.List;

/// Finds nodes of this host that compete with its running peer for ports.
record PortBaseCheck(Configuration configuration, Inspector inspector, CheckResults results) {
    private static final String STEP = "port-base";

    void run() {
        List<NodePorts> ranges = inspector.nodePorts();
        List<PortConflict> conflicts =
                new ArrayList<>(PortConflict.ofRanges(configuration, ranges));
        inspector.nodes(configuration.epmd().port(), Scope.LOCAL).stream()
                .filter(node -> ranges.stream().noneMatch(it -> it.contains(node.port())))
                .flatMap(node ->
                        PortConflict.ofPort(configuration, node.node().toString(), node.port())
                                .stream())
                .forEach(conflicts::add);
        conflicts.forEach(this::report);
        if (conflicts.isEmpty()) {
            PortConflict.hint(configuration).ifPresent(it -> results.ok(STEP, it));
        }
    }

    private void report(PortConflict conflict) {
        if (conflict.isBlocking()) {
            results.wrong(STEP, conflict.text(), conflict.advice());
        } else {
            results.note(STEP, conflict.text(), conflict.advice());
        }
    }
}
