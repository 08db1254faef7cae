package io.epmesh.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/// The table of `bin/bench summary`. Each benchmark is a separate process, and appends its runs to
/// the file that `BENCH_SUMMARY` names.
///
/// A line of that file has four fields, separated by tabs: what was measured, epmesh's values, the
/// other program, and its values. Values are separated by spaces, and are in the order of the
/// pairs. `epmesh_bench.erl` writes such a line too.
public final class Summary {
    private static final String FILE = System.getenv().getOrDefault("BENCH_SUMMARY", "");
    private static final String HEAD =
            """
            | what was measured | epmesh | compared with | ratio: median (min..max) | pairs |
            |---|--:|--:|--:|--:|
            """;

    private Summary() {}

    /// Prints the table in Markdown.
    ///
    /// @param args none
    /// @throws IOException if the file cannot be read
    public static void main(String[] args) throws IOException {
        System.out.print(table(Files.readAllLines(Path.of(FILE))));
    }

    /// Whether this benchmark runs for the summary, and so may skip parts that have no row in it.
    static boolean isRequested() {
        return !FILE.isEmpty();
    }

    /// Adds a row, if this benchmark runs for the summary.
    static void add(String what, double[] ours, String other, double[] theirs) throws IOException {
        if (isRequested()) {
            Files.write(
                    Path.of(FILE),
                    List.of(line(what, ours, other, theirs)),
                    StandardOpenOption.APPEND);
        }
    }

    static String line(String what, double[] ours, String other, double[] theirs) {
        return String.join("\t", what, field(ours), other, field(theirs));
    }

    static String table(List<String> lines) {
        return lines.stream().map(Summary::row).collect(Collectors.joining("", HEAD, ""));
    }

    private static String row(String line) {
        String[] fields = line.split("\t", -1);
        if (fields.length != 4) {
            throw new IllegalArgumentException("line: " + line + " (expected: four fields)");
        }
        double[] ours = values(fields[1]);
        double[] theirs = values(fields[3]);
        return "| %s | %s | %s: %s | %s | %s |\n"
                .formatted(
                        fields[0],
                        Paired.rounded(Paired.median(ours)),
                        fields[2],
                        Paired.rounded(Paired.median(theirs)),
                        Paired.of(ours, theirs).cell(),
                        ours.length);
    }

    private static String field(double[] values) {
        return Arrays.stream(values).mapToObj(Double::toString).collect(Collectors.joining(" "));
    }

    private static double[] values(String field) {
        return Arrays.stream(field.split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
    }
}
