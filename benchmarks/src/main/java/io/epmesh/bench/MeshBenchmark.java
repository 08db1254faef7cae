package io.epmesh.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Measures what a peer costs at rest and how soon all know of a change, in meshes of several
/// sizes, next to as many Serf agents or peers on a JGroups stack. `bin/bench mesh` runs it in its
/// own namespaces.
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
    private final Duration rest;
    private final Duration window;

    MeshBenchmark(Lab lab, List<String> parts, Duration rest, Duration window) {
        this.lab = lab;
        this.parts = parts;
        this.rest = rest;
        this.window = window;
    }

    /// What each program costs at rest. The packets and bytes are those that it sends in a second.
    record Cost(
            double corePercent,
            double residentMib,
            double privateMib,
            double packets,
            double bytes) {
        String cells() {
            return String.format(
                    Locale.ROOT,
                    "%.2f | %.1f | %.1f | %.1f | %,.0f ",
                    corePercent,
                    residentMib,
                    privateMib,
                    packets,
                    bytes);
        }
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
    /// @param args path of `epmesh`, parts separated by commas, seconds of rest before the
    ///   measurement, seconds of a measurement, how many names stay on the first host, `serf` or a
    ///   `gossip-stack` to compare with, and one or more numbers of peers
    /// @throws IOException if a program cannot be started
    /// @throws InterruptedException if the thread is interrupted
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length < 7) {
            throw new IllegalArgumentException(
                    "%d arguments (expected: EPMESH PARTS REST WINDOW NAMES AGAINST PEERS...)"
                            .formatted(args.length));
        }
        Path directory = Files.createTempDirectory("epmesh-bench");
        try {
            int[] sizes = Stream.of(args).skip(6).mapToInt(Integer::parseInt).toArray();
            Lab lab = new Lab(IntStream.of(sizes).max().orElseThrow());
            MeshBenchmark benchmark =
                    new MeshBenchmark(
                            lab,
                            List.of(args[1].split(",")),
                            Duration.ofSeconds(Long.parseLong(args[2])),
                            Duration.ofSeconds(Long.parseLong(args[3])));
            benchmark.head();
            for (int size : sizes) {
                Path own = directory.resolve("" + size);
                int names = Integer.parseInt(args[4]);
                benchmark.row(
                        "epmesh, " + size,
                        own,
                        in -> new Peers(lab, size, Path.of(args[0]), in, names, List.of()));
                String against = args[5];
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

    private void head() throws IOException {
        System.out.printf(
                "All met: s after the last start (and after the first). At rest: per peer, from %d"
                        + " s after all have met, over %d s. Known everywhere: ms, median and worst"
                        + " (number of changes), with %d s of rest before each fault. Load average"
                        + " before: %s.%n%n",
                rest.toSeconds(), window.toSeconds(), SETTLE.toSeconds(), Machine.loadAverage());
        System.out.printf(
                "| | all met: started %d ms apart | each started when a processor is idle"
                        + " | at rest: percent of a core | resident MiB | private MiB"
                        + " | packets/s sent | bytes/s sent | known everywhere: first names"
                        + " | new name | dead node | killed peer | unplugged host |%n",
                APART.toMillis());
        System.out.println("|---|" + "--:|".repeat(12));
    }

    private void row(String name, Path directory, Kind kind)
            throws IOException, InterruptedException {
        System.err.println("bench: mesh of " + name);
        String burst =
                parts.contains("burst")
                        ? cells(kind.in(directory.resolve("burst")), MeshBenchmark::burst)
                        : "";
        String paced = parts.equals(List.of("burst")) ? "" : cells(kind.in(directory), this::paced);
        System.out.printf("| %s | %s | %s |%n", name, burst, paced);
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
        return cluster.start(() -> TimeUnit.NANOSECONDS.sleep(APART.toNanos())).cell();
    }

    private String paced(Cluster cluster)
            throws IOException, InterruptedException, TimeoutException {
        String met = cluster.start(SpareTime::await).cell();
        String cost = parts.contains("rest") ? cost(cluster).cells() : "| | | | ";
        return met + " | " + cost + "| " + changes(cluster);
    }

    Cost cost(Cluster cluster) throws IOException, InterruptedException {
        int size = cluster.hosts().size();
        TimeUnit.NANOSECONDS.sleep(rest.toNanos());
        Lab.Sent sentBefore = lab.sent(size);
        long cpu = -sum(cluster, ProcessFigures::cpuNanos);
        long from = System.nanoTime();
        TimeUnit.NANOSECONDS.sleep(window.toNanos());
        Lab.Sent sent = lab.sent(size);
        cpu += sum(cluster, ProcessFigures::cpuNanos);
        double nanos = (double) (System.nanoTime() - from) * size;
        return new Cost(
                100 * cpu / nanos,
                sum(cluster, ProcessFigures::residentKib) / 1024.0 / size,
                sum(cluster, ProcessFigures::privateKib) / 1024.0 / size,
                (sent.packets() - sentBefore.packets()) * 1e9 / nanos,
                (sent.bytes() - sentBefore.bytes()) * 1e9 / nanos);
    }

    private static long sum(Cluster cluster, ToLongFunction<ProcessFigures> figure) {
        return cluster.hosts().stream().map(LabHost::figures).mapToLong(figure).sum();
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
                    TimeUnit.NANOSECONDS.sleep(SETTLE.toNanos());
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
                TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextInt(5, 40));
            }
        } catch (TimeoutException e) {
            System.err.println("bench: stopped making changes: " + e.getMessage());
        }
    }
}
