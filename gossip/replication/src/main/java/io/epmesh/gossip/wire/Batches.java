package io.epmesh.gossip.wire;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/// Groups items into as few batches of a limited size as their order allows.
final class Batches {
    private Batches() {}

    /// An item that is larger than `maxBytes` gets its own batch.
    static <T> List<List<T>> of(List<T> items, ToLongFunction<T> sizeOf, long maxBytes) {
        List<List<T>> batches = new ArrayList<>();
        long bytes = 0;
        for (T item : items) {
            long size = sizeOf.applyAsLong(item);
            if (batches.isEmpty() || bytes + size > maxBytes) {
                batches.add(new ArrayList<>());
                bytes = 0;
            }
            batches.getLast().add(item);
            bytes += size;
        }
        return batches;
    }
}
