package io.epmesh.bench;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// Measures how long a peer takes to join a mesh of three with a key, and what its members notice,
/// with and without unauthenticated clients attacking the seed's gossip port. `bin/bench strangers`
/// runs it in its own network namespace.
public final class StrangersBenchmark {
    private static final long WATCH_MILLIS = 50;
    private static final long REST_SECONDS = 3;

    /// Multiplies the number of silent clients, so that a peer cannot keep all their connections.
    private static final int CROWD = 10;

    private final MeshOfThree mesh;
    private final int joins;
    private int next = 4;

    private record Scenario(String name, List<Attacker> kinds) {}

    private StrangersBenchmark(MeshOfThree mesh, int joins) {
        this.mesh = mesh;
        this.joins = joins;
    }

    /// Measures, and prints a table in Markdown.
    ///
    /// @param args path of `epmesh`, number of joins
    /// @throws IOException if a peer cannot be started, or does not join
    /// @throws InterruptedException if the thread is interrupted
    /// @throws GeneralSecurityException if no foreign certificate can be made
    public static void main(String[] args)
            throws IOException, InterruptedException, GeneralSecurityException {
        if (args.length != 2) {
            throw new IllegalArgumentException(args.length + " arguments (expected: EPMESH JOINS)");
        }
        try (MeshOfThree mesh = MeshOfThree.start(Path.of(args[0]))) {
            new StrangersBenchmark(mesh, Integer.parseInt(args[1])).run();
        }
    }

    private void run() throws IOException, InterruptedException, GeneralSecurityException {
        Attacker.AttackMaterial material =
                new Attacker.AttackMaterial(record(), ForeignIdentity.make());
        System.out.printf(
                "%d joins per row: from the first EPMD answer of a fourth peer until all four see"
                        + " each other up. Checked every %d ms: whether all members see each other"
                        + " up, and how long one has not heard from another. Memory is the seed's,"
                        + " resident.%n%n",
                joins, WATCH_MILLIS);
        System.out.println(
                "| strangers at a time | join, median ms | longest ms | checks | with a peer not up"
                        + " | longest silence ms | MiB before | MiB after |");
        System.out.println("|---|--:|--:|--:|--:|--:|--:|--:|");
        List<Scenario> scenarios = new ArrayList<>(List.of(new Scenario("none", List.of())));
        for (Attacker kind : Attacker.values()) {
            scenarios.add(
                    new Scenario(
                            "%,d %s".formatted(kind.count(), kind.name().toLowerCase(Locale.ROOT)),
                            List.of(kind)));
        }
        scenarios.add(
                new Scenario(
                        "%,d silent".formatted(CROWD * Attacker.SILENT.count()),
                        Collections.nCopies(CROWD, Attacker.SILENT)));
        scenarios.add(
                new Scenario(
                        "all kinds, %,d"
                                .formatted(
                                        Stream.of(Attacker.values())
                                                .mapToInt(Attacker::count)
                                                .sum()),
                        List.of(Attacker.values())));
        scenarios.add(new Scenario("none, again", List.of()));
        for (Scenario each : scenarios) {
            System.err.println("bench: " + each.name());
            System.out.println(measure(each, material));
        }
    }

    /// What a peer sends to another when it joins.
    private List<byte[]> record() throws IOException, InterruptedException {
        try (Eavesdropper eavesdropper = Eavesdropper.before(MeshOfThree.gossip(1))) {
            double _ = join(eavesdropper.address());
            return eavesdropper.recorded();
        }
    }

    private String measure(Scenario scenario, Attacker.AttackMaterial material)
            throws IOException, InterruptedException {
        ProcessFigures seed = mesh.peers().getFirst().figures();
        double before = seed.residentKib() / 1024.0;
        double[] millis = new double[joins];
        Watch watch = new Watch();
        try (BackgroundAttack _ =
                new BackgroundAttack(scenario.kinds(), MeshOfThree.gossip(1), material)) {
            Thread looking = Thread.ofVirtual().name("watch").start(watch);
            Thread.sleep(Duration.ofSeconds(REST_SECONDS));
            for (int i = 0; i < joins; i++) {
                millis[i] = join(MeshOfThree.gossip(1));
            }
            looking.interrupt();
            looking.join();
        }
        Thread.sleep(Duration.ofSeconds(REST_SECONDS));
        Arrays.sort(millis);
        return String.format(
                Locale.ROOT,
                "| %s | %.0f | %.0f | %,d | %,d | %,d | %.1f | %.1f |",
                scenario.name(),
                millis[joins / 2],
                millis[joins - 1],
                watch.looks,
                watch.notAllUp,
                watch.longestSilence,
                before,
                seed.residentKib() / 1024.0);
    }

    /// Starts a fourth peer and stops it again.
    ///
    /// @return milliseconds from its first answer until all peers see it
    private double join(InetSocketAddress seed) throws IOException, InterruptedException {
        int number = next++;
        double millis;
        try (NameServer _ = mesh.startPeer(number, "key", seed)) {
            long before = System.nanoTime();
            mesh.awaitAllUp(4);
            mesh.awaitUp(number, 4);
            millis = (System.nanoTime() - before) / 1e6;
        }
        mesh.awaitAllUp(3);
        return millis;
    }

    /// Checks what the members see of each other until interrupted. Read the results after that.
    private static final class Watch implements Runnable {
        private long looks;
        private long notAllUp;
        private long longestSilence;

        @Override
        public void run() {
            try {
                while (true) {
                    for (int number = 1; number <= 3; number++) {
                        looks++;
                        if (MeshOfThree.up(number) < 3) {
                            notAllUp++;
                        }
                        longestSilence =
                                Math.max(longestSilence, MeshOfThree.longestSilenceMillis(number));
                    }
                    Thread.sleep(WATCH_MILLIS);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
