package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.api.CableView;
import io.epmesh.addon.relay.rules.Links;
import io.epmesh.addon.relay.rules.NodeMatcher;
import io.epmesh.addon.relay.rules.NodePair;
import io.epmesh.addon.relay.rules.RuleRequest;
import io.epmesh.addon.relay.rules.RuleResult.RuleWarning;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodePattern;
import io.epmesh.names.table.NameTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Computes the warnings for a new rule: where it may have no effect, for example because no cable
/// matches or a relay does not answer.
record RuleWarnings(RuleRequest request, NameTable names, MeshCables cables) {
    /// Returns the warnings, without duplicates.
    List<RuleWarning> warnings() {
        List<RuleWarning> warnings = new ArrayList<>();
        List<NodePattern> patterns = request.links().patterns();
        Set<NodePair> pairs = Set.copyOf(request.links().pairs());
        Set<NodePair> joined = new HashSet<>();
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
        cables.silent()
                .forEach(peer -> warnings.add(new RuleWarning(RuleWarning.Kind.SILENT, peer, "")));
        orphanedRelays(patterns).forEach(it -> warnings.add(silent(names, it)));
        return warnings.stream().distinct().toList();
    }

    /// The unreachable peers that have a relay and own a matching node. They may still carry
    /// cables, but do not receive the rule.
    private Stream<PeerId> orphanedRelays(List<NodePattern> patterns) {
        return names.registrations()
                .filter(it -> it.state() == NodeEntry.State.ORPHANED)
                .filter(it -> !matching(patterns, it.node().toString()).isEmpty())
                .flatMap(it -> it.peer().stream())
                .distinct()
                .map(PeerId::parse)
                .filter(peer ->
                        names.description(peer).filter(it -> it.relayPort() > 0).isPresent());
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
