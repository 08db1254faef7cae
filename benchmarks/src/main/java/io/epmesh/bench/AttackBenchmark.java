package io.epmesh.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.HdrHistogram.Histogram;

/// Measures what attacks do to epmd and to a peer while a client on the same host looks names up.
/// Both are restarted for each attack. `bin/bench attack` runs it in its own network namespace.
public final class AttackBenchmark {
    private static final int NAMES = 100;
    private static final int MAPPINGS = 2_000;

    /// Clients that read nothing attack this many times longer, because they fill memory slowly.
    private static final int UNREAD_TIMES = 4;

    private static final int FIRST_PORT = 14_101;
    private static final int WARM_UP_LOOKUPS = 5_000;
    private static final long SAMPLE_MILLIS = 50;

    private final Duration duration;
    private final String serverCore;
    private final Path epmesh;
    private final Path directory;
    private int nextPort = FIRST_PORT;

    private AttackBenchmark(Duration duration, String serverCore, Path epmesh) throws IOException {
        this.duration = duration;
        this.serverCore = serverCore;
        this.epmesh = epmesh;
        this.directory = Files.createTempDirectory("epmesh-bench");
    }

    /// Measures, and prints a table in Markdown.
    ///
    /// @param args milliseconds per attack, core of the servers, path of `epmesh`, which attacks
    ///   (`epmd`, `unread`, or empty for both)
    /// @throws IOException if a server cannot be started
    /// @throws InterruptedException if the thread is interrupted
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length != 4) {
            throw new IllegalArgumentException(
                    args.length + " arguments (expected: MILLIS SERVER-CORE EPMESH PART)");
        }
        AttackBenchmark benchmark =
                new AttackBenchmark(
                        Duration.ofMillis(Long.parseLong(args[0])), args[1], Path.of(args[2]));
        try {
            benchmark.run(args[3]);
        } finally {
            benchmark.clean();
        }
    }

    private void run(String part) throws IOException, InterruptedException {
        System.out.printf(
                Locale.ROOT,
                "%.0f s per attack, %d names; for unread answers, %.0f s and %,d mappings."
                        + " Lookups by one client on the same host, with a pause of 0.5 ms between"
                        + " them. Load average before: %s.%n%n",
                duration.toMillis() / 1e3,
                NAMES,
                duration.toMillis() / 1e3 * UNREAD_TIMES,
                MAPPINGS,
                Machine.loadAverage());
        System.out.println(
                "| attack | server | tried | held | ended | lookups/s | p99 ms | failed |"
                        + " names kept | RSS MiB before, peak, after | CPU |");
        System.out.println("|---|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|");
        if (!part.equals("unread")) {
            for (Attack attack : Attack.all()) {
                System.out.println(row(attack, "epmd"));
                System.out.println(row(attack, "epmesh"));
            }
        }
        if (!part.equals("epmd")) {
            for (Attack attack : Attack.unread()) {
                System.out.println(row(attack, "epmesh"));
            }
        }
    }

    private String row(Attack attack, String name) throws IOException, InterruptedException {
        System.err.printf("bench: %s against %s%n", attack.title(), name);
        int port = nextPort++;
        try (NameServer server = NameServer.start(command(attack, name, port), port, log(port))) {
            server.register(NAMES);
            if (attack.then() == Attack.Then.LEAVE_UNREAD) {
                server.map(MAPPINGS, epmesh.toString(), directory);
            }
            LocalClient client = new LocalClient(port, NAMES);
            for (int i = 0; i < WARM_UP_LOOKUPS; i++) {
                boolean _ = client.isFound(i % NAMES);
            }
            long before = server.figures().residentKib();
            long cpuBefore = server.figures().cpuNanos();
            long from = System.nanoTime();
            Thread clientThread = Thread.ofPlatform().name("client").start(client);
            CompletableFuture<Swarm.Tally> swarm =
                    CompletableFuture.supplyAsync(() -> attack(attack, port));
            long max = before;
            while (!isDone(swarm)) {
                max = Math.max(max, residentKib(server));
            }
            client.stop();
            clientThread.join();
            double seconds = (System.nanoTime() - from) / 1e9;
            boolean alive = server.isAlive();
            long after = residentKib(server);
            double cpu = alive ? (server.figures().cpuNanos() - cpuBefore) / 1e9 / seconds : 0;
            long kept = 0;
            for (int i = 0; alive && i < NAMES; i++) {
                kept += server.holds(i) && client.isFound(i) ? 1 : 0;
            }
            Swarm.Tally tally = swarm.join();
            return String.format(
                    Locale.ROOT,
                    "| %s | %s | %,d | %,d | %,d | %,.0f | %s | %,d | %d | %.1f, %.1f, %s | %s |",
                    attack.title(),
                    name,
                    tally.tried(),
                    tally.held(),
                    tally.ended(),
                    client.latency().getTotalCount() / seconds,
                    p99Cell(client.latency()),
                    client.failures(),
                    kept,
                    before / 1024.0,
                    max / 1024.0,
                    alive ? String.format(Locale.ROOT, "%.1f", after / 1024.0) : "ended",
                    alive ? String.format(Locale.ROOT, "%.0f %%", cpu * 100) : "ended");
        }
    }

    /// A server under attack may answer so few lookups that the percentile would be the worst one.
    private static String p99Cell(Histogram nanos) {
        return nanos.getTotalCount() < 100
                ? "too few"
                : String.format(Locale.ROOT, "%.1f", nanos.getValueAtPercentile(99) / 1e6);
    }

    /// The server's memory in KiB; 0 if it has ended.
    private static long residentKib(NameServer server) {
        try {
            return server.figures().residentKib();
        } catch (UncheckedIOException ended) {
            return 0;
        }
    }

    private Swarm.Tally attack(Attack attack, int port) {
        boolean unread = attack.then() == Attack.Then.LEAVE_UNREAD;
        try {
            return Swarm.run(
                    attack,
                    attack.at() == Attack.Port.HTTP ? httpPort(port) : port,
                    duration.multipliedBy(unread ? UNREAD_TIMES : 1));
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /// Waits briefly for the attack to end, and returns whether it has.
    private static boolean isDone(CompletableFuture<?> swarm) throws InterruptedException {
        try {
            Object _ = swarm.get(SAMPLE_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException notYet) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("the attack failed", e.getCause());
        }
    }

    private List<String> command(Attack attack, String name, int port) {
        List<String> command = new ArrayList<>(List.of("taskset", "-c", serverCore));
        command.addAll(List.of("prlimit", "--nofile=" + attack.openFiles()));
        command.addAll(
                name.equals("epmd")
                        ? List.of("epmd", "-port", Integer.toString(port))
                        : List.of(
                                epmesh.toString(),
                                "start",
                                "--epmd-port",
                                Integer.toString(port),
                                "--gossip-port",
                                "0",
                                "--http",
                                "127.0.0.1:" + httpPort(port),
                                "--data-dir",
                                directory.resolve("data-" + port).toString()));
        return command;
    }

    private static int httpPort(int port) {
        return port + 1_000;
    }

    private Path log(int port) {
        return directory.resolve("log-" + port + ".txt");
    }

    private void clean() throws IOException {
        Leftovers.remove(directory);
    }
}
