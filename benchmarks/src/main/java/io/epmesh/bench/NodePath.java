package io.epmesh.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/// Two Erlang nodes and the programs between them, with their measurements by round. Used by one
/// thread.
final class NodePath {
    /// What the sender does; `epmesh_bench_nodes` defines it.
    enum Work {
        LARGE,
        SMALL,
        TRIPS
    }

    /// @param figure units a second, or the median round trip in µs
    /// @param nodesMicros processor time of both nodes for one unit
    /// @param betweenMicros the same for the programs between them
    record Result(double figure, double nodesMicros, double betweenMicros) {}

    private final String name;
    private final Process sender;
    private final List<Process> nodes;
    private final List<Process> between;
    private final ProcessorTime clock = new ProcessorTime();
    private final Map<Work, List<Result>> results = new EnumMap<>(Work.class);

    NodePath(String name, Process sender, Process receiver, List<Process> between) {
        this.name = name;
        this.sender = sender;
        this.nodes = List.of(sender, receiver);
        this.between = between;
    }

    String name() {
        return name;
    }

    void measure(Work work, long millis) throws IOException {
        results.computeIfAbsent(work, _ -> new ArrayList<>()).add(run(work, millis));
    }

    /// One value for each round so far.
    double[] values(Work work, ToDoubleFunction<Result> value) {
        return results.getOrDefault(work, List.of()).stream().mapToDouble(value).toArray();
    }

    /// Runs once, without keeping the result.
    Result run(Work work, long millis) throws IOException {
        double nodesBefore = micros(nodes);
        double betweenBefore = micros(between);
        sender.outputWriter(StandardCharsets.UTF_8)
                .append(work.name().toLowerCase(Locale.ROOT) + " " + millis + "\n")
                .flush();
        String line = sender.inputReader(StandardCharsets.UTF_8).readLine();
        if (line == null || !line.matches("\\d+ [\\d.]+")) {
            throw new IOException("through %s, the sender has failed: %s".formatted(name, line));
        }
        String[] words = line.split(" ", -1);
        long count = Long.parseLong(words[0]);
        return new Result(
                Double.parseDouble(words[1]),
                (micros(nodes) - nodesBefore) / count,
                (micros(between) - betweenBefore) / count);
    }

    private double micros(List<Process> processes) throws IOException {
        return clock.millisOf(processes) * 1e3;
    }
}
