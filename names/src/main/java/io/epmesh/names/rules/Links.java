package io.epmesh.names.rules;

import io.epmesh.names.NodePattern;
import java.util.List;

/// The links that a rule applies to.
public sealed interface Links permits Sides, Partition {
    /// The most pairs in one command.
    int LIMIT = 1_000;

    /// How the links were named. A rule replaces only rules of its own form.
    enum Form {
        /// All links between two sides.
        SIDES,
        /// All links within one group.
        GROUP,
        /// The links between nodes that share no group.
        PARTITION
    }

    /// A pair with a direction. A one-way rule applies to what `from` sends.
    record Link(NodePattern from, NodePattern to) {
        public NodePair pair() {
            return NodePair.of(from, to);
        }
    }

    Form form();

    /// {@return one link for each pair}
    List<Link> all();

    /// {@return all patterns that were named, each once}
    List<NodePattern> patterns();

    default List<NodePair> pairs() {
        return all().stream().map(Link::pair).toList();
    }
}
