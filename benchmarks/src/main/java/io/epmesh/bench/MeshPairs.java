package io.epmesh.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.ToDoubleFunction;

/// Runs the parts `rest` and `names` of [MeshBenchmark] for the [Summary], in pairs whose order
/// alternates. Each run starts a new mesh, because samples of one mesh are not independent. The
/// files are removed with the namespaces that `bin/bench summary` has made.
public final class MeshPairs {
    private static final int HOSTS = 10;

    private record Result(MeshBenchmark.Cost cost, double nameMillis) {}

    private final Lab lab = new Lab(HOSTS);
    private final MeshBenchmark benchmark;
    private final Path epmesh;
    private final List<Result> peers = new ArrayList<>();
    private final List<Result> agents = new ArrayList<>();

    private MeshPairs(Path epmesh, Duration rest, Duration window)
            throws IOException, InterruptedException {
        this.epmesh = epmesh;
        benchmark = new MeshBenchmark(lab, List.of("rest", "names"), rest, window);
    }

    /// Measures, and prints a table of the runs in Markdown.
    ///
    /// @param args path of `epmesh`, number of pairs, seconds of rest, seconds of a measurement
    /// @throws IOException if a program cannot be started
    /// @throws InterruptedException if the thread is interrupted
    /// @throws TimeoutException if the programs of a mesh do not meet
    public static void main(String[] args)
            throws IOException, InterruptedException, TimeoutException {
        if (args.length != 4) {
            throw new IllegalArgumentException(
                    args.length + " arguments (expected: EPMESH PAIRS REST WINDOW)");
        }
        Duration rest = Duration.ofSeconds(Long.parseLong(args[2]));
        Duration window = Duration.ofSeconds(Long.parseLong(args[3]));
        new MeshPairs(Path.of(args[0]), rest, window).run(Integer.parseInt(args[1]));
    }

    private void run(int pairs) throws IOException, InterruptedException, TimeoutException {
        System.out.println(
                "| | at rest: percent of a core | resident MiB | private MiB | packets/s sent"
                        + " | bytes/s sent | new name: median ms, worst (number) |");
        System.out.println("|---|" + "--:|".repeat(6));
        for (int pair = 0; pair < pairs; pair++) {
            if (pair % 2 == 0) {
                measurePeers();
                measureAgents();
            } else {
                measureAgents();
                measurePeers();
            }
        }
        add("MiB of resident memory of one idle peer", it -> it.cost().residentMib());
        add("percent of a core that one idle peer uses", it -> it.cost().corePercent());
        add("ms until all hosts know a new name", Result::nameMillis);
    }

    private void measurePeers() throws IOException, InterruptedException, TimeoutException {
        Path directory = Files.createTempDirectory("peers");
        peers.add(measure("epmesh", new Peers(lab, HOSTS, epmesh, directory, 0, List.of())));
    }

    private void measureAgents() throws IOException, InterruptedException, TimeoutException {
        agents.add(measure("Serf", new Serf(lab, HOSTS, Files.createTempDirectory("agents"))));
    }

    private Result measure(String name, Cluster cluster)
            throws IOException, InterruptedException, TimeoutException {
        try (cluster) {
            cluster.start(SpareTime::await);
            MeshBenchmark.Cost cost = benchmark.cost(cluster);
            Figure known = new Figure();
            benchmark.names(cluster, new Figure(), known, new Figure());
            System.out.printf("| %s | %s| %s |%n", name, cost.cells(), known.cell());
            return new Result(cost, known.medianMillis());
        }
    }

    private void add(String what, ToDoubleFunction<Result> value) throws IOException {
        Summary.add(
                what + ", in a mesh of " + HOSTS,
                peers.stream().mapToDouble(value).toArray(),
                "Serf",
                agents.stream().mapToDouble(value).toArray());
    }
}
