package io.epmesh.bench;

import io.epmesh.bench.CallingNodes.Calls;
import io.epmesh.bench.CallingNodes.Side;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// Measures what the restart of a peer costs a full mesh of Erlang nodes, half of which are in the
/// containers of that peer, and half in those of another.
public final class RestartBenchmark {
    /// The pause before each restart, in which the peers finish JIT-compiling after the last
    /// restart.
    private static final Duration REST = Duration.ofSeconds(5);

    /// The interval between the calls of each pair of nodes. Meshes above `LARGE_MESH` use a longer
    /// interval, or the calls would fill two cores.
    private static final int PAUSE_MILLIS = 200;

    private static final int LARGE_MESH = 20;
    private static final int LARGE_PAUSE_MILLIS = 1_000;

    /// The result of one restart. Processor times count from the stop until all calls succeed
    /// again.
    private record Round(Calls calls, double nodesMillis, double peersMillis) {}

    private final ContainerLab lab;
    private final List<LabHost> hosts;
    private final ProcessorTime clock = new ProcessorTime();

    /// @param hosts four hosts: that of the peer that keeps running, that of the peer that
    ///   restarts, and then the hosts of their nodes, in the same order
    private RestartBenchmark(ContainerLab lab, List<LabHost> hosts) {
        this.lab = lab;
        this.hosts = hosts;
    }

    /// Measures, and prints a table in Markdown.
    ///
    /// @param args number of restarts, numbers of nodes such as `2,18`, path of
    ///   `epmesh_bench_calls.erl`, and for each program the path of `epmesh` and its client's
    ///   `ebin`
    /// @throws IOException if a program cannot be started, or ends
    /// @throws InterruptedException if the thread is interrupted
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length < 5 || args.length % 2 == 0) {
            throw new IllegalArgumentException(
                    args.length + " arguments (expected: ROUNDS SIZES CALLER EPMESH EBIN...)");
        }
        int rounds = Integer.parseInt(args[0]);
        List<LabHost> hosts = new Lab(4).hosts(4, Files.createTempDirectory("epmesh-bench"));
        System.out.printf(
                "Medians of %d restarts, %d s apart. Load average before: %s.%n%n",
                rounds, REST.toSeconds(), Machine.loadAverage());
        System.out.println(
                "| program | nodes | longest pause, ms | connections ended | processor time of the"
                        + " nodes, ms | of the peers |");
        System.out.println("|---|--:|--:|--:|--:|--:|");
        for (String size : args[1].split(",", -1)) {
            for (int i = 3; i < args.length; i += 2) {
                Path epmesh = Path.of(args[i]);
                Path directory = Files.createTempDirectory("epmesh-bench");
                Machine.run(List.of("erlc", "-o", directory.toString(), args[2]));
                Path key = Machine.newKey(epmesh, directory.resolve("key.pem"));
                ContainerLab lab =
                        new ContainerLab(epmesh, args[i + 1], directory, key, hosts.getFirst());
                int count = Integer.parseInt(size);
                print(epmesh, count, new RestartBenchmark(lab, hosts).measure(count, rounds));
            }
        }
    }

    private static void print(Path epmesh, int count, List<Round> rounds) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %d | %,.0f | %d | %,.0f | %,.0f |%n",
                epmesh,
                count,
                median(rounds, it -> it.calls().longestMillis()),
                rounds.getLast().calls().ended(),
                median(rounds, Round::nodesMillis),
                median(rounds, Round::peersMillis));
    }

    private static double median(List<Round> rounds, ToDoubleFunction<Round> value) {
        return Paired.median(rounds.stream().mapToDouble(value).toArray());
    }

    private List<Round> measure(int count, int restarts) throws IOException, InterruptedException {
        Process staying = peer(0);
        Process restarted = peer(1);
        lab.awaitJoin(hosts.get(0));
        lab.awaitJoin(hosts.get(1));
        List<Side> sides =
                List.of(
                        Side.behind(hosts.get(0), hosts.get(2)),
                        Side.behind(hosts.get(1), hosts.get(3)));
        int pause = count > LARGE_MESH ? LARGE_PAUSE_MILLIS : PAUSE_MILLIS;
        CallingNodes mesh = CallingNodes.start(lab, sides, count, pause);
        List<Process> nodes = mesh.processes();
        List<Round> rounds = new ArrayList<>();
        for (int round = 0; round < restarts; round++) {
            var _ = mesh.awaitCalls();
            Thread.sleep(REST);
            var _ = mesh.awaitCalls();
            double nodesBefore = clock.millisOf(nodes);
            double peersBefore = clock.millisOf(List.of(staying));
            restarted.destroy();
            restarted.waitFor();
            restarted = peer(1);
            Calls calls = mesh.awaitCalls();
            double peers = clock.millisOf(List.of(staying, restarted)) - peersBefore;
            rounds.add(new Round(calls, clock.millisOf(nodes) - nodesBefore, peers));
        }
        for (Process each : Stream.concat(nodes.stream(), Stream.of(staying, restarted)).toList()) {
            each.destroyForcibly().waitFor();
        }
        return rounds;
    }

    private Process peer(int index) throws IOException {
        return lab.peer(hosts.get(index), hosts.get(index + 2));
    }
}
