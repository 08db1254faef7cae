package io.epmesh.cli.doctor;

import io.epmesh.cli.doctor.inspection.Inspector;
import io.epmesh.cli.doctor.report.CheckResults;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import java.util.List;

/// Finds this host's nodes that run with `-name` and a host without a dot. Erlang starts them, but
/// they connect to no such host. Their names look short, so only their command lines show it.
record DotlessHosts(Inspector inspector, CheckResults results) {
    private static final String ADVICE =
            "start the nodes with -sname, or with -name and a host that has a dot,"
                    + " such as an IP address";

    /// A node that needs no others works all the same, so this is only a note.
    void checkHost() {
        List<String> nodes = inspector.longNames().stream().filter(DotlessHosts::lacksDot).toList();
        if (!nodes.isEmpty()) {
            results.note(
                    "name",
                    "nodes with -name and a host without a dot cannot connect to each other: "
                            + String.join(", ", nodes),
                    ADVICE);
        }
    }

    /// It is a mistake unless another node of this host can connect to the target.
    void checkCallers(FullName target, List<NodeEntry> localNodes) {
        if (!lacksDot(target.toString())) {
            return;
        }
        List<String> callers =
                localNodes.stream()
                        .filter(it -> it.peer().isPresent() && !it.node().equals(target))
                        .map(it -> it.node().toString())
                        .filter(DotlessHosts::lacksDot)
                        .toList();
        List<String> unable = inspector.longNames().stream().filter(callers::contains).toList();
        if (unable.isEmpty()) {
            return;
        }
        String text =
                "%s runs with -name, so it cannot connect to %s: the host '%s' has no dot"
                        .formatted(unable.getFirst(), target, target.host());
        if (unable.containsAll(callers)) {
            results.wrong("name", text, ADVICE);
        } else {
            results.note("name", text, ADVICE);
        }
    }

    /// An IPv6 address needs no dot, and Erlang completes a name without a host itself.
    private static boolean lacksDot(String name) {
        return name.matches("[^@]+@[^.:]+");
    }
}
