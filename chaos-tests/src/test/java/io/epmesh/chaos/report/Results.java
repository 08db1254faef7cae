package io.epmesh.chaos.report;

import io.epmesh.chaos.check.Result;
import io.epmesh.chaos.history.Operation;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.core.JsonEncoding;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/// The figures of a run, as `results.json` and as text.
///
/// @param report what they are made from
record Results(Report report) {
    private static final int MAX_VIOLATIONS = 100;

    void write(Path file) {
        try (JsonGenerator json =
                new JsonMapper()
                        .writerWithDefaultPrettyPrinter()
                        .createGenerator(file, JsonEncoding.UTF8)) {
            json.writeStartObject();
            json.writeStringProperty("verdict", Report.lower(report.verdict()));
            texts(json, "about", report.about());
            texts(json, "operations", operations());
            texts(json, "faults", faults());
            texts(json, "load", load());
            json.writeArrayPropertyStart("checkers");
            for (Result result : report.results()) {
                json.writeStartObject();
                json.writeStringProperty("checker", result.checker());
                json.writeStringProperty("verdict", Report.lower(result.verdict()));
                texts(json, "figures", result.figures());
                json.writeNumberProperty("violations", result.violations().size());
                json.writeArrayPropertyStart("first");
                for (String violation : first(result)) {
                    json.writeString(violation);
                }
                json.writeEndArray();
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeObjectPropertyStart("delays");
            for (var delay : report.delays().entrySet()) {
                json.writeStringProperty(delay.getKey(), delay.getValue());
            }
            json.writeEndObject();
            json.writeEndObject();
        }
    }

    String text() {
        StringBuilder text = new StringBuilder();
        report.about().forEach((what, value) -> text.append("%-12s %s%n".formatted(what, value)));
        text.append("operations   %s%n".formatted(operations()));
        text.append("faults       %s%n".formatted(faults()));
        text.append("load         %s%n".formatted(load()));
        report.delays()
                .forEach((what, times) ->
                        text.append("propagation  %s: %s%n".formatted(what, times)));
        for (Result result : report.results()) {
            text.append(
                    "%-12s %s %s%n"
                            .formatted(
                                    result.checker(),
                                    Report.lower(result.verdict()),
                                    result.figures()));
            first(result).forEach(violation -> text.append("             " + violation + "\n"));
        }
        return text.append("verdict      %s%n".formatted(Report.lower(report.verdict())))
                .toString();
    }

    /// The violations that are shown; the others are only counted.
    static List<String> first(Result result) {
        return result.violations().stream().limit(MAX_VIOLATIONS).toList();
    }

    /// How many operations there are of each function and outcome.
    Map<String, String> operations() {
        return counts(op ->
                Report.REQUESTS.contains(op.function())
                        ? op.function() + " " + op.outcome().name().toLowerCase(Locale.ROOT)
                        : "observed");
    }

    /// How many faults there are of each kind.
    Map<String, String> faults() {
        return counts(op -> op.function().equals("fault") ? op.field("kind") : "");
    }

    private Map<String, String> counts(Function<Operation, String> key) {
        Map<String, Long> counts =
                report.history().stream()
                        .map(key)
                        .filter(name -> !name.isEmpty())
                        .collect(
                                Collectors.groupingBy(
                                        name -> name, TreeMap::new, Collectors.counting()));
        Map<String, String> texts = new TreeMap<>();
        counts.forEach((name, count) -> texts.put(name, "" + count));
        return texts;
    }

    /// The machine's load average over a minute, recorded once a cycle.
    Map<String, String> load() {
        List<Double> loads =
                report.history().stream()
                        .filter(op -> op.function().equals("load"))
                        .map(op -> Double.parseDouble(op.field("loadavg").split(" ", 2)[0]))
                        .sorted()
                        .toList();
        return loads.isEmpty()
                ? Map.of()
                : new TreeMap<>(
                        Map.of(
                                "least", "" + loads.getFirst(),
                                "median", "" + loads.get(loads.size() / 2),
                                "most", "" + loads.getLast()));
    }

    private static void texts(JsonGenerator json, String name, Map<String, String> fields) {
        json.writeObjectPropertyStart(name);
        for (Map.Entry<String, String> field : fields.entrySet()) {
            json.writeStringProperty(field.getKey(), field.getValue());
        }
        json.writeEndObject();
    }
}
