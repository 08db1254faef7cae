package io.epmesh.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;

/// Measures how fast ten peers notice that one of them is frozen or cut off, and agree when it is
/// back. `bin/bench faults` runs it in its own namespaces.
public final class FaultBenchmark {
    /// The target for convergence after a fault, in ms. The other rows have no fixed target: they
    /// are compared with Serf in `bin/bench mesh`.
    private static final String HEAL_GOAL = "≤ 10,000";

    private static final int HOSTS = 10;
    private static final Duration SETTLE = Duration.ofSeconds(2);
    private static final int BRIDGE_NAMES = 30;

    private FaultBenchmark() {}

    /// Measures, and prints a table in Markdown.
    ///
    /// @param args rounds, path of `epmesh`
    /// @throws IOException if a program cannot be started
    /// @throws InterruptedException if the thread is interrupted
    /// @throws TimeoutException if the peers do not agree within a minute
    public static void main(String[] args)
            throws IOException, InterruptedException, TimeoutException {
        if (args.length != 2) {
            throw new IllegalArgumentException(
                    args.length + " arguments (expected: ROUNDS EPMESH)");
        }
        Path directory = Files.createTempDirectory("epmesh-bench");
        try {
            String load = Machine.loadAverage();
            System.out.printf("Load average before: %s%n%n", load);
            run(Integer.parseInt(args[0]), Path.of(args[1]), directory);
        } finally {
            Leftovers.remove(directory);
        }
    }

    private static LabHost host(Peers mesh, int round) {
        return mesh.hosts().get(round % HOSTS);
    }

    private static void run(int rounds, Path epmesh, Path directory)
            throws IOException, InterruptedException, TimeoutException {
        Figure frozen = new Figure("peer stopped (SIGSTOP) → orphaned on 9", "");
        Figure unplugged = new Figure("host unplugged → orphaned on 9", "");
        Figure muted = new Figure("host muted, still receiving → orphaned on 9", "");
        Figure plugged = new Figure("one host back → all 10 equal", HEAL_GOAL);
        Figure healed = new Figure("split in half for 8 s, healed → all 10 equal", HEAL_GOAL);
        Figure around = new Figure("bridge: registration → event on all 10", "");
        Figure gone = new Figure("bridge: node's connection ends → event on all 10", "");
        Figure bridged = new Figure("bridge healed → all 10 equal", HEAL_GOAL);
        long alarms = 0;
        try (Peers mesh = new Peers(new Lab(HOSTS), HOSTS, epmesh, directory, 0, List.of())) {
            var _ = mesh.start(SpareTime::await);
            for (int round = 0; round < rounds; round++) {
                Thread.sleep(SETTLE);
                mesh.freeze(host(mesh, round), frozen);
                mesh.unplug(host(mesh, round + 3), unplugged, plugged);
                mesh.mute(host(mesh, round + 6), muted, plugged);
                mesh.part(Duration.ofSeconds(8), healed);
                if (round == 0) {
                    alarms = mesh.bridge(BRIDGE_NAMES, around, gone, bridged);
                }
            }
        }
        Figure.head();
        List.of(frozen, unplugged, muted, plugged, healed, around, gone, bridged)
                .forEach(Figure::print);
        System.out.printf("%nOrphans seen under the bridge fault (expected: 0): %d%n", alarms);
    }
}
