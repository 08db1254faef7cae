package io.epmesh.chaos.check;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/// A collection of durations in microseconds.
public final class Times {
    /// With fewer samples, the 99th percentile is little more than the maximum.
    public static final int MIN_SAMPLES_FOR_P99 = 200;

    private final List<Long> micros = new ArrayList<>();

    void add(long length) {
        micros.add(length);
    }

    int count() {
        return micros.size();
    }

    /// As `median 1.2 ms, p99 3.4 ms, max 5.6 s (n = 1000)`.
    @Override
    public String toString() {
        if (micros.isEmpty()) {
            return "none";
        }
        List<Long> sorted = new ArrayList<>(micros);
        Collections.sort(sorted);
        String p99 =
                sorted.size() < MIN_SAMPLES_FOR_P99
                        ? ""
                        : ", p99 " + format(quantile(sorted, 0.99));
        return "median %s%s, max %s (n = %d)"
                .formatted(
                        format(quantile(sorted, 0.5)),
                        p99,
                        format(sorted.getLast()),
                        sorted.size());
    }

    /// Formats a duration in milliseconds, or in seconds if it is at least one second.
    static String format(long micros) {
        return micros < 1_000_000
                ? millis(micros)
                : String.format(Locale.ROOT, "%.1f s", micros / 1e6);
    }

    static String millis(long micros) {
        return String.format(Locale.ROOT, "%.1f ms", micros / 1_000.0);
    }

    /// The quantile for a fraction in 0..1. Requires at least one sample.
    long quantile(double part) {
        List<Long> sorted = new ArrayList<>(micros);
        Collections.sort(sorted);
        return quantile(sorted, part);
    }

    private static long quantile(List<Long> sorted, double part) {
        return sorted.get(Math.min(sorted.size() - 1, (int) (part * sorted.size())));
    }
}
