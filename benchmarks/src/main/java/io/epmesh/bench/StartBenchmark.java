package io.epmesh.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Measures how soon a started peer answers, and how long its commands take, next to epmd and a
/// virtual machine that does nothing. Each round measures everything once. `bin/bench starts` runs
/// it in its own network namespace.
public final class StartBenchmark {
    private static final int PEER_PORT = 14_399;
    private static final int EPMD_PORT = 14_398;
    private static final String NODE = "prompt";
    private static final String EPMD_START = "epmd: start to first answer";
    private static final String PEER_START = "epmesh start: start to first answer";
    private static final Duration JOIN = Duration.ofSeconds(10);
    private static final int MAX_JOINS = 5;

    /// Time for the peer to finish what it does after its first answer.
    private static final long REST_SECONDS = 5;

    private final String epmesh;
    private final int rounds;
    private final Path directory;
    private final ProcessorTime processor = new ProcessorTime();
    private final Map<String, List<StartCost>> timings = new LinkedHashMap<>();

    private record StartCost(double wallMillis, double cpuMillis) {}

    private StartBenchmark(String epmesh, int rounds, Path directory) {
        this.epmesh = epmesh;
        this.rounds = rounds;
        this.directory = directory;
    }

    /// Measures, and prints a table in Markdown.
    ///
    /// @param args path of `epmesh`, rounds
    /// @throws IOException if a server cannot be started or does not answer
    /// @throws InterruptedException if the thread is interrupted
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length != 2) {
            throw new IllegalArgumentException(
                    args.length + " arguments (expected: EPMESH ROUNDS)");
        }
        Path directory = Files.createTempDirectory("epmesh-bench");
        try {
            String load = Machine.loadAverage();
            System.out.printf("Load average before: %s.%n%n", load);
            new StartBenchmark(args[0], Integer.parseInt(args[1]), directory).run();
        } finally {
            Leftovers.remove(directory);
        }
    }

    private void run() throws IOException, InterruptedException {
        for (int round = 1; round <= rounds; round++) {
            System.err.printf("bench: start and commands, round %d of %d%n", round, rounds);
            command("java, hello world", 0, hello());
            try (NameServer epmd =
                    started(EPMD_START, List.of("epmd", "-port", "" + EPMD_PORT), EPMD_PORT)) {
                epmd.register(1);
                command("epmd -names", 0, List.of("epmd", "-port", "" + EPMD_PORT, "-names"));
            }
            try (NameServer peer =
                    started(
                            PEER_START,
                            List.of(
                                    epmesh,
                                    "start",
                                    "--epmd-port=" + PEER_PORT,
                                    "--gossip-port=14499",
                                    "--http=off",
                                    "--data-dir=" + directory.resolve("start")),
                            PEER_PORT)) {
                peer.register(1);
                Thread.sleep(Duration.ofSeconds(REST_SECONDS));
                String port = "--epmd-port=" + PEER_PORT;
                command("epmesh names", 0, List.of(epmesh, "names", port));
                command("epmesh lookup, unknown node", 1, List.of(epmesh, "lookup", NODE, port));
                command("epmesh status", 0, List.of(epmesh, "status", port));
                command("epmesh --help", 0, List.of(epmesh, "--help"));
            }
        }
        Summary.add(
                "ms from the start to the first answer",
                wallMillis(PEER_START),
                "epmd",
                wallMillis(EPMD_START));
        try {
            if (!Summary.isRequested()) {
                joins();
            }
        } finally {
            print();
        }
    }

    /// Measures the processor time of a peer that joins a running peer over TLS. It covers a fixed
    /// period, because most of that work comes after the first EPMD answer.
    private void joins() throws IOException, InterruptedException {
        Path key = Machine.newKey(Path.of(epmesh), directory.resolve("mesh.key"));
        try (NameServer seed = withKey(key, EPMD_PORT)) {
            seed.awaitAnswer();
            for (int round = 0; round < Math.min(rounds, MAX_JOINS); round++) {
                try (NameServer peer = withKey(key, PEER_PORT)) {
                    Thread.sleep(JOIN);
                    add(
                            "epmesh start with a key and join: first 10 s",
                            JOIN.toNanos(),
                            processor.of(peer.figures().pid()));
                    if (!Files.readString(directory.resolve(PEER_PORT + ".txt"))
                            .contains("peer-up")) {
                        throw new IOException("a peer did not join within " + JOIN);
                    }
                }
            }
        }
    }

    private NameServer withKey(Path key, int port) throws IOException, InterruptedException {
        return NameServer.start(
                List.of(
                        epmesh,
                        "start",
                        "--epmd-port=" + port,
                        "--gossip-address=127.0.0.1",
                        "--gossip-port=" + (port + 100),
                        "--join=127.0.0.1:" + (EPMD_PORT + 100),
                        "--key-file=" + key,
                        "--http=127.0.0.1:0",
                        "--data-dir=" + directory.resolve("join-" + port)),
                port,
                directory.resolve(port + ".txt"));
    }

    private static List<String> hello() {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xshare:auto",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-cp",
                System.getProperty("java.class.path"),
                Hello.class.getName());
    }

    private NameServer started(String what, List<String> program, int port)
            throws IOException, InterruptedException {
        long before = System.nanoTime();
        NameServer server = NameServer.start(program, port, directory.resolve("start.txt"));
        try {
            server.awaitAnswer();
            long answered = System.nanoTime();
            add(what, answered - before, processor.of(server.figures().pid()));
            return server;
        } catch (IOException e) {
            server.close();
            throw e;
        }
    }

    private void command(String what, int exit, List<String> program)
            throws IOException, InterruptedException {
        long cpuBefore = processor.ofEnded();
        long before = System.nanoTime();
        Path log = directory.resolve("command.txt");
        int code =
                new ProcessBuilder(program)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start()
                        .waitFor();
        add(what, System.nanoTime() - before, processor.ofEnded() - cpuBefore);
        if (code != exit) {
            throw new IOException("%s: exit code %d (expected: %d)".formatted(what, code, exit));
        }
    }

    private void add(String what, long wallNanos, long cpuNanos) {
        timings.computeIfAbsent(what, _ -> new ArrayList<>())
                .add(new StartCost(wallNanos / 1e6, cpuNanos / 1e6));
    }

    private void print() {
        System.out.println("| what | N | median ms | minimum | median CPU ms | minimum |");
        System.out.println("|---|--:|--:|--:|--:|--:|");
        timings.forEach((what, all) -> {
            double[] wall = wallMillis(what);
            double[] cpu = all.stream().mapToDouble(StartCost::cpuMillis).toArray();
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %d | %,.0f | %,.0f | %,.0f | %,.0f |%n",
                    what,
                    all.size(),
                    Paired.median(wall),
                    min(wall),
                    Paired.median(cpu),
                    min(cpu));
        });
        System.out.printf(
                "%nStart to first answer, ratios to epmd within rounds, median (min..max): %s.%n",
                Paired.of(wallMillis(PEER_START), wallMillis(EPMD_START)).cell());
    }

    private double[] wallMillis(String what) {
        return timings.getOrDefault(what, List.of()).stream()
                .mapToDouble(StartCost::wallMillis)
                .toArray();
    }

    private static double min(double... values) {
        return Arrays.stream(values).min().orElseThrow();
    }
}
