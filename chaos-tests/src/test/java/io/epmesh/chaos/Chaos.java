package io.epmesh.chaos;

import io.epmesh.chaos.check.Result;
import io.epmesh.chaos.check.Verdict;
import io.epmesh.chaos.history.History;
import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.hosts.Commands;
import io.epmesh.chaos.hosts.Containers;
import io.epmesh.chaos.report.Report;
import io.epmesh.chaos.report.Summary;
import io.epmesh.chaos.workloads.Workload;
import io.epmesh.chaos.workloads.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The program behind `bin/chaos`. It performs a chaos run, or checks the history of an earlier run
/// again. It exits with 0 if the run is valid, 1 if it is invalid or was aborted, and 2 if it is
/// inconclusive.
final class Chaos {
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss").withZone(ZoneOffset.UTC);

    private final ChaosFlags flags;

    private Chaos(ChaosFlags flags) {
        this.flags = flags;
    }

    /// Runs the command with the flags of `bin/chaos`.
    public static void main(String[] arguments) throws Exception {
        ChaosFlags flags = new ChaosFlags(arguments);
        Chaos chaos = new Chaos(flags);
        if (flags.check.isPresent()) {
            System.exit(chaos.check(flags.check.get(), flags.from.toNanos() / 1_000));
        }
        System.exit(flags.summary.isPresent() ? summarize(flags.summary.get()) : chaos.run());
    }

    private int run() throws Exception {
        ChaosRun.Options options = flags.run;
        String name = options.seed() + "-" + STAMP.format(Instant.now());
        Path directory =
                Files.createDirectories(
                        Path.of(System.getProperty("epmesh.results"), flags.workload, name));
        System.err.printf("chaos: seed %d, results in %s%n", options.seed(), directory);
        Map<String, String> about = about(flags.workload, options, flags.nemesis);
        List<Operation> history;
        try (Containers hosts = Containers.start(options.hosts())) {
            history = new ChaosRun(options, directory, Chaos::say).run(hosts, about);
        }
        return judge(about, options.workload(), history, directory, 0);
    }

    private int check(Path directory, long from) throws IOException {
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

    private int judge(
            Map<String, String> about,
            Workload workload,
            List<Operation> history,
            Path directory,
            long from)
            throws IOException {
        List<Result> results =
                workload.checkers().stream()
                        .map(checker -> checker.check(history))
                        .map(it -> flags.limits.equals("report") ? it.withLimitsReported() : it)
                        .toList();
        Map<String, String> judged = new LinkedHashMap<>(about);
        judged.put("limits", flags.limits);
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
