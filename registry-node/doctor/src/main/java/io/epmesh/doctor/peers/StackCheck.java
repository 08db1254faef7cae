package io.epmesh.doctor.peers;

import io.epmesh.api.config.Configuration;
import io.epmesh.base.system.ShellLine;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.gossip.discovery.NetworkReport;
import io.epmesh.names.PeerEntry;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Shows the JGroups stack of `gossip-stack` and its view. Where `doctor` cannot dial other peers
/// itself, it goes by what the peer reports. Not thread-safe.
record StackCheck(Configuration.Gossip gossip, PortOccupant.Peer peer, CheckResults results) {
    private static final String STEP = "gossip-stack";

    void run() {
        if (gossip.stack().isEmpty()) {
            return;
        }
        String name = gossip.stack().get().name();
        NetworkReport network = peer.status().network();
        if (network.stack().isPresent()) {
            NetworkReport.Stack stack = network.stack().get();
            results.ok(STEP, "%s runs %s".formatted(name, String.join(", ", stack.protocols())));
            stack.ignored().forEach(it -> results.note(STEP, it.text(), it.advice()));
            view(stack.view());
        } else if (network.problems().isEmpty()) {
            results.wrong(
                    STEP,
                    name + " has not started",
                    "try again; if this stays, a protocol waits for its server");
        }
    }

    private void view(List<String> view) {
        String step = "JGroups' view";
        if (view.isEmpty()) {
            results.wrong(
                    step,
                    "the peer is not in a group yet",
                    "try again; if this stays, the stack's discovery waits for its server");
            return;
        }
        Map<String, String> hosts =
                peer.peers().stream().collect(Collectors.toMap(PeerEntry::id, PeerEntry::name));
        String members =
                view.stream()
                        .map(it -> hosts.getOrDefault(it, it))
                        .collect(Collectors.joining(", "));
        List<String> missing =
                peer.peers().stream()
                        .filter(it -> it.state() == PeerEntry.State.UP && !view.contains(it.id()))
                        .map(PeerEntry::name)
                        .toList();
        if (missing.isEmpty()) {
            results.ok(step, members);
        } else {
            results.note(
                    step,
                    "%s, but not %s".formatted(members, String.join(", ", missing)),
                    "gossip works without it; if this stays, let all peers reach each other");
        }
    }

    void member(PeerEntry other) {
        String step = "peer " + other.name();
        if (other.state() == PeerEntry.State.QUARANTINED) {
            quarantined(step, results);
        } else if (OtherKeys.has(other, peer.status())) {
            results.wrong(step, "has a different key", OtherKeys.ADVICE);
        } else if (other.state() == PeerEntry.State.UP
                && peer.status().silent().stream().noneMatch(it -> it.id().equals(other.id()))) {
            results.ok(step, "is up");
        } else {
            results.silent(
                    other,
                    step,
                    "does not answer",
                    "run 'epmesh doctor' there; if it is gone for good: "
                            + ShellLine.advice("epmesh forget", other.id().substring(0, 8)));
        }
    }

    static void quarantined(String step, CheckResults results) {
        results.wrong(
                step,
                "exceeds the limits for one peer",
                "on that host, stop the program that registers names in a loop; 'epmd -names' lists them");
    }

    void alone() {
        if (!peer.status().joinProblems().isEmpty()) {
            return; // the join problems already explain why the peer is alone
        }
        results.wrong(
                "peers",
                "the stack has found no other peer",
                "start a second one, with the same gossip-stack, mesh-name and key-file. If one runs, discovery does not reach it, as with multicast across networks: set gossip-stack = tcp and name it in join");
    }
}
