package io.epmesh.cli.doctor;

import io.epmesh.base.network.Effect;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.rules.NodePair;
import io.epmesh.names.rules.RuleEntry;
import io.epmesh.names.rules.SortedRules;
import io.epmesh.node.mesh.Readiness;
import java.util.List;
import java.util.Optional;

/// Reports a node's entry in the mesh, its conflicts and its cuts.
record MeshLookup(FullName node, int epmdPort, Inspector inspector, CheckResults results) {
    /// OTP 25 and newer require this version.
    private static final int MIN_DISTRIBUTION_VERSION = 6;

    /// @param answers whether the node has given its name where its host's epmd leads
    void report(MeshKnowledge known, boolean answers) {
        if (known.peer().isEmpty()) {
            results.wrong(
                    "mesh",
                    "no peer answers on port %d of this host".formatted(epmdPort),
                    "'epmesh doctor' says why");
            return;
        }
        Optional<NodeEntry> found = known.entry();
        Optional<Readiness> notJoined = inspector.readiness(epmdPort).filter(it -> !it.joined());
        if (found.isEmpty() && notJoined.isPresent()) {
            results.wrong(
                    "mesh",
                    "this peer has not joined its mesh, and does not know %s".formatted(node),
                    notJoined.get().reason());
        } else if (found.isEmpty()) {
            reportUnlisted(answers);
        } else {
            reportEntry(found.get());
        }
        found.filter(NodeEntry::conflicting).ifPresent(_ -> conflict());
        found.filter(it -> it.source() == NodeEntry.Source.MAPPING)
                .ifPresent(
                        it -> new MappingConflicts(epmdPort, inspector, results).ofNode(it.node()));
        cables(hostNames(known.peer().get(), found));
    }

    private void reportUnlisted(boolean answers) {
        String advice =
                answers
                        ? "it is reached through its host's epmd, but 'epmesh names' and names in"
                                + " DNS lack it until a peer there joins"
                        : "if it is running: this peer has not met the one on its host ('epmesh"
                                + " doctor' there), or its name is different ('epmesh names');"
                                + " otherwise start it, or add it: 'epmesh add-node %s HOST:PORT'"
                                        .formatted(node);
        results.add(new CheckResult("mesh", answers, "no peer knows " + node, advice));
    }

    private void reportEntry(NodeEntry entry) {
        if (entry.state() == NodeEntry.State.ORPHANED) {
            results.wrong(
                    "mesh",
                    "%s is known, but the peer of its host is silent".formatted(node),
                    "check that host; the name is withdrawn when the node no longer answers");
        } else if (node.hasLoopbackHost()) {
            results.note(
                    "mesh",
                    "%s is at %s".formatted(node, text(entry)),
                    "other hosts do not see it, because '%s' means loopback; if they should, use"
                                    .formatted(node.host())
                            + " this host's name or address after the @");
        } else {
            results.ok("mesh", "%s is at %s".formatted(node, text(entry)));
        }
    }

    private List<String> hostNames(PortOccupant.Peer peer, Optional<NodeEntry> entry) {
        Optional<String> owner = entry.flatMap(NodeEntry::peer);
        return peer.peers().stream()
                .filter(it -> owner.map(it.id()::equals).orElse(it.hosts().contains(node.host())))
                .flatMap(it -> it.hosts().stream())
                .toList();
    }

    private void cables(List<String> hostNames) {
        new Restarts(inspector.cables(epmdPort), results).ofNode(node.toString());
        for (RuleEntry cut : inspector.rules(epmdPort)) {
            NodePair pair = cut.pair();
            if (pair.low().matches(node, hostNames) || pair.high().matches(node, hostNames)) {
                Effect effect = cut.lowToHigh().or(cut.highToLow());
                String sides = String.join(" and ", SortedRules.sides(cut));
                String text =
                        "a rule made on %s applies between %s: %s"
                                .formatted(cut.writer(), sides, effect);
                String advice = "'epmesh cables' shows when it ends, and 'epmesh fix' ends it now";
                switch (effect) {
                    case Effect.Open _ -> {}
                    case Effect.Slow _ -> results.note("cut", text, advice);
                    case Effect.Stall _, Effect.Reset _ -> results.wrong("cut", text, advice);
                }
            }
        }
    }

    private void conflict() {
        results.wrong(
                "conflict",
                "several entries have that name; lookups return this one",
                "'epmesh names --match %s' shows them: stop the wrong nodes, or remove a mapping"
                                .formatted(node)
                        + " with 'epmesh remove-node %s'".formatted(node)
                        + "; a mapping that should win needs 'add-node --override'");
    }

    private static String text(NodeEntry entry) {
        return entry.address()
                + " port "
                + entry.port()
                + (entry.type() == NodeEntry.Type.HIDDEN ? ", hidden from nodes()" : "")
                + (entry.protocol().highestVersion() < MIN_DISTRIBUTION_VERSION
                        ? "; it runs OTP 22 or older, and OTP 25 and newer cannot connect to it"
                        : "");
    }
}
