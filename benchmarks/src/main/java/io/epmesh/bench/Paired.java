package io.epmesh.bench;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.IntStream;

/// The statistic of every comparison: the median of the ratios within pairs of runs, and their
/// range. A machine's speed drifts, which affects both runs of a pair alike.
record Paired(double median, double min, double max) {
    /// Divides each of `ours` by the value of `theirs` at the same index.
    static Paired of(double[] ours, double[] theirs) {
        if (ours.length == 0 || ours.length != theirs.length) {
            throw new IllegalArgumentException(
                    "%d and %d runs (expected: one or more pairs)"
                            .formatted(ours.length, theirs.length));
        }
        double[] ratios =
                IntStream.range(0, ours.length)
                        .mapToDouble(i -> ours[i] / theirs[i])
                        .sorted()
                        .toArray();
        return new Paired(median(ratios), ratios[0], ratios[ratios.length - 1]);
    }

    static double median(double... values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int n = sorted.length;
        return n % 2 == 1 ? sorted[n / 2] : (sorted[n / 2 - 1] + sorted[n / 2]) / 2;
    }

    /// A table cell such as `0.94 (0.81..1.42)`.
    String cell() {
        return "%s (%s..%s)".formatted(rounded(median), rounded(min), rounded(max));
    }

    /// Rounds to two significant digits below 1, to three below 100, and otherwise to an integer.
    static String rounded(double value) {
        double size = Math.abs(value);
        if (size < 0.1) {
            return new BigDecimal(value, new MathContext(2)).toPlainString();
        }
        String format = size < 10 ? "%.2f" : size < 100 ? "%.1f" : "%,.0f";
        return String.format(Locale.ROOT, format, value);
    }
}
