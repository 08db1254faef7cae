package io.epmesh.chaos.report;

import io.epmesh.chaos.report.Series.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Panels one below another over the time of a run, with its faults shaded, as an SVG that is light
/// or dark as the reader prefers. Used by one thread.
///
/// Points that look the same are drawn once, so that the file of a long run stays small.
final class Plot {
    /// The left margin before the time axis, in pixels.
    static final int LEFT = 80;

    /// The length of the time axis, in pixels.
    static final int PANEL_WIDTH = 860;

    private static final int WIDTH = LEFT + PANEL_WIDTH + 160;
    private static final int TOP = 36;
    private static final int PANEL_HEIGHT = 130;
    private static final int GAP = 40;
    private static final String STYLE =
            """
            <style>
            text { fill: #222; font: 12px sans-serif }
            .title { font-size: 15px }
            .back { fill: #fff }
            .grid { stroke: #0002 }
            .fault { fill-opacity: .13 }
            .healed { fill-opacity: .3 }
            path { fill: none; stroke-width: 1.5 }
            .dots { stroke-width: 3; stroke-linecap: round; stroke-opacity: .7 }
            .ok, .blue { stroke: #1f77c4 } .info, .orange { stroke: #d97b00 }
            .fail, .red { stroke: #d6337c } .green { stroke: #2a8a3c }
            @media (prefers-color-scheme: dark) {
                text { fill: #ddd } .back { fill: #16181c } .grid { stroke: #fff2 }
                .fault { fill-opacity: .25 }
                .ok, .blue { stroke: #6db6fe } .info, .orange { stroke: #ffaa26 }
                .fail, .red { stroke: #ff7db0 } .green { stroke: #6fcf7f }
            }
            </style>\
            """;

    private final String title;
    private final Axis time;
    private final List<Band> bands;
    private final List<Panel> panels = new ArrayList<>();

    private record Panel(String name, Axis axis, List<Series> series) {}

    /// @param micros the length of the run
    Plot(String title, long micros, List<Band> bands) {
        this.title = title;
        this.time = Axis.time(micros / 1e6);
        this.bands = List.copyOf(bands);
    }

    /// Adds a panel at the bottom.
    void panel(String name, Axis axis, List<Series> series) {
        panels.add(new Panel(name, axis, List.copyOf(series)));
    }

    /// Converts seconds since the start of the run to an x coordinate in pixels.
    double x(double seconds) {
        return LEFT + PANEL_WIDTH * time.at(seconds);
    }

    String svg() {
        FaultLabels labels = new FaultLabels(bands, this::x);
        int top = TOP + labels.height() + 8;
        int height = top + panels.size() * (PANEL_HEIGHT + GAP) + 16;
        Markup out = new Markup();
        out.add(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" width=\"%d\">",
                WIDTH, height, WIDTH);
        out.add("%s", STYLE);
        out.add("<rect class=\"back\" width=\"%d\" height=\"%d\"/>", WIDTH, height);
        label(out, LEFT, 16, "class=\"title\"", title);
        labels.draw(out, TOP);
        for (int i = 0; i < panels.size(); i++) {
            draw(out, panels.get(i), top + i * (PANEL_HEIGHT + GAP), labels);
        }
        if (panels.isEmpty()) {
            label(out, LEFT, top + 12, "", "nothing of this kind happened");
        }
        return out.add("</svg>").toString();
    }

    private void draw(Markup out, Panel panel, int top, FaultLabels labels) {
        for (Band band : bands) {
            double from = x(band.from() / 1e6);
            out.add(
                    "<rect class=\"%s\" x=\"%.2f\" y=\"%d\" width=\"%.2f\" height=\"%d\""
                            + " fill=\"%s\"><title>%s</title></rect>",
                    band.kind().name().toLowerCase(Locale.ROOT),
                    from,
                    top,
                    Math.max(0.5, x(band.to() / 1e6) - from),
                    PANEL_HEIGHT,
                    labels.colour(band),
                    Markup.escape(band.label()));
        }
        for (double mark : time.marks()) {
            rule(out, x(mark), top, x(mark), top + PANEL_HEIGHT);
            label(out, x(mark), top + PANEL_HEIGHT + 15, "text-anchor=\"middle\"", time.name(mark));
        }
        for (double mark : panel.axis().marks()) {
            double y = y(panel, top, mark);
            rule(out, LEFT, y, LEFT + PANEL_WIDTH, y);
            label(out, LEFT - 6, y + 4, "text-anchor=\"end\"", panel.axis().name(mark));
        }
        label(out, LEFT, top - 5, "", panel.name());
        int under = top + 12;
        for (Series series : panel.series()) {
            out.add(
                    "<path class=\"%s\" d=\"M%d,%dh14\"/>",
                    series.colour(), LEFT + PANEL_WIDTH + 12, under - 4);
            label(out, LEFT + PANEL_WIDTH + 32, under, "", series.name());
            String path =
                    series.kind() == Kind.POINTS
                            ? dots(panel, series, top)
                            : line(panel, series, top);
            if (!path.isEmpty()) {
                out.add(
                        "<path class=\"%s%s\" d=\"%s\"/>",
                        series.kind() == Kind.POINTS ? "dots " : "", series.colour(), path);
            }
            under += 17;
        }
    }

    private static double y(Panel panel, int top, double value) {
        double part = Math.clamp(panel.axis().at(value), 0, 1);
        return top + PANEL_HEIGHT * (1 - part);
    }

    private String dots(Panel panel, Series series, int top) {
        Set<Long> drawn = new HashSet<>();
        StringBuilder path = new StringBuilder();
        for (int i = 0; i < series.size(); i++) {
            long x = Math.round(x(series.second(i)) * 2);
            long y = Math.round(y(panel, top, series.value(i)) * 2);
            if (drawn.add(x << 20 | y)) {
                path.append(String.format(Locale.ROOT, "M%.1f,%.1fh0", x / 2.0, y / 2.0));
            }
        }
        return path.toString();
    }

    private String line(Panel panel, Series series, int top) {
        StringBuilder path = new StringBuilder();
        boolean isOpen = false;
        String last = "";
        for (int i = 0; i < series.size(); i++) {
            if (Double.isNaN(series.value(i))) {
                isOpen = false;
                continue;
            }
            double x = x(series.second(i));
            double y = y(panel, top, series.value(i));
            String next = String.format(Locale.ROOT, "%.1f,%.1f", x, y);
            if (isOpen && next.equals(last)) {
                continue;
            }
            if (isOpen && series.kind() == Kind.STEPS) {
                path.append(String.format(Locale.ROOT, "H%.1fV%.1f", x, y));
            } else {
                path.append(isOpen ? "L" : "M").append(next);
            }
            last = next;
            isOpen = true;
        }
        return path.toString();
    }

    private static void rule(Markup out, double x1, double y1, double x2, double y2) {
        out.add(
                "<line class=\"grid\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"/>",
                x1, y1, x2, y2);
    }

    private static void label(Markup out, double x, double y, String attributes, String text) {
        out.add("<text x=\"%.1f\" y=\"%.1f\" %s>%s</text>", x, y, attributes, Markup.escape(text));
    }
}
