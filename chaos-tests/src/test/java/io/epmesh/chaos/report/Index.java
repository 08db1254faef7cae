package io.epmesh.chaos.report;

import io.epmesh.chaos.check.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// A run's `index.html`, which shows the results and links to the other files.
///
/// @param report the results to show
/// @param directory the directory with the other files
record Index(Report report, Path directory) {
    private static final Map<String, String> PLOTS =
            new TreeMap<>(
                    Map.of(
                            "latency-raw.svg", "Latency of each request",
                            "latency-quantiles.svg", "Quantiles of latency",
                            "rate.svg", "Requests per second",
                            "convergence.svg", "Convergence"));

    String html() throws IOException {
        Map<String, String> about = report.about();
        Results results = new Results(report);
        String verdict = Report.lower(report.verdict());
        String title =
                "%s, seed %s"
                        .formatted(
                                about.getOrDefault("workload", "a run"),
                                about.getOrDefault("seed", "unknown"));
        Markup body = new Markup();
        body.add(
                "<h1>%s: <span class=\"verdict %s\">%s</span></h1>",
                Markup.escape(title), verdict, verdict);
        violations(body);
        if (about.containsKey("replay")) {
            body.add(
                    "<p>Run it again: <code>%s</code><br/>Judge its history again: <code>%s</code>"
                            + "</p>",
                    Markup.escape(about.getOrDefault("replay", "")), "bin/chaos --check FOLDER");
        }
        files(body);
        checkers(body);
        body.add("<h2>Propagation times</h2>");
        table(body, "Measured, not judged", report.delays());
        body.add("<h2>The run</h2>").add("<div class=\"cards\">");
        table(body, "About", about);
        table(body, "Operations", results.operations());
        table(body, "Faults", results.faults());
        table(body, "Load average of the machine", results.load());
        body.add("</div>");
        body.add(
                "<h2>Plots</h2><p>Each fault is shaded in the colour of its label. In grey periods"
                        + " all faults are healed, but the peers have not converged yet.</p>");
        PLOTS.forEach((file, what) ->
                body.add("<a href=\"%s\"><img src=\"%s\" alt=\"%s\"/></a>", file, file, what));
        return Page.html(title + ": " + verdict, body.toString());
    }

    private void violations(Markup body) {
        List<Violation> earliest = Violation.earliest(report);
        if (earliest.isEmpty()) {
            return;
        }
        body.add("<h2>First violations</h2><ol>");
        for (Violation violation : earliest) {
            body.add("<li class=\"violation\">");
            if (violation.operation() != null) {
                body.add(
                        "<a href=\"%s#violation\">%s</a>",
                        violation.page(), Timeline.clock(violation.start()));
            }
            body.add(
                    "<b>%s</b>: %s</li>",
                    Markup.escape(violation.checker()), Markup.escape(violation.text()));
        }
        body.add("</ol>");
    }

    private void files(Markup body) throws IOException {
        body.add(
                "<p><a href=\"timeline.html\">Timeline</a> · <a href=\"history.jsonl\">history.jsonl"
                        + "</a> (each operation) · <a href=\"results.json\">results.json</a>");
        Path logs = directory.resolve("logs");
        if (Files.isDirectory(logs)) {
            List<String> names;
            try (var files = Files.list(logs)) {
                names =
                        files.map(file -> "" + file.getFileName())
                                .sorted(
                                        Comparator.comparingInt(String::length)
                                                .thenComparing(name -> name))
                                .toList();
            }
            body.add("<br/>Logs of the peers:");
            names.forEach(name ->
                    body.add(
                            "<a href=\"logs/%s\">%s</a>",
                            Markup.escape(name), Markup.escape(name.replaceFirst("\\.log$", ""))));
        }
        body.add("</p>");
    }

    private void checkers(Markup body) {
        body.add("<h2>Checkers</h2>")
                .add("<table><tr><th>property</th><th>verdict</th><th>figures</th></tr>");
        for (Result result : report.results()) {
            String verdict = Report.lower(result.verdict());
            body.add(
                    "<tr><td>%s</td><td class=\"verdict %s\">%s</td><td>%s",
                    Markup.escape(result.checker()), verdict, verdict, figures(result));
            if (!result.violations().isEmpty()) {
                body.add("<ul>");
                Results.first(result)
                        .forEach(text ->
                                body.add("<li class=\"violation\">%s</li>", Markup.escape(text)));
                int more = result.violations().size() - Results.first(result).size();
                if (more > 0) {
                    body.add("<li>and %,d more</li>", more);
                }
                body.add("</ul>");
            }
            body.add("</td></tr>");
        }
        body.add("</table>");
    }

    private static String figures(Result result) {
        StringBuilder figures = new StringBuilder();
        result.figures()
                .forEach((what, value) ->
                        figures.append(
                                "%s: %s<br/>"
                                        .formatted(Markup.escape(what), Markup.escape(value))));
        return figures.toString();
    }

    private static void table(Markup body, String title, Map<String, String> rows) {
        body.add("<table><tr><th colspan=\"2\">%s</th></tr>", title);
        rows.forEach((name, value) ->
                body.add(
                        "<tr><td>%s</td><td>%s</td></tr>",
                        Markup.escape(name), Markup.escape(value)));
        body.add("</table>");
    }
}
