package io.epmesh.chaos.scenes;

import java.util.List;

/// The nodes of a [NameScene] that have one full name. Each is a copy of the others.
///
/// @param hostPart the name after the `@`, unique in its scene
/// @param hosts the numbers of the hosts that run such a node, in the order in which they start it
record Service(String hostPart, List<Integer> hosts) {
    /// The part before the `@` is unique too, because an epmd knows only that part.
    String name() {
        return "on_%s@%s".formatted(hostPart, hostPart);
    }

    @Override
    public String toString() {
        return "%s runs on %s".formatted(name(), hosts.stream().map(it -> "h" + it).toList());
    }
}
