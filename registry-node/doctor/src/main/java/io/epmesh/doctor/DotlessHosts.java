package io.epmesh.doctor;

import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import java.util.List;

/// Finds this host's nodes that run with `-name` and a host without a dot. Erlang starts such
/// nodes, but they cannot connect to any host without a dot. Their names look like `-sname` names,
/// so only their command lines reveal the problem.
record DotlessHosts(Inspector inspector, CheckResults results) {
    private static final String ADVICE =
            "start the nodes with -sname, or with -name and a host that has a dot,"
                    + " such as an IP address";

    /// Reports the affected nodes. This is a note, not a failure, because a standalone node still
    /// works.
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

    /// Reports local nodes whose `-name` prevents them from connecting to `target`. This is a
    /// failure unless another local node can connect to it.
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
        results.add(new CheckResult("name", !unable.containsAll(callers), text, ADVICE));
    }

    /// Whether the name has a host part that needs a dot and has none. An IPv6 address needs no
    /// dot, and Erlang completes a name without a host itself.
    private static boolean lacksDot(String name) {
        return name.matches("[^@]+@[^.:]+");
    }
}
