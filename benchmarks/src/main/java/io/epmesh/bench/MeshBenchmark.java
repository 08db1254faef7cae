package io.epmesh.bench;

import io.epmesh.bench.CostMeter.Cost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures what a peer costs at rest and how soon all know of a change, in meshes of several
/// sizes, next to as many Serf agents or peers on a JGroups stack. `bin/bench mesh` runs it in its
/// own namespaces.
///
/// Each program runs in its own network namespace and encrypts its traffic. A peer's client lives
/// in the same namespace, so no fault of the network separates the two. A change has arrived when
/// the last client has read its event; nothing polls.
public final class MeshBenchmark {
    /// The interval between two starts, if the benchmark does not wait for an idle processor.
    private static final Duration APART = Duration.ofMillis(300);

    /// The pause before a fault. A peer that was just restarted is still busy, and here it slows
    /// the others down, because they all share one machine's processors.
    private static final Duration SETTLE = Duration.ofSeconds(10);

    /// After this many changes that never arrived, no more are made.
    private static final int MAX_MISSED = 3;

    private final Lab lab;
    private final List<String> parts;
    private final RestPhase early;
    private final RestPhase late;
    private final Duration window;

    /// @param early its window is also the time for which names are registered
    MeshBenchmark(Lab lab, List<String> parts, RestPhase early, RestPhase late) {
        this.lab = lab;
        this.parts = parts;
        this.early = early;
        this.late = late;
        this.window = early.window();
    }

    /// Prepares a mesh with its files in a directory.
    private interface Kind {
        Cluster in(Path directory) throws IOException, InterruptedException;
    }

    /// Measures a mesh, and returns cells of its row.
    private interface Measurement {
        String of(Cluster cluster) throws IOException, InterruptedException, TimeoutException;
    }

    /// Something that is done to one host after another.
    private interface Change {
        void to(LabHost host) throws IOException, InterruptedException, TimeoutException;
    }

    /// Measures, and prints a table in Markdown.
    ///
    /// @param args path of `epmesh`, parts separated by commas, seconds of rest before the early
    ///   measurement, seconds of a measurement, seconds of rest before the late measurement, how
    ///   many names stay on the first host, `serf` or a `gossip-stack` to compare with, and one or
    ///   more numbers of peers
    /// @throws IOException if a program cannot be started
    /// @throws InterruptedException if the thread is interrupted
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length < 8) {
            throw new IllegalArgumentException(
                    "%d arguments (expected: EPMESH PARTS REST WINDOW LATE NAMES AGAINST PEERS...)"
                            .formatted(args.length));
        }
        Path directory = Files.createTempDirectory("epmesh-bench");
        try {
            int[] sizes = Stream.of(args).skip(7).mapToInt(Integer::parseInt).toArray();
            Lab lab = new Lab(IntStream.of(sizes).max().orElseThrow());
            MeshBenchmark benchmark =
                    new MeshBenchmark(
                            lab,
                            List.of(args[1].split(",")),
                            new RestPhase(seconds(args[2]), seconds(args[3])),
                            RestPhase.late(seconds(args[4])));
            benchmark.head();
            for (int size : sizes) {
                Path own = directory.resolve("" + size);
                int names = Integer.parseInt(args[5]);
                benchmark.row(
                        "epmesh, " + size,
                        own,
                        in -> new Peers(lab, size, Path.of(args[0]), in, names, List.of()));
                String against = args[6];
                if (against.equals("serf")) {
                    benchmark.row(
                            "Serf, " + size, own.resolve(against), in -> new Serf(lab, size, in));
                } else {
                    List<String> flags = List.of("--gossip-stack", against);
                    benchmark.row(
                            "epmesh over %s, %d".formatted(against, size),
                            own.resolve(against),
                            in -> new Peers(lab, size, Path.of(args[0]), in, names, flags));
                }
            }
        } finally {
            Leftovers.remove(directory);
        }
    }

    static Duration seconds(String argument) {
        return Duration.ofSeconds(Long.parseLong(argument));
    }

    private void head() throws IOException {
        System.out.printf(
                "All met: s after the last start (and after the first). At rest: per peer, in s"
                        + " after all have met. Known everywhere: ms, median and worst"
                        + " (number of changes), with %d s of rest before each fault. Load average"
                        + " before: %s.%n%n",
                SETTLE.toSeconds(), Machine.loadAverage());
        System.out.printf(
                "| | all met: started %d ms apart | each started when a processor is idle"
                        + " | %s | known everywhere: first names"
                        + " | new name | dead node | killed peer | unplugged host | %s |%n",
                APART.toMillis(), costHead(early), costHead(late));
        System.out.println("|---|" + "--:|".repeat(17));
    }

    /// The headings of [Cost#cells].
    static String costHead(RestPhase phase) {
        return "at rest, "
                + phase.label()
                + ": percent of a core | resident MiB | private MiB | packets/s sent"
                + " | bytes/s sent";
    }

    private void row(String name, Path directory, Kind kind)
            throws IOException, InterruptedException {
        System.err.println("bench: mesh of " + name);
        String burst =
                parts.contains("burst")
                        ? cells(kind.in(directory.resolve("burst")), MeshBenchmark::burst)
                        : "";
        String paced =
                parts.equals(List.of("burst"))
                        ? " |".repeat(10)
                        : cells(kind.in(directory), this::paced);
        String rested =
                parts.contains("rest")
                        ? cells(kind.in(directory.resolve("late")), this::lateCost)
                        : "";
        System.out.printf("| %s | %s | %s | %s |%n", name, burst, paced, rested);
    }

    /// Measures one mesh and ends it. If it fails, the others still run.
    private static String cells(Cluster cluster, Measurement measurement)
            throws InterruptedException {
        try (cluster) {
            return measurement.of(cluster);
        } catch (TimeoutException e) {
            return "**never**: " + e.getMessage();
        } catch (IOException | UncheckedIOException e) {
            return "**failed**: " + e.getMessage();
        }
    }

    private static String burst(Cluster cluster)
            throws IOException, InterruptedException, TimeoutException {
        return cluster.start(() -> Thread.sleep(APART)).cell();
    }

    private String paced(Cluster cluster)
            throws IOException, InterruptedException, TimeoutException {
        String met = cluster.start(SpareTime::await).cell();
        String cost = parts.contains("rest") ? cost(cluster, early).cells() : "| | | | ";
        return met + " | " + cost + "| " + changes(cluster);
    }

    /// Needs a new mesh, because the other parts make the peers work, and restart some of them.
    private String lateCost(Cluster cluster)
            throws IOException, InterruptedException, TimeoutException {
        cluster.start(SpareTime::await);
        return cost(cluster, late).cells();
    }

    /// Measures a cluster whose programs have just met.
    Cost cost(Cluster cluster, RestPhase phase) throws IOException, InterruptedException {
        Thread.sleep(phase.delay());
        CostMeter meter = new CostMeter(lab, cluster);
        Thread.sleep(phase.window());
        return meter.read();
    }

    private String changes(Cluster cluster) throws IOException, InterruptedException {
        Figure first = new Figure();
        Figure known = new Figure();
        Figure ended = new Figure();
        Figure killed = new Figure();
        Figure unplugged = new Figure();
        if (parts.contains("names")) {
            names(cluster, first, known, ended);
        }
        if (parts.contains("kills")) {
            faults(cluster, killed, host -> cluster.kill(host, killed));
        }
        if (parts.contains("unplugs")) {
            faults(cluster, unplugged, host -> cluster.unplug(host, unplugged, new Figure()));
        }
        return String.join(
                " | ", first.cell(), known.cell(), ended.cell(), killed.cell(), unplugged.cell());
    }

    /// The first names get their own figure, because all peers are still JIT-compiling then.
    void names(Cluster cluster, Figure first, Figure known, Figure ended)
            throws IOException, InterruptedException {
        repeat(cluster, window, first, host -> cluster.name(host, first, new Figure()));
        repeat(cluster, window, known, host -> cluster.name(host, known, ended));
    }

    private void faults(Cluster cluster, Figure figure, Change fault)
            throws IOException, InterruptedException {
        repeat(
                cluster,
                window.multipliedBy(2),
                figure,
                host -> {
                    Thread.sleep(SETTLE);
                    fault.to(host);
                });
    }

    /// Changes one host after another for a time, or until too many changes never arrived.
    private static void repeat(Cluster cluster, Duration time, Figure figure, Change change)
            throws IOException, InterruptedException {
        long from = System.nanoTime();
        try {
            for (int i = 0;
                    System.nanoTime() - from < time.toNanos() && figure.missed() < MAX_MISSED;
                    i++) {
                change.to(cluster.hosts().get(i % cluster.hosts().size()));
                Thread.sleep(ThreadLocalRandom.current().nextInt(5, 40));
            }
        } catch (TimeoutException e) {
            System.err.println("bench: stopped making changes: " + e.getMessage());
        }
    }
}
