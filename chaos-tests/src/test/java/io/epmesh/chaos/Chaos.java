package io.epmesh.chaos;

import io.epmesh.chaos.check.Result;
import io.epmesh.chaos.check.Verdict;
import io.epmesh.chaos.history.History;
import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.Containers;
import io.epmesh.chaos.nemesis.Fault;
import io.epmesh.chaos.report.Report;
import io.epmesh.chaos.report.Summary;
import io.epmesh.chaos.workloads.Workload;
import io.epmesh.chaos.workloads.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The program behind `bin/chaos`: makes a run, or judges the history of an old one again. Exits
/// with 0 if the run is valid, 1 if it is invalid or broke off, 2 if it proves nothing.
final class Chaos {
    /// Whether limits of time `decide` a verdict, or only `report`.
    private static final String LIMITS = System.getProperty("epmesh.limits", "decide");

    private Chaos() {}

    /// Runs the command.
    ///
    /// @param arguments `run WORKLOAD HOSTS SECONDS SEED KINDS STACK DIRECTORY`, `check DIRECTORY
    ///   SECONDS`, with the second at which the timeline begins, or `summary DIRECTORY`
    public static void main(String[] arguments) throws Exception {
        List<String> words = List.of(arguments);
        int outcome =
                switch (words.isEmpty() ? "" : words.getFirst() + " " + words.size()) {
                    case "run 8" -> run(words.subList(1, 8));
                    case "check 3" ->
                            check(Path.of(words.get(1)), Long.parseLong(words.get(2)) * 1_000_000);
                    case "summary 2" -> summarize(Path.of(words.get(1)));
                    default ->
                            throw new IllegalArgumentException(
                                    "unexpected arguments; use bin/chaos: " + words);
                };
        System.exit(outcome);
    }

    private static int run(List<String> words) throws Exception {
        String name = words.get(0);
        Workload workload = Workloads.named(name);
        Set<Fault.Kind> kinds =
                words.get(4).equals("all") ? workload.faults() : Fault.Kind.parse(words.get(4));
        if (!workload.faults().containsAll(kinds)) {
            System.err.printf(
                    "chaos: --nemesis: %s (expected for %s: some of %s)%n",
                    words.get(4), name, workload.faults().stream().map(Fault.Kind::word).toList());
            return 2;
        }
        ChaosRun.Options options =
                new ChaosRun.Options(
                        workload,
                        Integer.parseInt(words.get(1)),
                        Duration.ofSeconds(Long.parseLong(words.get(2))),
                        Long.parseLong(words.get(3)),
                        kinds,
                        words.get(5));
        Path directory = Files.createDirectories(Path.of(words.get(6)));
        Map<String, String> about = about(name, options, words.get(4));
        List<Operation> history;
        try (Containers hosts = Containers.start(options.hosts())) {
            history = new ChaosRun(options, directory, Chaos::say).run(hosts, about);
        }
        return judge(about, options.workload(), history, directory, 0);
    }

    private static int check(Path directory, long from) throws IOException {
        List<Operation> history = History.read(directory.resolve("history.jsonl"));
        Map<String, String> about =
                history.stream()
                        .filter(op -> op.function().equals("about"))
                        .map(Operation::value)
                        .findFirst()
                        .orElse(Map.of("workload", "mixed", "history", "" + directory));
        Workload workload = Workloads.named(about.getOrDefault("workload", "mixed"));
        return judge(about, workload, history, directory, from);
    }

    private static int judge(
            Map<String, String> about,
            Workload workload,
            List<Operation> history,
            Path directory,
            long from)
            throws IOException {
        List<Result> results =
                workload.checkers().stream()
                        .map(checker -> checker.check(history))
                        .map(it -> LIMITS.equals("report") ? it.withLimitsReported() : it)
                        .toList();
        Map<String, String> judged = new LinkedHashMap<>(about);
        judged.put("limits", LIMITS);
        Report report = new Report(judged, history, results);
        report.write(directory, from);
        System.out.println();
        System.out.print(report.text());
        System.out.println("report       " + directory.resolve("index.html"));
        Verdict verdict = report.verdict();
        return verdict == Verdict.VALID ? 0 : verdict == Verdict.INVALID ? 1 : 2;
    }

    private static int summarize(Path results) throws IOException {
        Summary summary = Summary.of(results);
        Files.writeString(results.resolve("index.html"), summary.html());
        System.out.print(summary.text());
        return 0;
    }

    /// The niceness of this process, which all its children inherit: field 19 of its `stat`.
    private static String niceness() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            return stat.substring(stat.lastIndexOf(')') + 2).split(" ", 18)[16];
        } catch (IOException e) {
            return "unknown: " + e.getMessage();
        }
    }

    private static Map<String, String> about(
            String workload, ChaosRun.Options options, String kinds) {
        Map<String, String> about = new LinkedHashMap<>();
        about.put("workload", workload);
        about.put("seed", "" + options.seed());
        about.put("hosts", "" + options.hosts());
        about.put("seconds", "" + options.time().toSeconds());
        about.put("nemesis", kinds);
        about.put("stack", options.stack());
        about.put(
                "replay",
                "bin/chaos --workload %s --nemesis %s --time %ds --seed %d --hosts %d --stack %s"
                        .formatted(
                                workload,
                                kinds,
                                options.time().toSeconds(),
                                options.seed(),
                                options.hosts(),
                                options.stack()));
        about.put("begun", "" + Instant.now());
        about.put("revision", System.getProperty("epmesh.revision", "unknown"));
        about.put("next", System.getProperty("epmesh.next.patch", ""));
        about.put("java", Runtime.version().toString());
        about.put(
                "erlang",
                Commands.run(
                                "erl",
                                "-noshell",
                                "-eval",
                                "io:put_chars(erlang:system_info(otp_release)), halt().")
                        .out());
        about.put("kernel", System.getProperty("os.version"));
        about.put("nice", niceness());
        return about;
    }

    private static void say(String line) {
        System.out.println(Instant.now().toString().substring(0, 19) + "Z " + line);
    }
}
