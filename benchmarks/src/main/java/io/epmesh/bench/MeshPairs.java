package io.epmesh.bench;

import io.epmesh.bench.CostMeter.Cost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeoutException;
import java.util.function.ToDoubleFunction;

/// Runs the parts `rest` and `names` of [MeshBenchmark] for the [Summary], in pairs whose order
/// alternates. Each run starts a new mesh, because samples of one mesh are not independent. The
/// files are removed with the namespaces that `bin/bench summary` has made.
///
/// The late phase at rest takes minutes. So it has only one pair, whose meshes run at the same time
/// on the same hosts.
public final class MeshPairs {
    private static final int HOSTS = 10;

    private record Result(Cost cost, double nameMillis) {}

    private final Lab lab = new Lab(HOSTS);
    private final MeshBenchmark benchmark;
    private final Path epmesh;
    private final RestPhase early;
    private final RestPhase late;
    private final List<Result> peers = new ArrayList<>();
    private final List<Result> agents = new ArrayList<>();

    private MeshPairs(Path epmesh, RestPhase early, RestPhase late)
            throws IOException, InterruptedException {
        this.epmesh = epmesh;
        this.early = early;
        this.late = late;
        benchmark = new MeshBenchmark(lab, List.of("rest", "names"), early, late);
    }

    /// Measures, and prints a table of the runs in Markdown.
    ///
    /// @param args path of `epmesh`, number of pairs, seconds of rest before the early measurement,
    ///   seconds of a measurement, seconds of rest before the late measurement
    /// @throws IOException if a program cannot be started
    /// @throws InterruptedException if the thread is interrupted
    /// @throws TimeoutException if the programs of a mesh do not meet
    public static void main(String[] args)
            throws IOException, InterruptedException, TimeoutException {
        if (args.length != 5) {
            throw new IllegalArgumentException(
                    args.length + " arguments (expected: EPMESH PAIRS REST WINDOW LATE)");
        }
        RestPhase early =
                new RestPhase(MeshBenchmark.seconds(args[2]), MeshBenchmark.seconds(args[3]));
        RestPhase late = RestPhase.late(MeshBenchmark.seconds(args[4]));
        new MeshPairs(Path.of(args[0]), early, late).run(Integer.parseInt(args[1]));
    }

    private void run(int pairs) throws IOException, InterruptedException, TimeoutException {
        System.out.printf(
                "| | %s | new name: median ms, worst (number) |%n", MeshBenchmark.costHead(early));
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
        add(
                "percent of a core that one idle peer uses after " + early.label(),
                it -> it.cost().corePercent());
        measureLatePhase();
        add("ms until all hosts know a new name", Result::nameMillis);
    }

    private Cluster newPeers() throws IOException, InterruptedException {
        return new Peers(lab, HOSTS, epmesh, Files.createTempDirectory("peers"), 0, List.of());
    }

    private Cluster newAgents() throws IOException, InterruptedException {
        return new Serf(lab, HOSTS, Files.createTempDirectory("agents"));
    }

    private void measurePeers() throws IOException, InterruptedException, TimeoutException {
        peers.add(measure("epmesh", newPeers()));
    }

    private void measureAgents() throws IOException, InterruptedException, TimeoutException {
        agents.add(measure("Serf", newAgents()));
    }

    private void measureLatePhase() throws IOException, InterruptedException, TimeoutException {
        try (Cluster ours = newPeers();
                Cluster theirs = newAgents()) {
            ours.start(SpareTime::await);
            theirs.start(SpareTime::await);
            Thread.sleep(late.delay());
            CostMeter ourMeter = new CostMeter(lab, ours);
            CostMeter theirMeter = new CostMeter(lab, theirs);
            Thread.sleep(late.window());
            Cost peer = ourMeter.read();
            Cost agent = theirMeter.read();
            System.out.printf(
                    Locale.ROOT,
                    "%nAt rest, %s: a peer has %.1f MiB resident, and an agent %.1f.%n",
                    late.label(),
                    peer.residentMib(),
                    agent.residentMib());
            Summary.add(
                    "percent of a core that one idle peer uses after %s, in a mesh of %d"
                            .formatted(late.label(), HOSTS),
                    new double[] {peer.corePercent()},
                    "Serf",
                    new double[] {agent.corePercent()});
        }
    }

    private Result measure(String name, Cluster cluster)
            throws IOException, InterruptedException, TimeoutException {
        try (cluster) {
            cluster.start(SpareTime::await);
            Cost cost = benchmark.cost(cluster, early);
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
