package io.epmesh.addon.relay.rules;

import io.epmesh.names.NodePattern;
import java.util.List;

/// The node-to-node links that a fault rule cuts or slows.
public sealed interface Links permits Sides, Partition {
    /// The maximum number of pattern pairs in one command.
    int LIMIT = 1_000;

    /// How the command specified the links. A new rule replaces only rules of the same form.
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
