package io.epmesh.cli.terminal;

import static io.epmesh.base.Waits.HANG;

import java.util.concurrent.atomic.AtomicLong;

/// The time of commands in tests. No answer is ever too late for them.
public final class Timings {
    public static final Timing PATIENT =
            new Timing(_ -> HANG, Timing.REAL.nanoTime(), Timing.REAL.sleep());

    private Timings() {}

    /// With a clock that moves only while the command sleeps, and so takes no real time.
    public static Timing virtual(AtomicLong nanos) {
        return new Timing(_ -> HANG, nanos::get, nanos::addAndGet);
    }
}
