package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.rules.Links;
import io.epmesh.addon.relay.rules.NodeMatcher;
import io.epmesh.addon.relay.rules.NodePair;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.ClusterState;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodePattern;
import io.epmesh.names.ToolNames;
import io.epmesh.names.table.NameTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Computes the warnings for a new rule: where it may have no effect, for example because no cable
/// matches or a relay does not answer.
record RuleWarnings(RuleRequest request, NameTable names, MeshCables cables) {
    private static final int MAX_BYPASSING = 20;

    /// Returns the warnings, without duplicates.
    List<RuleWarning> warnings() {
        List<RuleWarning> warnings = new ArrayList<>();
        List<NodePattern> patterns = request.links().patterns();
        Set<NodePair> pairs = Set.copyOf(request.links().pairs());
        Set<NodePair> joined = new HashSet<>();
        Set<List<String>> connected = new HashSet<>();
        Map<String, List<NodePattern>> byEnd = new HashMap<>();
        for (CableEntry entry : cables.cables()) {
            CableView cable = entry.cable();
            List<NodePattern> sources =
                    byEnd.computeIfAbsent(cable.source(), it -> matching(patterns, it));
            List<NodePattern> targets =
                    byEnd.computeIfAbsent(cable.target(), it -> matching(patterns, it));
            List<NodePair> affected =
                    sources.stream()
                            .flatMap(source -> targets.stream().map(it -> NodePair.of(source, it)))
                            .filter(pairs::contains)
                            .toList();
            joined.addAll(affected);
            if (!affected.isEmpty()) {
                connected.add(unordered(listed(cable.source()), listed(cable.target())));
            }
            boolean isInDoubt = (affected.isEmpty() && isUnattributed(cable)) || isAmbiguous(cable);
            // Cables from a node carry its real name, but cables to it carry the listed name, whose
            // host part may be assumed. Warn if the patterns match the two names differently.
            List<NodePattern> asTarget =
                    byEnd.computeIfAbsent(listed(cable.source()), it -> matching(patterns, it));
            if ((isInDoubt && !targets.isEmpty()) || !asTarget.equals(sources)) {
                warnings.add(
                        new RuleWarning(
                                RuleWarning.Kind.UNATTRIBUTED, cable.source(), cable.target()));
            }
        }
        for (Links.Link link : request.links().all()) {
            // A link from a host to itself has no cable if the host has only one node. Do not warn
            // about that if the rule matches other cables.
            boolean isOptional = link.from().equals(link.to()) && !joined.isEmpty();
            if (!joined.contains(link.pair()) && !isOptional) {
                warnings.add(
                        new RuleWarning(
                                RuleWarning.Kind.NO_CABLE,
                                link.from().toString(),
                                link.to().toString()));
            }
        }
        Map<NodePattern, List<String>> running = new HashMap<>();
        mayBypass(patterns)
                .flatMap(it -> pairsOf(it, joined, running))
                .filter(it -> connected.add(unordered(it.one(), it.other())))
                .limit(MAX_BYPASSING)
                .forEach(warnings::add);
        cables.silent()
                .forEach(peer -> warnings.add(new RuleWarning(RuleWarning.Kind.SILENT, peer, "")));
        orphanedRelays(patterns).forEach(it -> warnings.add(silent(names, it)));
        return warnings.stream().distinct().toList();
    }

    /// The matching nodes whose connections need not pass a relay: members without a peer, nodes of
    /// a peer without a relay, and nodes that report a whole cluster but have no cable at all.
    private Stream<FullName> mayBypass(List<NodePattern> patterns) {
        Set<String> ends =
                cables.cables().stream()
                        .flatMap(it -> Stream.of(it.cable().source(), it.cable().target()))
                        .collect(Collectors.toSet());
        Stream<FullName> registered =
                running()
                        .filter(it ->
                                !TargetLocator.hasRelay(it, names)
                                        || (isWhole(it) && !ends.contains(it.node().toString())))
                        .map(NodeEntry::node);
        return Stream.concat(
                registered,
                names.members(it -> patterns.stream().anyMatch(pattern -> pattern.matches(it)))
                        .filter(it -> names.registrations(it).isEmpty()));
    }

    private static boolean isWhole(NodeEntry node) {
        return node.cluster().filter(it -> it.kind() == ClusterState.Kind.WHOLE).isPresent();
    }

    private Stream<NodeEntry> running() {
        return names.registrations()
                .filter(it -> it.state() == NodeEntry.State.UP && it.port() != 0)
                .filter(it -> !ToolNames.isTool(it.node()));
    }

    /// A warning for each running node on the other side of those links that have some cable.
    ///
    /// @param running caches the running nodes of each pattern
    private Stream<RuleWarning> pairsOf(
            FullName node, Set<NodePair> joined, Map<NodePattern, List<String>> running) {
        List<NodePattern> own = matching(request.links().patterns(), node.toString());
        return request.links().all().stream()
                .filter(link -> joined.contains(link.pair()))
                .filter(link -> own.contains(link.from()) || own.contains(link.to()))
                .map(link -> own.contains(link.from()) ? link.to() : link.from())
                .flatMap(side -> running.computeIfAbsent(side, this::runningOn).stream())
                .filter(it -> !it.equals(node.toString()))
                .map(it -> new RuleWarning(RuleWarning.Kind.NO_CABLE, node.toString(), it));
    }

    private List<String> runningOn(NodePattern side) {
        List<NodePattern> patterns = request.links().patterns();
        return running()
                .map(it -> it.node().toString())
                .filter(it -> matching(patterns, it).contains(side))
                .toList();
    }

    private static List<String> unordered(String one, String other) {
        return Stream.of(one, other).sorted().toList();
    }

    /// The unreachable peers that have a relay and own a matching node. They may still carry
    /// cables, but do not receive the rule.
    private Stream<PeerId> orphanedRelays(List<NodePattern> patterns) {
        return names.registrations()
                .filter(it -> it.state() == NodeEntry.State.ORPHANED)
                .filter(it -> !matching(patterns, it.node().toString()).isEmpty())
                .filter(it -> TargetLocator.hasRelay(it, names))
                .flatMap(it -> it.peer().stream())
                .distinct()
                .map(PeerId::parse);
    }

    static RuleWarning silent(NameTable names, PeerId peer) {
        return new RuleWarning(RuleWarning.Kind.SILENT, RelayCables.label(names, peer), "");
    }

    private static boolean isUnattributed(CableView cable) {
        return cable.source().startsWith("unknown@") || cable.source().startsWith("?@");
    }

    private String listed(String end) {
        return FullName.read(end)
                .map(it -> new NodeMatcher(names, it).listed().toString())
                .orElse(end);
    }

    private boolean isAmbiguous(CableView cable) {
        return FullName.read(cable.source())
                .filter(it -> NodeMatcher.isAmbiguous(names, it))
                .isPresent();
    }

    /// The patterns that match the node at one end of a cable. `*` is included only if no other
    /// pattern matches.
    private List<NodePattern> matching(List<NodePattern> patterns, String end) {
        List<NodePattern> all =
                FullName.read(end).stream()
                        .flatMap(
                                it -> patterns.stream().filter(new NodeMatcher(names, it)::matches))
                        .toList();
        return all.stream().filter(it -> all.size() == 1 || !it.isAny()).toList();
    }
}
