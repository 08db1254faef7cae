package io.epmesh.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Compares the relay, and the trunk between two relays, with HAProxy in TCP mode, with and without
/// TLS, and with a direct connection. Each round measures all of them, in a new order. `bin/bench
/// relay` runs it in its own network namespace, on the loader's core; the programs in between have
/// the other core.
public final class RelayBenchmark {
    private static final int HAPROXY_PORT = 14_051;
    private static final int SPLICING_PORT = 14_052;
    private static final int ENCRYPTING_PORT = 14_053;
    private static final int DECRYPTING_PORT = 14_054;

    private RelayBenchmark() {}

    /// Measures, and prints tables in Markdown.
    ///
    /// @param args number of rounds, milliseconds per run, core of the programs in between, path of
    ///   `epmesh`
    /// @throws IOException if a server cannot be started or does not answer
    /// @throws InterruptedException if the thread is interrupted
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length != 4) {
            throw new IllegalArgumentException(
                    args.length + " arguments (expected: ROUNDS MILLIS SERVER-CORE EPMESH)");
        }
        int rounds = Integer.parseInt(args[0]);
        long nanos = Long.parseLong(args[1]) * 1_000_000;
        String core = args[2];
        Path epmesh = Path.of(args[3]);
        Path directory = Files.createTempDirectory("epmesh-bench");
        String load = Machine.loadAverage();
        Path key = Machine.newKey(epmesh, directory.resolve("key.pem"));
        try (ServerSocketChannel target =
                ServerSocketChannel.open()
                        .bind(
                                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                                Intermediary.MANY)) {
            int direct = ((InetSocketAddress) target.getLocalAddress()).getPort();
            try (NameServer _ = haproxy(directory, core, "near", plain(direct), HAPROXY_PORT);
                    NameServer _ =
                            haproxy(
                                    directory,
                                    core,
                                    "in",
                                    decrypting(key, direct),
                                    DECRYPTING_PORT);
                    NameServer _ =
                            haproxy(directory, core, "out", encrypting(key), ENCRYPTING_PORT);
                    RelayedPeers _ = RelayedPeers.start(directory, core, epmesh, key, direct)) {
                measure(target, direct, rounds, nanos, load);
            }
        } finally {
            Leftovers.remove(directory);
        }
    }

    private static void measure(
            ServerSocketChannel target, int direct, int rounds, long nanos, String load)
            throws IOException, InterruptedException {
        Intermediary nothing =
                new Intermediary("nothing", new PassThroughBenchmark(target, () -> direct));
        Intermediary haproxy =
                new Intermediary("HAProxy", new PassThroughBenchmark(target, () -> HAPROXY_PORT));
        Intermediary splicing =
                new Intermediary(
                        "HAProxy, splice", new PassThroughBenchmark(target, () -> SPLICING_PORT));
        Intermediary relay =
                new Intermediary(
                        "the relay",
                        new PassThroughBenchmark(target, () -> RelayedPeers.lookUp("b")));
        Intermediary two =
                new Intermediary(
                        "two HAProxy, mutual TLS",
                        new PassThroughBenchmark(target, () -> ENCRYPTING_PORT));
        Intermediary trunk =
                new Intermediary(
                        "two relays, a trunk",
                        new PassThroughBenchmark(target, () -> RelayedPeers.lookUp("b@h2")));
        List<Intermediary> all = List.of(nothing, haproxy, splicing, relay, two, trunk);
        for (Intermediary each : all) {
            each.warmUp();
        }
        for (int round = 0; round < rounds; round++) {
            System.err.printf("bench: round %d of %d%n", round + 1, rounds);
            for (int i = 0; i < all.size(); i++) {
                all.get((round + i) % all.size()).measure(nanos);
            }
        }
        System.out.printf(
                Locale.ROOT,
                "N = %d interleaved rounds, %.1f s per run; medians of the runs; round trips of %d"
                        + " bytes each way, in µs. Load average before: %s.%n%n",
                rounds,
                nanos / 1e9,
                Intermediary.REQUEST_BYTES,
                load);
        System.out.printf(
                "| between | MiB/s, 1 connection | MiB/s, %d | p50 | p99 |%n", Intermediary.MANY);
        System.out.println("|---|--:|--:|--:|--:|");
        all.forEach(Intermediary::print);
        System.out.println("\nRatios within rounds: median (min..max).\n");
        System.out.printf(
                "| what | against | throughput, 1 connection | throughput, %d | added median"
                        + " latency |%n",
                Intermediary.MANY);
        System.out.println("|---|---|--:|--:|--:|");
        relay.printAgainst(haproxy, nothing);
        relay.printAgainst(splicing, nothing);
        trunk.printAgainst(two, nothing);
        Summary.add(
                "MiB/s of one connection through the relay",
                relay.mibPerSecond(),
                "HAProxy",
                haproxy.mibPerSecond());
        Summary.add(
                "MiB/s of one connection through two relays, with TLS between them",
                trunk.mibPerSecond(),
                "two HAProxys",
                two.mibPerSecond());
    }

    private static String plain(int target) {
        return """
        listen plain
            bind 127.0.0.1:%d
            server target 127.0.0.1:%d
        listen splicing
            option splice-auto
            bind 127.0.0.1:%d
            server target 127.0.0.1:%d
        """
                .formatted(HAPROXY_PORT, target, SPLICING_PORT, target);
    }

    private static String encrypting(Path key) {
        return Haproxy.encrypting(
                key, "127.0.0.1:" + ENCRYPTING_PORT, "127.0.0.1:" + DECRYPTING_PORT);
    }

    private static String decrypting(Path key, int target) {
        return Haproxy.decrypting(key, "127.0.0.1:" + DECRYPTING_PORT, "127.0.0.1:" + target);
    }

    private static NameServer haproxy(
            Path directory, String core, String name, String listens, int port)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("taskset", "-c", core));
        command.addAll(Haproxy.command(directory.resolve(name + ".cfg"), listens));
        return NameServer.start(command, port, directory.resolve(name + ".log"));
    }
}
