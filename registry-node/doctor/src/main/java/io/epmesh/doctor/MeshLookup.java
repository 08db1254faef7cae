package io.epmesh.doctor;

import io.epmesh.addon.relay.rules.Effect;
import io.epmesh.addon.relay.rules.NodePair;
import io.epmesh.addon.relay.rules.RuleEntry;
import io.epmesh.addon.relay.rules.RuleWords;
import io.epmesh.api.config.Spelling;
import io.epmesh.api.report.Readiness;
import io.epmesh.api.report.Words;
import io.epmesh.base.system.ShellLine;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.inspection.PortOccupant;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/// Reports a node's entry in the mesh, its conflicts and its cuts.
record MeshLookup(FullName node, Inspector inspector, CheckResults results) {
    /// OTP 25 and newer require this version.
    private static final int MIN_DISTRIBUTION_VERSION = 6;

    private static final int MAX_SUGGESTIONS = 3;

    /// @param unused the entries of the name, if a caller on this host uses none of them
    /// @param byEpmd where the node listens according to its host's epmd
    /// @param answers whether the node identified itself there
    void report(
            MeshKnowledge known,
            List<NodeEntry> unused,
            Optional<InetSocketAddress> byEpmd,
            boolean answers) {
        if (known.peer().isEmpty()) {
            results.wrong(
                    "mesh",
                    "no peer answers on port %d of this host".formatted(inspector.epmdPort()),
                    "'epmesh doctor' says why");
            return;
        }
        Optional<NodeEntry> found = known.entry();
        Readiness readiness = inspector.readiness();
        if (found.isEmpty() && !readiness.joined()) {
            results.wrong(
                    "mesh",
                    "this peer has not joined its mesh, and does not know %s".formatted(node),
                    readiness.reason());
        } else if (!unused.isEmpty()) {
            results.add(elsewhere(unused.getFirst(), answers));
        } else if (found.isEmpty()) {
            results.add(
                    byEpmd.flatMap(this::underAssumedName)
                            .orElseGet(() -> unlisted(known, answers)));
        } else {
            reportEntry(found.get());
        }
        found.filter(NodeEntry::conflicting).ifPresent(_ -> conflict());
        found.filter(it -> it.source() == NodeEntry.Source.MAPPING)
                .ifPresent(it -> new MappingConflicts(inspector, results).ofNode(it.node()));
        cables(hostNames(known.peer().get(), found));
    }

    private CheckResult elsewhere(NodeEntry entry, boolean answers) {
        return new CheckResult(
                "mesh",
                answers,
                "a node called %s is at %s, but here '%s' means another host, so it gets no calls"
                        .formatted(node, text(entry), node.host()),
                "if it is a copy, stop it; if it should get them, let the name resolve to its host,"
                        + " or add the name to host-name there");
    }

    /// Finds the node under another host part, which its peer assumes because it cannot ask it.
    private Optional<CheckResult> underAssumedName(InetSocketAddress at) {
        String advice =
                "if that is this node, put '%s' first in host-name of its peer"
                        .formatted(node.host());
        return inspector.nodesNamed(node.name()).stream()
                .filter(it -> it.hostIs() == NodeEntry.HostIs.ASSUMED && it.port() == at.getPort())
                .filter(it ->
                        at.getAddress().isLoopbackAddress()
                                || it.isReachableAt(at.getAddress().getHostAddress()))
                .findFirst()
                .map(it -> "no peer knows %s, but %s has its port".formatted(node, it.node()))
                .map(text -> new CheckResult("mesh", true, text, advice));
    }

    private CheckResult unlisted(MeshKnowledge known, boolean answers) {
        return new CheckResult(
                "mesh", answers, "no peer knows " + node, unlistedAdvice(known, answers));
    }

    private String unlistedAdvice(MeshKnowledge known, boolean answers) {
        if (answers) {
            return "it is reached through its host's epmd, but 'epmesh names' and"
                    + " names in DNS lack it until a peer there joins";
        }
        if (node.hasLoopbackHost()) {
            return ("'%s' always means this host: start the node here, or, if it runs"
                            + " on another host, restart it with that host's name or address after"
                            + " the @")
                    .formatted(node.host());
        }
        List<String> similarNames =
                inspector.nodesNamed(node.name()).stream()
                        .map(it -> it.node().toString())
                        .distinct()
                        .limit(MAX_SUGGESTIONS)
                        .toList();
        String guess = Spelling.didYouMean(similarNames).map(it -> it + " Otherwise ").orElse("");
        String add = "if it runs without epmd, add it: " + Words.addNode(node);
        return guess
                + known.peerOfHost()
                        .map(it ->
                                it.state() == PeerEntry.State.UP
                                        ? "start it under this name; " + add
                                        : "check the peer on %s, which is not answering"
                                                .formatted(node.host()))
                        .orElse(
                                "%s; or let a peer on %s join this mesh"
                                        .formatted(add, node.host()));
    }

    private void reportEntry(NodeEntry entry) {
        if (entry.state() == NodeEntry.State.ORPHANED) {
            results.wrong(
                    "mesh",
                    "%s is known, but the peer of its host is not answering".formatted(node),
                    "start that peer, or run 'epmesh doctor' there");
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
        new Restarts(inspector.cables(), results).ofNode(node.toString());
        for (RuleEntry cut : inspector.rules()) {
            NodePair pair = cut.pair();
            if (pair.low().matches(node, hostNames) || pair.high().matches(node, hostNames)) {
                Effect effect = cut.lowToHigh().or(cut.highToLow());
                String text = "%s, by a rule made on %s".formatted(RuleWords.of(cut), cut.writer());
                String fix = "epmesh fix --rule " + ShellLine.quote(cut.rule());
                String advice = "end it with " + ShellLine.advice(fix);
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
                ShellLine.advice("epmesh names --match " + ShellLine.quote(node))
                        + " shows them: stop the wrong nodes, or remove a mapping with "
                        + Words.removeNode(node)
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
