package io.epmesh.gossip;

import java.util.Map;

/// The writes that a peer knew when its key was last replaced. They may come from another mesh, so
/// they lose every conflict with the writes of the new key's mesh.
///
/// @param sinceMillis when the key was replaced, in ms since 1970; 0 if there are no such writes
/// @param counters the number of each writer's writes
public record BroughtWrites(long sinceMillis, Map<WriterId, Long> counters) {
    public static final BroughtWrites NONE = new BroughtWrites(0, Map.of());

    public BroughtWrites {
        counters = Map.copyOf(counters);
    }

    public boolean contains(Dot dot) {
        return dot.counter() <= counters.getOrDefault(dot.writer(), 0L);
    }
}
