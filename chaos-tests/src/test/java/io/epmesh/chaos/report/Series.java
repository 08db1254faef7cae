package io.epmesh.chaos.report;

import java.util.Arrays;

/// Points of one kind in a panel, in the order in which they were added. Used by one thread.
final class Series {
    private static final int FIRST = 64;

    /// How the points are drawn.
    enum Kind {
        /// As separate dots.
        POINTS,
        /// As a line through the points. NaN breaks the line.
        LINE,
        /// As a step function: each value holds until the next point.
        STEPS
    }

    private final String name;
    private final String colour;
    private final Kind kind;
    private double[] seconds = new double[FIRST];
    private double[] values = new double[FIRST];
    private int size;

    /// @param colour a CSS class from the style sheet of [Plot]
    Series(String name, String colour, Kind kind) {
        this.name = name;
        this.colour = colour;
        this.kind = kind;
    }

    void add(long micros, double value) {
        if (size == seconds.length) {
            seconds = Arrays.copyOf(seconds, 2 * size);
            values = Arrays.copyOf(values, 2 * size);
        }
        seconds[size] = micros / 1e6;
        values[size++] = value;
    }

    String name() {
        return name;
    }

    String colour() {
        return colour;
    }

    Kind kind() {
        return kind;
    }

    int size() {
        return size;
    }

    double second(int index) {
        return seconds[index];
    }

    double value(int index) {
        return values[index];
    }
}
