package io.epmesh.addon.relay.rules;

import io.epmesh.names.NodePattern;
import io.epmesh.names.Ranges;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Two groups of nodes. They stand for all cables between a node on the left and one on the right.
/// Two equal sides stand for all cables within that group. If one side lists all of the other and
/// more, as in "a node and all nodes", it stands for only the additional ones.
///
/// @param left patterns, at least one
/// @param right patterns, at least one; no node can be on both sides, but a side that is just
///   [NodePattern#ANY] stands for all other nodes
public record Sides(List<NodePattern> left, List<NodePattern> right) implements Links {

    public Sides {
        left = left.stream().distinct().toList();
        right = right.stream().distinct().toList();
        if (left.isEmpty() || right.isEmpty()) {
            throw new IllegalArgumentException(
                    "sides: the %s has no node (expected: at least one node in each)"
                            .formatted(left.isEmpty() ? "first" : "second"));
        }
        if (isGroup(left, right)) {
            checkGroup(left);
        } else {
            left = beyond(left, right);
            right = beyond(right, left);
            checkSides(left, right);
        }
    }

    private static boolean isGroup(List<NodePattern> left, List<NodePattern> right) {
        return Set.copyOf(left).equals(Set.copyOf(right));
    }

    /// Returns `side` without `other` if it includes all of `other`, and otherwise unchanged.
    private static List<NodePattern> beyond(List<NodePattern> side, List<NodePattern> other) {
        Set<NodePattern> rest = new LinkedHashSet<>(side);
        return other.stream().allMatch(rest::remove) ? List.copyOf(rest) : side;
    }

    private static void checkGroup(List<NodePattern> group) {
        long globs = group.stream().filter(it -> !it.isName()).count();
        long pairs = group.size() * (group.size() - 1L) / 2 + globs;
        if (group.size() > 1 && group.contains(NodePattern.ANY)) {
            throw new IllegalArgumentException(
                    "group: %.200s (expected: * alone)".formatted(text(group)));
        }
        Ranges.check("pairs", pairs, 0, LIMIT);
    }

    private static void checkSides(List<NodePattern> left, List<NodePattern> right) {
        if ((long) left.size() * right.size() > LIMIT) {
            throw new IllegalArgumentException(
                    "pairs: %d × %d (expected: at most %d; a pattern can match many nodes)"
                            .formatted(left.size(), right.size(), LIMIT));
        }
        for (NodePattern one : left) {
            for (NodePattern other : right) {
                boolean isRest =
                        one.isAny() != other.isAny() && (one.isAny() ? left : right).size() == 1;
                if (!isRest && one.overlaps(other)) {
                    throw overlap(one, other);
                }
            }
        }
    }

    static IllegalArgumentException overlap(NodePattern one, NodePattern other) {
        return new IllegalArgumentException(
                "sides overlap: a node could match both %s and %s (expected: no node in both)"
                        .formatted(one, other));
    }

    /// Reads both sides.
    ///
    /// @param left texts for [NodePattern#parse]
    public static Sides parse(List<String> left, List<String> right) {
        return new Sides(
                left.stream().map(NodePattern::parse).toList(),
                right.stream().map(NodePattern::parse).toList());
    }

    @Override
    public Form form() {
        return isGroup(left, right) ? Form.GROUP : Form.SIDES;
    }

    @Override
    public List<Link> all() {
        Map<NodePair, Link> links = new LinkedHashMap<>();
        for (NodePattern from : left) {
            for (NodePattern to : right) {
                if (!from.equals(to) || !from.isName()) {
                    links.putIfAbsent(NodePair.of(from, to), new Link(from, to));
                }
            }
        }
        return List.copyOf(links.values());
    }

    @Override
    public List<NodePattern> patterns() {
        return Stream.concat(left.stream(), right.stream()).distinct().toList();
    }

    /// {@return both sides, for display}
    @Override
    public String toString() {
        return "%s | %s".formatted(text(left), text(right));
    }

    static String text(List<NodePattern> side) {
        return String.join(",", side.stream().map(NodePattern::toString).toList());
    }
}
