package io.epmesh.addon.relay.rules;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Key;
import io.epmesh.names.NodePattern;
import java.util.Optional;

/// An unordered pair of node patterns. It selects the cables (relayed connections) between matching
/// nodes, whichever side opened them. The fault rules for a pair are replicated under one key of
/// kind [#KIND], whose name is both patterns, separated by a space.
///
/// Invariant: the text of `low` does not sort after the text of `high`.
public record NodePair(NodePattern low, NodePattern high) implements Comparable<NodePair> {
    /// The type tag of the replicated keys that hold the rules for a pair.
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
            return Optional.empty(); // the key is still replicated, for peers that can parse it
        }
    }

    /// {@return the key of the rules for this pair}
    public Key key() {
        return key(low, high);
    }

    /// If exactly one side is `*`, returns the other side, which the pair isolates from all other
    /// nodes.
    Optional<NodePattern> isolated() {
        if (low.isAny()) {
            return high.isAny() ? Optional.empty() : Optional.of(high);
        }
        return high.isAny() ? Optional.of(low) : Optional.empty();
    }

    /// Whether a cable may belong to both pairs. Two pairs that isolate disjoint groups from `*` do
    /// not count as overlapping, so that each isolation can be removed separately.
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

    /// {@return both patterns, for display}
    @Override
    public String toString() {
        return low + " " + high;
    }

    private static Key key(NodePattern low, NodePattern high) {
        return new Key(KIND, Bytes.utf8(low + " " + high));
    }
}
