package io.epmesh.epmd.nodes;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;

/// A clock that a test advances, read by any thread as an instant or in nanoseconds.
public final class ManualClock implements InstantSource, LongSupplier {
    private volatile Instant now;

    public ManualClock(long epochSecond) {
        now = Instant.ofEpochSecond(epochSecond);
    }

    public void advance(Duration duration) {
        Instant later = now.plus(duration);
        now = later;
    }

    @Override
    public Instant instant() {
        return now;
    }

    @Override
    public long getAsLong() {
        return Duration.between(Instant.EPOCH, now).toNanos();
    }
}
