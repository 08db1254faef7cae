package io.epmesh.chaos;

import io.epmesh.chaos.nemesis.Fault;
import io.epmesh.chaos.workloads.Workload;
import io.epmesh.chaos.workloads.Workloads;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/// The checked flags of `bin/chaos`, whose header describes them.
final class ChaosFlags {
    private static final String TIME = "\\d{1,5}[smh]";

    private final Map<String, String> unread = new HashMap<>();
    final Optional<Path> check;
    final Optional<Path> summary;
    final Duration from;

    /// `decide` if a missed time limit makes the run invalid, `report` if it is only reported.
    final String limits;

    final String workload;
    final String nemesis;
    final ChaosRun.Options run;

    /// @throws IllegalArgumentException names the flag, its value and what is expected
    ChaosFlags(String... words) {
        for (int i = 0; i < words.length; i += 2) {
            require(i + 1 < words.length, words[i] + ": no value");
            unread.put(words[i], words[i + 1]);
        }
        check = Optional.ofNullable(unread.remove("--check")).map(Path::of);
        summary = Optional.ofNullable(unread.remove("--summary")).map(Path::of);
        check.ifPresent(it ->
                require(
                        Files.exists(it.resolve("history.jsonl")),
                        "--check: no history.jsonl in " + it));
        summary.ifPresent(it -> require(Files.isDirectory(it), "--summary: no directory " + it));
        require(check.isPresent() || !unread.containsKey("--from"), "--from: only with --check");
        require(
                isRun() || !unread.containsKey("--stack"),
                "--stack: only for a new run; a history names its stack");
        from = Duration.parse("PT" + take("--from", "0s", TIME, "as 40s, 4m or 1h"));
        limits = take("--limits", "decide", "decide|report", "decide or report");
        workload = take("--workload", "mixed", ".+", "a workload");
        nemesis = take("--nemesis", "all", ".+", "all, or kinds of faults");
        run = options(Workloads.named(workload));
        require(unread.isEmpty(), "unknown flag " + String.join(" ", unread.keySet()));
    }

    /// Validates the flags for `bin/chaos`, and exits with 2 if they are invalid. Prints `run` if
    /// the script must start Docker, or `read` if the flags only ask to read earlier results.
    public static void main(String[] words) {
        try {
            System.out.println(new ChaosFlags(words).isRun() ? "run" : "read");
        } catch (IllegalArgumentException e) {
            System.err.println("chaos: " + e.getMessage());
            System.exit(2);
        }
    }

    private boolean isRun() {
        return check.isEmpty() && summary.isEmpty();
    }

    private ChaosRun.Options options(Workload chosen) {
        Set<Fault.Kind> kinds = nemesis.equals("all") ? chosen.faults() : Fault.Kind.parse(nemesis);
        require(
                chosen.faults().containsAll(kinds),
                "--nemesis: %s (expected for %s: some of %s)"
                        .formatted(
                                nemesis,
                                workload,
                                chosen.faults().stream().map(Fault.Kind::word).toList()));
        String anySeed = Integer.toString(new Random().nextInt(1 << 30));
        return new ChaosRun.Options(
                chosen,
                Integer.parseInt(take("--hosts", "10", "[3-9]|1\\d|20", "3..20")),
                Duration.parse("PT" + take("--time", "4m", "(?!0+\\D)" + TIME, "as 40s, 4m or 1h")),
                Long.parseLong(take("--seed", anySeed, "\\d{1,18}", "up to 18 digits")),
                kinds,
                take("--stack", "default", "default|tcp", "default or tcp"));
    }

    private String take(String flag, String byDefault, String pattern, String expected) {
        String value = Objects.requireNonNullElse(unread.remove(flag), byDefault);
        require(value.matches(pattern), "%s: %s (expected: %s)".formatted(flag, value, expected));
        return value;
    }

    private static void require(boolean condition, String complaint) {
        if (!condition) {
            throw new IllegalArgumentException(complaint);
        }
    }
}
