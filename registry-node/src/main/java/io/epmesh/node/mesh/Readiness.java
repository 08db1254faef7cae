package io.epmesh.node.mesh;

import io.epmesh.gossip.discovery.JoinProblem;
import java.util.List;
import java.util.stream.Collectors;

/// Whether a peer knows enough of the mesh for nodes to rely on its answers.
///
/// @param joined whether the peer holds another one's state, or has nobody to wait for
/// @param problems what keeps it from finding others
/// @param hostsPending whether the hosts file may still lack the hosts that were requested
/// @param hostsOmitted how many hosts the file has no room for
public record Readiness(
        boolean joined, List<JoinProblem> problems, boolean hostsPending, int hostsOmitted) {
    public Readiness {
        problems = List.copyOf(problems);
    }

    /// {@return why the peer has not joined, and what to do, in one line}
    public String reason() {
        return problems.isEmpty()
                ? "no other peer has answered yet"
                : problems.stream().map(JoinProblem::sentence).collect(Collectors.joining("; "));
    }
}
