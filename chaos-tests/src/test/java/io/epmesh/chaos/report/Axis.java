package io.epmesh.chaos.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// One axis of a plot.
///
/// @param kind how values are spread
/// @param low the lowest value, above 0 if the axis is logarithmic
/// @param high the highest value, above `low`
record Axis(Kind kind, double low, double high) {
    private static final int MAX_TICKS = 10;

    /// Possible times between two marks, in seconds.
    private static final int[] STEPS = {
        1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1_200, 1_800, 3_600, 7_200, 14_400, 43_200, 86_400
    };

    /// The scale of an axis.
    enum Kind {
        /// A linear scale of seconds.
        TIME,
        /// A linear scale of plain numbers.
        EVEN,
        /// A base-10 logarithmic scale.
        LOGARITHMIC
    }

    /// A time axis from 0 to `seconds`.
    static Axis time(double seconds) {
        return new Axis(Kind.TIME, 0, Math.max(1, seconds));
    }

    /// From 0 to a round number that is at least `most`.
    static Axis even(double most) {
        double ten = Math.pow(10, Math.floor(Math.log10(Math.max(1e-3, most))));
        double factor = most <= ten ? 1 : most <= 2 * ten ? 2 : most <= 5 * ten ? 5 : 10;
        return new Axis(Kind.EVEN, 0, ten * factor);
    }

    /// Between whole powers of ten that include `least` and `most`.
    static Axis logarithmic(double least, double most) {
        double low = Math.floor(Math.log10(least));
        double high = Math.max(low + 1, Math.ceil(Math.log10(most)));
        return new Axis(Kind.LOGARITHMIC, Math.pow(10, low), Math.pow(10, high));
    }

    /// Where a value is: 0 at `low`, 1 at `high`.
    double at(double value) {
        return kind == Kind.LOGARITHMIC
                ? Math.log10(value / low) / Math.log10(high / low)
                : (value - low) / (high - low);
    }

    /// The values that get a mark.
    List<Double> marks() {
        List<Double> marks = new ArrayList<>();
        switch (kind) {
            case LOGARITHMIC -> {
                for (double mark = low; mark < high * 1.5; mark *= 10) {
                    marks.add(mark);
                }
            }
            case EVEN -> {
                for (int part = 0; part <= 4; part++) {
                    marks.add(high * part / 4);
                }
            }
            case TIME -> {
                int step = STEPS[STEPS.length - 1];
                for (int i = STEPS.length - 1; i >= 0 && high / STEPS[i] <= MAX_TICKS; i--) {
                    step = STEPS[i];
                }
                for (double mark = 0; mark <= high; mark += step) {
                    marks.add(mark);
                }
            }
        }
        return marks;
    }

    /// The label of a value at its mark.
    String name(double value) {
        if (kind == Kind.TIME) {
            return time((long) value);
        }
        return value == Math.rint(value)
                ? String.format(Locale.ROOT, "%,.0f", value)
                : String.format(Locale.ROOT, "%.4g", value).replaceFirst("\\.?0+$", "");
    }

    private static String time(long seconds) {
        if (seconds % 60 != 0 || seconds == 0) {
            return seconds < 60 ? seconds + " s" : seconds / 60 + " m " + seconds % 60 + " s";
        }
        return seconds % 3_600 == 0
                ? seconds / 3_600 + " h"
                : seconds < 3_600
                        ? seconds / 60 + " m"
                        : seconds / 3_600 + " h " + seconds % 3_600 / 60 + " m";
    }
}
