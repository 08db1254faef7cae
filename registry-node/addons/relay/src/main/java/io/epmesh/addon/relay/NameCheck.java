package io.epmesh.addon.relay;

import io.epmesh.addon.relay.api.CableEntry;
import io.epmesh.addon.relay.rules.Links;
import io.epmesh.addon.relay.rules.RuleTable;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodePattern;
import io.epmesh.names.table.NameTable;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds mistyped node and host names in a cut or fix command.
///
/// @param fresh newly registered nodes whose host parts will be verified shortly. Their assumed
///   host parts are not used to accept similar names
record NameCheck(NameTable names, StoppedNodes stopped, Set<NodeEntry> fresh) {
    /// The reason to refuse a command that names a node or host unknown to the name table, the
    /// cables and the rules; empty if all names are known.
    Optional<String> unknown(Links links, List<CableEntry> cables, RuleTable table) {
        Set<NodePattern> inRules = new HashSet<>();
        table.entries().forEach(it -> inRules.addAll(List.of(it.pair().low(), it.pair().high())));
        Set<FullName> nodes = new HashSet<>(stopped.names());
        for (CableEntry entry : cables) {
            FullName.read(entry.cable().source()).ifPresent(nodes::add);
            FullName.read(entry.cable().target()).ifPresent(nodes::add);
        }
        Set<String> hosts = new HashSet<>();
        nodes.forEach(it -> hosts.add(it.host()));
        names.descriptions().values().forEach(it -> hosts.addAll(it.hosts()));
        Predicate<FullName> isNode =
                it -> nodes.contains(it) || !names.entries(it).isEmpty() || isAssumed(it);
        return links.patterns().stream()
                .filter(NodePattern::hasLiteralHost) // wildcards may match future nodes
                .filter(it -> !inRules.contains(it))
                .filter(it ->
                        it.isName()
                                ? !isNode.test(FullName.parse(it.toString()))
                                : !hosts.contains(it.host()) && !names.hasNameOn(it.host()))
                .findFirst()
                .map(NameCheck::refusal);
    }

    /// Whether the name could belong to a running or recently stopped node whose host part was
    /// never verified. Such a node matches by any name of its host, with or without a domain.
    private boolean isAssumed(FullName node) {
        return Stream.concat(
                        names.hostNamesOf(node).stream(), Stream.of(node.host().split("\\.", 2)[0]))
                .flatMap(host -> FullName.read(node.name() + "@" + host).stream())
                .anyMatch(it ->
                        stopped.wasAssumed(it)
                                || names.entries(it).stream().anyMatch(this::staysAssumed));
    }

    private boolean staysAssumed(NodeEntry entry) {
        return entry.hostIs() == NodeEntry.HostIs.ASSUMED && !fresh.contains(entry);
    }

    private static String refusal(NodePattern pattern) {
        return pattern.isName()
                ? "node %s is not known (expected: a node that 'epmesh names' lists, or a pattern)"
                        .formatted(pattern)
                : ("host %s is not known (expected: a host that 'epmesh peers'"
                                + " lists, a node as NAME@HOST, or a pattern)")
                        .formatted(pattern.host());
    }
}
