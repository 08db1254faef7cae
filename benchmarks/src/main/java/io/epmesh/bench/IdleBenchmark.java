package io.epmesh.bench;

import io.epmesh.bench.CallingNodes.Side;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Measures what a full mesh of Erlang nodes on two hosts costs while no application sends
/// anything: with Erlang's epmd, and in containers that connect through two peers.
public final class IdleBenchmark {
    /// The wait after the last connection, in which the peers finish compiling.
    private static final Duration SETTLE = Duration.ofSeconds(15);

    /// The measurement covers a whole interval of Erlang's ticks, which are part of the cost.
    private static final Duration WINDOW = Duration.ofSeconds(15);

    private static final int NO_CALLS_MILLIS = 86_400_000;

    private final List<LabHost> hosts = new Lab(4).hosts(4, temporary());
    private final ProcessorTime clock = new ProcessorTime();
    private final String caller;

    private IdleBenchmark(String caller) throws IOException, InterruptedException {
        this.caller = caller;
    }

    /// Measures, and prints a table in Markdown.
    ///
    /// @param args numbers of nodes such as `10,28`, path of `epmesh_bench_calls.erl`, and for each
    ///   program the path of `epmesh` and its client's `ebin`
    /// @throws IOException if a program cannot be started, or ends
    /// @throws InterruptedException if the thread is interrupted
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length < 4 || args.length % 2 != 0) {
            throw new IllegalArgumentException(
                    args.length + " arguments (expected: SIZES CALLER EPMESH EBIN...)");
        }
        IdleBenchmark benchmark = new IdleBenchmark(args[1]);
        System.out.printf(
                "Totals of both hosts over %d s. Load average before: %s.%n%n",
                WINDOW.toSeconds(), Machine.loadAverage());
        System.out.println(
                "| program | nodes | percent of a core: the nodes | the peers or epmds |"
                        + " private MiB: the nodes | the peers or epmds |");
        System.out.println("|---|--:|--:|--:|--:|--:|");
        for (String size : args[0].split(",", -1)) {
            int count = Integer.parseInt(size);
            benchmark.withEpmd(benchmark.lab(args[2], args[3]), count);
            for (int i = 2; i < args.length; i += 2) {
                benchmark.withPeers(benchmark.lab(args[i], args[i + 1]), count);
            }
        }
    }

    private static Path temporary() throws IOException {
        return Files.createTempDirectory("epmesh-bench");
    }

    private ContainerLab lab(String epmesh, String client)
            throws IOException, InterruptedException {
        Path directory = temporary();
        Machine.run(List.of("erlc", "-o", directory.toString(), caller));
        Path key = Machine.newKey(Path.of(epmesh), directory.resolve("key.pem"));
        return new ContainerLab(Path.of(epmesh), client, directory, key, hosts.getFirst());
    }

    private void withEpmd(ContainerLab lab, int count) throws IOException, InterruptedException {
        List<Process> epmds = new ArrayList<>();
        List<Side> sides = new ArrayList<>();
        for (LabHost host : hosts.subList(2, 4)) {
            epmds.add(lab.start(host, List.of("epmd")));
            String await = "until epmd -names >/dev/null 2>&1; do sleep 0.1; done";
            Machine.run(host.inside(List.of("timeout", "2m", "sh", "-c", await)));
            sides.add(new Side(host, host.address(), ContainerLab.ERL));
        }
        measure("epmd", CallingNodes.start(lab, sides, count, NO_CALLS_MILLIS), epmds);
    }

    private void withPeers(ContainerLab lab, int count) throws IOException, InterruptedException {
        List<Process> peers = new ArrayList<>();
        List<Side> sides = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            peers.add(lab.peer(hosts.get(i), hosts.get(i + 2)));
            sides.add(Side.behind(hosts.get(i), hosts.get(i + 2)));
        }
        lab.awaitJoin(hosts.get(0));
        lab.awaitJoin(hosts.get(1));
        measure("" + lab.epmesh(), CallingNodes.start(lab, sides, count, NO_CALLS_MILLIS), peers);
    }

    /// Prints a row, and ends the processes.
    private void measure(String program, CallingNodes mesh, List<Process> servers)
            throws IOException, InterruptedException {
        List<Process> nodes = mesh.processes();
        Thread.sleep(SETTLE);
        double nodesBefore = clock.millisOf(nodes);
        double serversBefore = clock.millisOf(servers);
        Thread.sleep(WINDOW);
        double percent = 100.0 / WINDOW.toMillis();
        System.out.printf(
                Locale.ROOT,
                "| %s | %d | %.1f | %.1f | %,.0f | %,.0f |%n",
                program,
                nodes.size(),
                (clock.millisOf(nodes) - nodesBefore) * percent,
                (clock.millisOf(servers) - serversBefore) * percent,
                privateMib(nodes),
                privateMib(servers));
        if (mesh.awaitCalls().ended() > 0) {
            throw new IOException("connections have ended, so the last row is wrong");
        }
        for (Process each : Stream.concat(nodes.stream(), servers.stream()).toList()) {
            each.destroyForcibly().waitFor();
        }
    }

    private static double privateMib(List<Process> processes) {
        return processes.stream().mapToLong(it -> new ProcessFigures(it.pid()).privateKib()).sum()
                / 1024.0;
    }
}
