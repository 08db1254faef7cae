package io.epmesh.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// Whether this machine has processor time left.
final class SpareTime {
    private static final int SAMPLE_MILLIS = 400;
    private static final int MAX_SAMPLES = 150;

    /// The share of the processors that must be idle.
    private static final double ENOUGH = 0.3;

    /// Ticks of all processors since the start of the system.
    private record Ticks(long idle, long all) {}

    private SpareTime() {}

    /// Waits until the processors are partly idle, for a minute at most. This imitates real hosts,
    /// where a process that starts on one host does not slow down the others.
    static void await() throws IOException, InterruptedException {
        Ticks before = read();
        for (int look = 0; look < MAX_SAMPLES; look++) {
            Thread.sleep(SAMPLE_MILLIS);
            Ticks now = read();
            if (now.idle() - before.idle() >= ENOUGH * (now.all() - before.all())) {
                return;
            }
            before = now;
        }
    }

    private static Ticks read() throws IOException {
        String first = Files.readAllLines(Path.of("/proc/stat")).getFirst();
        long[] fields =
                Arrays.stream(first.split(" +", -1)).skip(1).mapToLong(Long::parseLong).toArray();
        return new Ticks(fields[3], Arrays.stream(fields).limit(8).sum());
    }
}
