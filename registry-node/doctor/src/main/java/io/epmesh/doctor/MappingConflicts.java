package io.epmesh.doctor;

import static java.util.stream.Collectors.joining;

import io.epmesh.api.report.Words;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.FullName;
import io.epmesh.names.MappingEntry;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Reports names that were mapped differently on two sides of a partition. `epmesh names` shows
/// only the winning mapping. The winner may be correct, so conflicts are notes, not failures.
record MappingConflicts(Inspector inspector, CheckResults results) {
    private static final String STEP = "conflict";

    void ofMesh() {
        results.reportFirst(
                conflicts(inspector.mappings()).toList(),
                this::report,
                STEP,
                "names with several mappings",
                "'epmesh mappings' shows them");
    }

    void ofNode(FullName node) {
        conflicts(inspector.mappings(node)).forEach(this::report);
    }

    private static Stream<MappingEntry> conflicts(List<MappingEntry> mappings) {
        return mappings.stream().filter(it -> !it.conflicts().isEmpty());
    }

    private void report(MappingEntry mapping) {
        String winner = place(mapping.address(), mapping.port(), mapping.writer());
        String losers =
                mapping.conflicts().stream()
                        .map(it -> place(it.address(), it.port(), it.writer()))
                        .collect(joining(", "));
        results.note(
                STEP,
                "%s has %d mappings: %s (wins), %s"
                        .formatted(mapping.node(), 1 + mapping.conflicts().size(), winner, losers),
                "replace them with the right one: " + Words.addNode(mapping.node()));
    }

    private static String place(String address, int port, Optional<String> writer) {
        return HostPort.text(Addresses.compress(address), port)
                + writer.map(it -> " by " + it).orElse("");
    }
}
