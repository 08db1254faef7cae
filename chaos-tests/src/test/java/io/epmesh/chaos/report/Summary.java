package io.epmesh.chaos.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/// A table with one row for each run, built from the runs' `results.json` files.
///
/// @param runs the values of each run, keyed by their path in the file, such as `about/seed`
public record Summary(List<Map<String, String>> runs) {
    private static final String REPORT = "report";

    /// Makes an immutable copy of the list.
    public Summary {
        runs = List.copyOf(runs);
    }

    /// Reads all runs in a directory tree, sorted by workload and start time.
    ///
    /// @param results contains `WORKLOAD/SEED-TIME/results.json`
    /// @throws IOException if a file cannot be read
    public static Summary of(Path results) throws IOException {
        List<Path> files;
        try (var below = Files.walk(results)) {
            files = below.filter(file -> file.endsWith("results.json")).sorted().toList();
        }
        List<Map<String, String>> runs = new ArrayList<>();
        for (Path file : files) {
            Map<String, String> run = fields(file);
            run.put(REPORT, "" + results.relativize(file).resolveSibling("index.html"));
            runs.add(run);
        }
        runs.sort(
                Comparator.comparing((Map<String, String> run) -> text(run, "about/workload"))
                        .thenComparing(run -> text(run, "about/begun")));
        return new Summary(runs);
    }

    /// A page that links to the reports of all runs.
    ///
    /// @return HTML
    public String html() {
        Markup body = new Markup();
        body.add(
                "<h1>Runs under faults</h1><table><tr><th>run</th><th>begun</th><th>revision</th>");
        body.add("<th>time</th><th>verdict</th><th>answered</th><th>faults</th></tr>");
        for (Map<String, String> run : runs) {
            body.add(
                    "<tr><td><a href=\"%s\">%s, seed %s</a></td><td>%s</td><td>%s</td>",
                    Markup.escape(text(run, REPORT)),
                    Markup.escape(title(run)),
                    Markup.escape(text(run, "about/seed")),
                    Markup.escape(text(run, "about/begun")),
                    Markup.escape(text(run, "about/revision")));
            body.add(
                    "<td>%s s</td><td class=\"verdict %s\">%s</td>",
                    Markup.escape(text(run, "about/seconds")),
                    Markup.escape(text(run, "verdict")),
                    Markup.escape(text(run, "verdict")));
            body.add(
                    "<td class=\"number\">%,d</td><td class=\"number\">%,d</td></tr>",
                    sum(run, "operations/", " ok"), sum(run, "faults/", ""));
        }
        return Page.html("Runs under faults", body.add("</table>").toString());
    }

    /// Returns the table as Markdown.
    public String text() {
        StringBuilder text = new StringBuilder();
        text.append("| workload | seed | hosts | time | revision | verdict | requests answered |");
        text.append(" faults | false alarms | converged after, max |");
        text.append(" partition, pause detected, max | local lookup, max |");
        text.append(" load, median, peak |\n");
        text.append("|---".repeat(13)).append("|\n");
        for (Map<String, String> run : runs) {
            text.append(
                    ("| %s | %s | %s | %s s | %s | %s | %,d | %,d | %s |"
                                    + " %s | %s, %s | %s | %s, %s |%n")
                            .formatted(
                                    title(run),
                                    text(run, "about/seed"),
                                    text(run, "about/hosts"),
                                    text(run, "about/seconds"),
                                    text(run, "about/revision"),
                                    text(run, "verdict"),
                                    sum(run, "operations/", " ok"),
                                    sum(run, "faults/", ""),
                                    text(run, "alarms/false alarms").replaceFirst("/.*", ""),
                                    worst(run),
                                    most(text(run, "alarms/partition detected after")),
                                    most(text(run, "alarms/pause detected after")),
                                    most(text(run, "availability/local lookup latency")),
                                    text(run, "load/median"),
                                    text(run, "load/most")));
        }
        return text.toString();
    }

    /// The workload, and the stack unless it is the default one.
    private static String title(Map<String, String> run) {
        String stack = run.getOrDefault("about/stack", "default");
        return text(run, "about/workload") + (stack.equals("default") ? "" : " over " + stack);
    }

    private static String text(Map<String, String> run, String path) {
        return run.getOrDefault(path, "unknown");
    }

    private static long sum(Map<String, String> run, String start, String end) {
        return run.entrySet().stream()
                .filter(field -> field.getKey().startsWith(start) && field.getKey().endsWith(end))
                .mapToLong(field -> Long.parseLong(field.getValue()))
                .sum();
    }

    /// The longest convergence times without and with restarted peers, as `4.4 ms; peers started:
    /// 24.9 ms`.
    private static String worst(Map<String, String> run) {
        return most(text(run, "convergence/converged after"))
                + "; peers started: "
                + most(text(run, "convergence/converged after, with restarted peers"));
    }

    private static String most(String times) {
        return times.equals("unknown") ? "–" : times.replaceFirst(".*max (\\S+ m?s) .*", "$1");
    }

    /// Flattens the strings and integers of a `results.json` into a map. A checker's figures get
    /// keys of the form `CHECKER/FIGURE`.
    private static Map<String, String> fields(Path file) {
        Map<String, String> fields = new TreeMap<>();
        List<String> path = new ArrayList<>();
        String checker = "";
        try (JsonParser json = new JsonMapper().createParser(file)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                switch (token) {
                    case START_OBJECT -> path.add(String.valueOf(json.currentName()));
                    case END_OBJECT -> path.removeLast();
                    case VALUE_STRING, VALUE_NUMBER_INT -> {
                        String name = String.valueOf(json.currentName());
                        checker = name.equals("checker") ? json.getString() : checker;
                        String in = path.getLast();
                        String key =
                                switch (in) {
                                    case "null" -> path.size() == 1 ? name : checker + "/" + name;
                                    case "figures" -> checker + "/" + name;
                                    default -> in + "/" + name;
                                };
                        fields.put(key, json.getString());
                    }
                    default -> {}
                }
            }
        }
        return fields;
    }
}
