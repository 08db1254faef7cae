package io.epmesh.chaos.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.DoubleUnaryOperator;

/// The strip at the top of a plot, with a coloured bar and a name for each fault. Faults that would
/// overlap get different rows.
final class FaultLabels {
    private static final int ROW_HEIGHT = 22;
    private static final int CHARACTER_WIDTH = 7;

    private record Label(Band fault, double left, double right, int row) {}

    private final List<String> kinds;
    private final List<Label> labels = new ArrayList<>();

    /// Where the last label of each row ends.
    private final List<Double> rowEnds = new ArrayList<>();

    /// @param x converts seconds of the run to pixels
    FaultLabels(List<Band> bands, DoubleUnaryOperator x) {
        List<Band> faults =
                bands.stream()
                        .filter(band -> band.kind() == Band.Kind.FAULT)
                        .sorted(Comparator.comparingLong(Band::from))
                        .toList();
        kinds = faults.stream().map(Band::name).distinct().sorted().toList();
        faults.forEach(fault ->
                place(
                        fault,
                        x.applyAsDouble(fault.from() / 1e6),
                        x.applyAsDouble(fault.to() / 1e6)));
    }

    private void place(Band fault, double left, double right) {
        int row = 0;
        while (row < rowEnds.size() && rowEnds.get(row) > left) {
            row++;
        }
        if (row == rowEnds.size()) {
            rowEnds.add(0.0);
        }
        rowEnds.set(row, Math.max(right, left + CHARACTER_WIDTH * (fault.name().length() + 1)));
        labels.add(new Label(fault, left, right, row));
    }

    int height() {
        return rowEnds.size() * ROW_HEIGHT;
    }

    /// The kinds of faults in a run divide the colour wheel evenly. Other bands are grey.
    String colour(Band band) {
        return band.kind() == Band.Kind.FAULT
                ? "hsl(%d,75%%,48%%)".formatted(360 * kinds.indexOf(band.name()) / kinds.size())
                : "#888";
    }

    void draw(Markup out, int top) {
        for (Label label : labels) {
            int y = top + label.row() * ROW_HEIGHT;
            out.add(
                    "<text class=\"label\" x=\"%.1f\" y=\"%d\">%s</text>",
                    label.left(), y, Markup.escape(label.fault().name()));
            out.add(
                    "<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"5\" fill=\"%s\"/>",
                    label.left(),
                    y + 3,
                    Math.max(1, label.right() - label.left()),
                    colour(label.fault()));
        }
    }
}
