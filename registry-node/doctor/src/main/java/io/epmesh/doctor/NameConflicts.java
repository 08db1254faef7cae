package io.epmesh.doctor;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import io.epmesh.api.report.RefusedNode;
import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.Scope;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;

/// Finds refused nodes, and names that have several entries. Two running nodes with the same name
/// are a failure. Other conflicts are only notes, because a mapping may be meant to win, and an
/// orphaned node may have moved.
record NameConflicts(NodeOwners owners, Inspector inspector, CheckResults results) {
    private static final String STEP = "conflict";
    private static final int MAX_LISTED = 5;

    void run() {
        inspector.readiness().refused().forEach(this::reportRefused);
        List<List<NodeEntry>> conflicts =
                inspector.nodes(Scope.MESH).stream()
                        .filter(NodeEntry::conflicting)
                        .collect(groupingBy(NodeEntry::node, LinkedHashMap::new, toList()))
                        .values()
                        .stream()
                        .sorted(Comparator.comparing(it -> !severalRun(it)))
                        .toList();
        results.reportFirst(
                conflicts,
                this::report,
                STEP,
                "names with several entries",
                "'epmesh names' marks them");
        new MappingConflicts(inspector, results).ofMesh();
    }

    /// Reports a refused registration. A duplicate name is a failure. An address outside
    /// `register-allow` is only a note, because any unrelated client can cause that refusal.
    private void reportRefused(RefusedNode node) {
        String text =
                "this peer refuses %s at %s"
                        .formatted(node.node(), Addresses.compress(node.address()));
        if (node.isTaken()) {
            results.wrong(
                    STEP,
                    text + ", because another node of this host has its name",
                    "give each node its own name, or stop the one that 'epmesh names' lists");
        } else {
            results.note(
                    "register-allow",
                    text + ", so that node runs alone",
                    "if it belongs to this mesh, add its network to register-allow, and restart the peer;"
                            + " a node with a fixed port needs only a mapping");
        }
    }

    private static boolean severalRun(List<NodeEntry> entries) {
        return entries.stream()
                        .filter(it -> it.peer().isPresent() && it.state() == NodeEntry.State.UP)
                        .count()
                > 1;
    }

    private void report(List<NodeEntry> entries) {
        String places =
                entries.stream()
                        .sorted(Comparator.comparing(it -> !it.winner()))
                        .limit(MAX_LISTED)
                        .map(this::place)
                        .collect(joining(", ", "", entries.size() > MAX_LISTED ? ", ..." : ""));
        String text =
                "%s has %d entries: %s"
                        .formatted(entries.getFirst().node(), entries.size(), places);
        if (entries.stream().noneMatch(NodeEntry::winner)) {
            results.wrong(
                    STEP,
                    "%s is registered at %s, but its name belongs to another host"
                            .formatted(entries.getFirst().node(), places),
                    "stop or rename that node, or add the name to host-name on its host");
        } else if (severalRun(entries)) {
            results.wrong(
                    STEP,
                    text,
                    "stop or rename all but one. Containers need host names that differ before the"
                            + " first dot, and no address of a bridge network after the @");
        } else {
            results.note(
                    STEP,
                    text,
                    "if the wrong one wins, stop that node, or remove the mapping with 'epmesh"
                            + " remove-node'");
        }
    }

    private String place(NodeEntry entry) {
        return HostPort.text(Addresses.compress(entry.address()), entry.port())
                + owners.host(entry).map(it -> " on " + it).orElse("")
                + (entry.source() == NodeEntry.Source.MAPPING ? " by a mapping" : "")
                + (entry.winner() ? " (wins)" : "");
    }
}
