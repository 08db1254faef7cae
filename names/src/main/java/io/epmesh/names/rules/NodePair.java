package io.epmesh.names.rules;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Key;
import io.epmesh.names.NodePattern;
import java.util.Optional;

/// The cables between the nodes of two patterns, whichever side opened them. The rules for a pair
/// are replicated under one key of kind [#KIND], whose name is both patterns, separated by a space.
///
/// Invariant: `low` does not sort after `high`, as texts.
public record NodePair(NodePattern low, NodePattern high) implements Comparable<NodePair> {
    /// Kind of the keys of pairs.
    public static final int KIND = 4;

    public NodePair {
        if (low.compareTo(high) > 0) {
            throw new IllegalArgumentException("%s behind %s".formatted(low, high));
        }
        Key _ = key(low, high);
    }

    /// {@return the pair of two patterns}
    public static NodePair of(NodePattern one, NodePattern other) {
        return one.compareTo(other) <= 0 ? new NodePair(one, other) : new NodePair(other, one);
    }

    /// {@return the pair of a key, if it is one that this version can read}
    public static Optional<NodePair> of(Key key) {
        String[] sides = key.name().toUtf8().split(" ", -1);
        if (key.kind() != KIND || sides.length != 2) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new NodePair(NodePattern.parse(sides[0]), NodePattern.parse(sides[1])));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // passed on for peers that can read it
        }
    }

    /// {@return the key of the rules for this pair}
    public Key key() {
        return key(low, high);
    }

    /// {@return the side that this pair separates from all other nodes, if it is such a pair}
    Optional<NodePattern> isolated() {
        if (low.isAny()) {
            return high.isAny() ? Optional.empty() : Optional.of(high);
        }
        return high.isAny() ? Optional.of(low) : Optional.empty();
    }

    /// Whether a cable may belong to both pairs. Two isolated groups do not count as overlapping,
    /// so that each can be fixed alone.
    public boolean overlaps(NodePair other) {
        if (isolated().isPresent() && other.isolated().isPresent()) {
            return isolated().get().overlaps(other.isolated().get());
        }
        return (low.overlaps(other.low) && high.overlaps(other.high))
                || (low.overlaps(other.high) && high.overlaps(other.low));
    }

    @Override
    public int compareTo(NodePair other) {
        int byLow = low.compareTo(other.low);
        return byLow != 0 ? byLow : high.compareTo(other.high);
    }

    /// {@return both patterns, for people}
    @Override
    public String toString() {
        return low + " " + high;
    }

    private static Key key(NodePattern low, NodePattern high) {
        return new Key(KIND, Bytes.utf8(low + " " + high));
    }
}
