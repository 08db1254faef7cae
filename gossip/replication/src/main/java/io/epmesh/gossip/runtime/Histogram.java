package io.epmesh.gossip.runtime;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/// A histogram of durations. Thread-safe.
final class Histogram {
    private static final long[] BOUNDS_MILLIS = {1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 5_000};

    private final LongAdder nanos = new LongAdder();
    private final LongAdder[] counts = new LongAdder[BOUNDS_MILLIS.length + 1];

    Histogram() {
        Arrays.setAll(counts, _ -> new LongAdder());
    }

    void record(long duration) {
        int bucket = 0;
        while (bucket < BOUNDS_MILLIS.length && duration > BOUNDS_MILLIS[bucket] * 1_000_000) {
            bucket++;
        }
        counts[bucket].increment();
        nanos.add(duration);
    }

    GossipStatistics.Timings timings() {
        List<GossipStatistics.Timings.Bucket> buckets = new ArrayList<>();
        for (int i = 0; i < counts.length; i++) {
            buckets.add(
                    new GossipStatistics.Timings.Bucket(
                            i < BOUNDS_MILLIS.length
                                    ? Optional.of(Duration.ofMillis(BOUNDS_MILLIS[i]))
                                    : Optional.empty(),
                            counts[i].sum()));
        }
        return new GossipStatistics.Timings(Duration.ofNanos(nanos.sum()), buckets);
    }
}
