package io.epmesh.epmd.nodes;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import io.epmesh.epmd.protocol.FreedName;
import io.epmesh.epmd.protocol.NodeName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Names that are no longer registered, for DUMP and for their creations. Owned by the event loop.
///
/// Their number is bounded, so names are forgotten. Only the highest counter of all forgotten names
/// is kept forever: a forgotten name that returns starts above it, so its creation never repeats.
final class FreedNames {
    /// The C program remembers 1,001.
    private static final int CAPACITY = 4096;

    /// @param order rises with each name that is freed
    private record Remembered(FreedName freed, long order) {}

    private final Cache<NodeName, Remembered> names;
    private long lastOrder;

    /// Invariant: at least the counter of every evicted name.
    private long highestForgotten;

    FreedNames() {
        names =
                Caffeine.newBuilder()
                        .maximumSize(CAPACITY)
                        .executor(Runnable::run)
                        .evictionListener(this::evicted)
                        .build();
    }

    private void evicted(@Nullable NodeName name, @Nullable Remembered old, RemovalCause cause) {
        if (old != null) {
            highestForgotten = Math.max(highestForgotten, old.freed().counter());
        }
    }

    void remember(FreedName freed) {
        names.put(freed.name(), new Remembered(freed, ++lastOrder));
    }

    /// Removes a name, since it is registered again.
    Optional<FreedName> recall(NodeName name) {
        return Optional.ofNullable(names.asMap().remove(name)).map(Remembered::freed);
    }

    boolean remembers(NodeName name) {
        return names.asMap().containsKey(name);
    }

    /// At least the counter of every forgotten name, 32 bits.
    long highestForgotten() {
        return highestForgotten;
    }

    /// The remembered names, in the order they were freed, like the C program's list.
    List<FreedName> list() {
        return names.asMap().values().stream()
                .sorted(Comparator.comparingLong(Remembered::order))
                .map(Remembered::freed)
                .toList();
    }
}
