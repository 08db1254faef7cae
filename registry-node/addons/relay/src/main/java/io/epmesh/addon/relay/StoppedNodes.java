package io.epmesh.addon.relay;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.table.NameTable;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/// The nodes that have left the name table recently. A rule may name them, so that a test can stop
/// a node, cut it off and start it again. The gossip thread writes; any thread may read.
final class StoppedNodes {
    private static final Duration KEPT = Duration.ofHours(1);
    private static final int MAX_NODES = 10_000;

    private final Cache<FullName, NodeEntry.HostIs> stopped;
    private Optional<NameTable> previous = Optional.empty();

    StoppedNodes(LongSupplier nanoTime) {
        stopped =
                Caffeine.newBuilder()
                        .maximumSize(MAX_NODES)
                        .expireAfterWrite(KEPT)
                        .ticker(nanoTime::getAsLong)
                        .executor(Runnable::run)
                        .build();
    }

    /// Records the nodes that have disappeared since the previous call.
    ///
    /// @param now the next name table; callers must not skip any
    void published(NameTable now) {
        previous.ifPresent(before -> {
            for (FullName name : now.removed()) {
                before.entries(name).stream()
                        .filter(it -> !isRenamed(it, now))
                        .forEach(it -> stopped.put(name, it.hostIs()));
            }
        });
        previous = Optional.of(now);
    }

    private static boolean isRenamed(NodeEntry entry, NameTable now) {
        return entry.hostIs() == NodeEntry.HostIs.ASSUMED
                && now.registration(entry)
                        .filter(it -> !it.host().equals(entry.node().host()))
                        .isPresent();
    }

    Set<FullName> names() {
        return Collections.unmodifiableSet(stopped.asMap().keySet());
    }

    /// Whether a node stopped before its peer had learned its true host part.
    boolean wasAssumed(FullName node) {
        return stopped.getIfPresent(node) == NodeEntry.HostIs.ASSUMED;
    }
}
