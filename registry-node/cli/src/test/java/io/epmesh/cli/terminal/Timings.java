package io.epmesh.cli.terminal;

import static io.epmesh.base.Waits.HANG;

import java.util.concurrent.atomic.AtomicLong;

/// Timings for commands in tests, with timeouts that only a hung test reaches.
public final class Timings {
    public static final Timing LONG_TIMEOUTS =
            new Timing(_ -> HANG, Timing.REAL.nanoTime(), Timing.REAL.sleep());

    private Timings() {}

    /// A timing with a virtual clock. Sleeping advances that clock, and takes no real time.
    public static Timing virtual(AtomicLong nanos) {
        return new Timing(_ -> HANG, nanos::get, nanos::addAndGet);
    }
}
