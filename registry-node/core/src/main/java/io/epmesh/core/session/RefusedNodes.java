package io.epmesh.core.session;

import io.epmesh.api.report.RefusedNode;
import io.epmesh.api.session.ErrorCode;
import io.epmesh.api.session.Failure;
import io.epmesh.core.mesh.Mesh;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/// The nodes that were refused lately, for `doctor`. Owned by the sessions' event loop.
final class RefusedNodes {
    /// How long a refusal is listed. A refused client retries every few seconds, so one that is
    /// silent for this long has stopped.
    static final Duration KEPT = Duration.ofSeconds(10);

    /// The most refusals kept; beyond this, the oldest is dropped.
    static final int MAX = 16;

    private final SequencedMap<RefusedNode, Long> refusedAt = new LinkedHashMap<>();
    private final LongSupplier nanoTime;

    RefusedNodes(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    void refused(String node, InetAddress source, ErrorCode why) {
        refusedAt.putLast(
                new RefusedNode(node, source.getHostAddress(), why == ErrorCode.TAKEN),
                nanoTime.getAsLong());
        if (refusedAt.size() > MAX) {
            refusedAt.pollFirstEntry();
        }
    }

    /// Takes note of the answer to a request to register.
    void answered(String node, InetAddress source, Optional<Failure> failure) {
        refusedAt
                .keySet()
                .removeIf(it ->
                        it.node().equals(node) && it.address().equals(source.getHostAddress()));
        for (ErrorCode why : List.of(ErrorCode.TAKEN, ErrorCode.NOT_ALLOWED)) {
            if (failure.filter(it -> it.code() == why.number()).isPresent()) {
                refused(node, source, why);
            }
        }
    }

    /// Drops a `NOT_ALLOWED` refusal if the node has a mapping, because other nodes can then find
    /// it without a registration. Call this only for nodes with a session: a node that may not read
    /// the mesh is isolated even with a mapping.
    void dropMapped(String node, InetAddress source, Mesh mesh) {
        RefusedNode refused = new RefusedNode(node, source.getHostAddress(), false);
        if (refusedAt.containsKey(refused)) {
            FullName.read(node)
                    .flatMap(it -> mesh.lookup(it.toString()))
                    .filter(it -> it.source() == NodeEntry.Source.MAPPING)
                    .ifPresent(_ -> refusedAt.remove(refused));
        }
    }

    List<RefusedNode> list() {
        long now = nanoTime.getAsLong();
        refusedAt.values().removeIf(at -> now - at > KEPT.toNanos());
        return List.copyOf(refusedAt.keySet());
    }
}
