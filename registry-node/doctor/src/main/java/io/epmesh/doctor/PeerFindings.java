package io.epmesh.doctor;

import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.api.report.ConfigurationProblem;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Words;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.gossip.Limits;
import io.epmesh.names.ClusterState;
import io.epmesh.names.NodeEntry;
import java.util.List;

/// Shows the problems that only the running peer knows, or that its nodes have reported to it.
final class PeerFindings {
    private PeerFindings() {}

    static void splits(List<NodeEntry> here, CheckResults results) {
        results.reportFirst(
                here.stream()
                        .filter(it -> it.cluster().filter(ClusterState::isSplit).isPresent())
                        .toList(),
                node -> {
                    ClusterState split = node.cluster().orElseThrow();
                    results.wrong(
                            "cluster",
                            "%s is not connected to %s%s"
                                    .formatted(
                                            node.node(),
                                            split.lacksText(),
                                            split.cause().isEmpty()
                                                    ? ""
                                                    : " (" + split.cause() + ")"),
                            "run 'epmesh doctor NODE' here for a node that it lacks");
                },
                "cluster",
                "split nodes",
                "'epmesh cluster' lists them");
    }

    static void report(Readiness peer, CheckResults results) {
        if (peer.hostsOmitted() > 0) {
            results.note(
                    "hosts file",
                    "is full, so nodes with 'epmesh env' may not resolve %d of the mesh's hosts"
                            .formatted(peer.hostsOmitted()),
                    "it leaves out the oldest mappings first: remove those that are not needed, or "
                            + Words.USE_CLIENT);
        }
        if (peer.writerIds() >= Limits.WRITERS / 2) {
            results.note(
                    "writers",
                    "the mesh has used %d of its %d writer ids"
                            .formatted(peer.writerIds(), Limits.WRITERS),
                    "plan to reset them, which needs all peers stopped: see 'Too many writers' in the manual's troubleshooting page");
        }
        for (String file : peer.setAside()) {
            results.note("data-dir", Words.setAside(file), Words.setAsideAdvice(file));
        }
        peer.unwritten().forEach(it -> results.wrong(it.kind(), it.text(), UnwrittenFile.ADVICE));
        for (ConfigurationProblem it : peer.configurationProblems()) {
            boolean isPermission = it.cause().equals(ConfigurationProblem.REGISTER_ALLOW);
            results.wrong(isPermission ? "register-allow" : "auto-connect", it.text(), it.advice());
        }
    }
}
