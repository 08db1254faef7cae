package io.epmesh.node.cables;

import io.epmesh.names.FullName;
import io.epmesh.names.NameTable;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.NodePattern;
import io.epmesh.names.cuts.CutResult.Remark;
import io.epmesh.names.cuts.CutSides;
import io.epmesh.names.cuts.EffectiveCuts;
import io.epmesh.names.cuts.NodePair;
import io.epmesh.relay.CableView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Finds what is wrong with an order, or what it does not do yet, from the names and cables of the
/// mesh.
///
/// @param sides of the order
/// @param silent peers that did not report their cables
record CutRemarks(CutSides sides, NameTable names, List<CableEntry> cables, List<String> silent) {
    /// The reason to refuse the order: a name that is neither in the mesh nor in an earlier order.
    Optional<String> unknown(EffectiveCuts table) {
        Set<NodePattern> ordered = new HashSet<>();
        table.entries()
                .forEach(cut -> {
                    ordered.add(cut.pair().low());
                    ordered.add(cut.pair().high());
                });
        Set<FullName> nodes = nodes();
        Set<String> hosts = hosts(nodes);
        return sides.patterns().stream()
                .filter(NodePattern::hasLiteralHost) // others may match future nodes
                .filter(pattern -> !ordered.contains(pattern))
                .filter(pattern ->
                        pattern.isName()
                                ? !nodes.contains(FullName.parse(pattern.toString()))
                                : !hosts.contains(pattern.host()))
                .findFirst()
                .map(pattern ->
                        pattern.isName()
                                ? "node %s is not known (expected: a node in the mesh, or"
                                                .formatted(pattern)
                                        + " a pattern)"
                                : "host %s is not known (expected: a host in the mesh, a full name"
                                                .formatted(pattern.host())
                                        + " or a pattern)");
    }

    /// What the order does not do yet. Since no node is on both sides, a cable connects the sides
    /// if each side matches one of its ends.
    List<Remark> remarks() {
        List<Remark> remarks = new ArrayList<>();
        Set<NodePair> joined = new HashSet<>();
        for (CableEntry entry : cables) {
            CableView cable = entry.cable();
            List<NodePattern> lefts = ends(sides.left(), cable);
            List<NodePattern> rights = ends(sides.right(), cable);
            lefts.forEach(left -> rights.forEach(right -> joined.add(NodePair.of(left, right))));
            boolean isJoined = !lefts.isEmpty() && !rights.isEmpty();
            if (isUnattributed(cable) && !isJoined && isOnEitherSide(cable.target())) {
                remarks.add(new Remark(Remark.Kind.UNATTRIBUTED, cable.source(), cable.target()));
            }
        }
        sides.left()
                .forEach(left ->
                        sides.right().stream()
                                .filter(right -> !joined.contains(NodePair.of(left, right)))
                                .map(right ->
                                        new Remark(
                                                Remark.Kind.NO_CABLE,
                                                left.toString(),
                                                right.toString()))
                                .forEach(remarks::add));
        silent.forEach(peer -> remarks.add(new Remark(Remark.Kind.SILENT, peer, "")));
        return remarks.stream().distinct().toList();
    }

    private static boolean isUnattributed(CableView cable) {
        return cable.source().startsWith("unknown@") || cable.source().startsWith("?@");
    }

    private boolean isOnEitherSide(String target) {
        return FullName.read(target)
                .filter(node ->
                        sides.patterns().stream()
                                .anyMatch(
                                        pattern -> pattern.matches(node, names.hostNamesOf(node))))
                .isPresent();
    }

    private Set<FullName> nodes() {
        return Stream.concat(
                        names.entries().stream().map(NodeEntry::node),
                        cables.stream().flatMap(it -> nodes(it.cable())))
                .collect(Collectors.toSet());
    }

    private Set<String> hosts(Set<FullName> nodes) {
        return Stream.concat(
                        nodes.stream().map(FullName::host),
                        names.descriptions().values().stream().flatMap(it -> it.hosts().stream()))
                .collect(Collectors.toSet());
    }

    private List<NodePattern> ends(List<NodePattern> side, CableView cable) {
        return nodes(cable)
                .flatMap(node -> {
                    List<String> hostNames = names.hostNamesOf(node);
                    boolean isNamed =
                            sides.patterns().stream()
                                    .anyMatch(it -> !it.isAny() && it.matches(node, hostNames));
                    return side.stream()
                            .filter(it -> it.isAny() ? !isNamed : it.matches(node, hostNames));
                })
                .toList();
    }

    private static Stream<FullName> nodes(CableView cable) {
        return Stream.of(cable.source(), cable.target())
                .flatMap(end -> FullName.read(end).stream());
    }
}
