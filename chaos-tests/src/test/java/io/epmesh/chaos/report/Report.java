package io.epmesh.chaos.report;

import io.epmesh.chaos.check.Delays;
import io.epmesh.chaos.check.Result;
import io.epmesh.chaos.check.Verdict;
import io.epmesh.chaos.history.Operation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// What a run leaves in its folder besides its history and the peers' logs: results, plots, a
/// timeline, and an `index.html` that links to all of it.
///
/// @param about workload, seed, versions and whatever else identifies the run
/// @param history all operations
/// @param results what the checkers found
public record Report(Map<String, String> about, List<Operation> history, List<Result> results) {
    /// What clients request; everything else in a history was done by the nemesis, or observed.
    static final Set<String> REQUESTS =
            Set.of(
                    "put",
                    "remove",
                    "lookup",
                    "find",
                    "register",
                    "reach",
                    "ping",
                    "order",
                    "call",
                    "first-call",
                    "ended-call");

    /// Makes immutable copies of the collections.
    public Report {
        about = Collections.unmodifiableMap(new LinkedHashMap<>(about));
        history = List.copyOf(history);
        results = List.copyOf(results);
    }

    /// The worst verdict of all checkers.
    ///
    /// @return UNKNOWN if there are none
    public Verdict verdict() {
        return results.stream().map(Result::verdict).reduce(Verdict::and).orElse(Verdict.UNKNOWN);
    }

    Map<String, String> delays() {
        return Delays.of(history);
    }

    /// Writes all files.
    ///
    /// @param directory an existing one
    /// @param from where the timeline begins, in microseconds of the run
    /// @throws IOException if one cannot be written
    public void write(Path directory, long from) throws IOException {
        new Results(this).write(directory.resolve("results.json"));
        Plots plots = new Plots(history, REQUESTS);
        Files.writeString(directory.resolve("latency-raw.svg"), plots.latencies());
        Files.writeString(directory.resolve("latency-quantiles.svg"), plots.quantiles());
        Files.writeString(directory.resolve("rate.svg"), plots.rates());
        Files.writeString(directory.resolve("convergence.svg"), plots.convergence());
        Files.writeString(directory.resolve("timeline.html"), new Timeline(history, from).html());
        for (Violation violation : Violation.earliest(this)) {
            if (violation.operation() != null) {
                Files.writeString(
                        directory.resolve(violation.page()),
                        Timeline.around(history, violation.operation()).html());
            }
        }
        Files.writeString(directory.resolve("index.html"), new Index(this, directory).html());
    }

    /// Returns the results as plain text for a terminal.
    public String text() {
        return new Results(this).text();
    }

    static String lower(Verdict verdict) {
        return verdict.name().toLowerCase(Locale.ROOT);
    }
}
