package io.epmesh.bench;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.List;

/// Processor time of other processes: user and system time of all threads, including ended ones. It
/// is exact, while `/proc` counts in steps of 10 ms.
final class ProcessorTime {
    private static final int RUSAGE_CHILDREN = -1;
    private static final long RUSAGE_BYTES = 144;

    /// Linux's number for the clock of a process's scheduled time.
    private static final int CPUCLOCK_SCHED = 2;

    private final MethodHandle clockGettime =
            Namespace.function("clock_gettime", JAVA_INT, ADDRESS);
    private final MethodHandle getrusage = Namespace.function("getrusage", JAVA_INT, ADDRESS);
    private final MemorySegment result = Arena.global().allocate(RUSAGE_BYTES, Long.BYTES);

    /// Time of a running process, in ns.
    long of(long pid) throws IOException {
        call(clockGettime, (~(int) pid << 3) | CPUCLOCK_SCHED);
        return result.getAtIndex(JAVA_LONG, 0) * 1_000_000_000L + result.getAtIndex(JAVA_LONG, 1);
    }

    /// Time of several running processes, in ms.
    double millisOf(List<Process> processes) throws IOException {
        long nanos = 0;
        for (Process each : processes) {
            nanos += of(each.pid());
        }
        return nanos / 1e6;
    }

    /// Time of all children that have ended and were waited for, with their own children, in ns.
    long ofEnded() throws IOException {
        call(getrusage, RUSAGE_CHILDREN);
        long seconds = result.getAtIndex(JAVA_LONG, 0) + result.getAtIndex(JAVA_LONG, 2);
        long micros = result.getAtIndex(JAVA_LONG, 1) + result.getAtIndex(JAVA_LONG, 3);
        return seconds * 1_000_000_000L + micros * 1_000L;
    }

    private void call(MethodHandle function, int which) throws IOException {
        int answer;
        try {
            answer = (int) function.invokeExact(which, result);
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
        if (answer != 0) {
            throw new IOException("no processor time of " + which);
        }
    }
}
