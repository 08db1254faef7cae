package io.epmesh.cli;

import static io.epmesh.base.Waits.HANG;

import java.util.concurrent.atomic.AtomicLong;

/// The time of commands in tests. No answer is ever too late for them.
final class Timings {
    static final Timing PATIENT =
            new Timing(_ -> HANG, Timing.REAL.nanoTime(), Timing.REAL.sleep());

    private Timings() {}

    /// With a clock that moves only while the command sleeps, and so takes no real time.
    static Timing virtual(AtomicLong nanos) {
        return new Timing(_ -> HANG, nanos::get, nanos::addAndGet);
    }
}
