package io.epmesh.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/// One row of measured times. There are often too few for a high percentile, so it shows the worst.
final class Figure {
    private final String what;
    private final String goal;
    private final List<Double> millis = new ArrayList<>();
    private int missed;

    /// A figure that is printed as a cell only.
    Figure() {
        this("", "");
    }

    /// @param goal as printed in the row; empty: none
    Figure(String what, String goal) {
        this.what = what;
        this.goal = goal;
    }

    /// Adds the time between two moments; if the second one is earlier, it counts as 0.
    void add(long fromNanos, OptionalLong to) {
        if (to.isPresent()) {
            millis.add(Math.max(0, (to.getAsLong() - fromNanos) / 1e6));
        } else {
            missed++;
        }
    }

    /// How many changes never arrived.
    int missed() {
        return missed;
    }

    /// The median of the changes that arrived; NaN if none did.
    double medianMillis() {
        return millis.isEmpty()
                ? Double.NaN
                : Paired.median(millis.stream().mapToDouble(Double::doubleValue).toArray());
    }

    private double worstMillis() {
        return millis.stream().max(Double::compare).orElse(Double.NaN);
    }

    /// Median and worst time in ms, and how many times there were; empty if there were none.
    String cell() {
        return millis.size() + missed == 0
                ? ""
                : String.format(
                        Locale.ROOT,
                        "%,.1f, %,.1f (%d%s)",
                        medianMillis(),
                        worstMillis(),
                        millis.size() + missed,
                        missed == 0 ? "" : ", %d never".formatted(missed));
    }

    static void head() {
        System.out.println("| what | N | median ms | worst ms | never | goal |");
        System.out.println("|---|--:|--:|--:|--:|---|");
    }

    void print() {
        System.out.printf(
                Locale.ROOT,
                "| %s | %d | %,.1f | %,.1f | %d | %s |%n",
                what,
                millis.size() + missed,
                medianMillis(),
                worstMillis(),
                missed,
                goal);
    }
}
