package io.epmesh.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Compares a peer's name server with dnsmasq under dnsperf, in pairs of runs whose order
/// alternates. `bin/bench dns` runs it in its own network namespace, on the loader's core.
public final class DnsBenchmark {
    private static final Duration WARM_UP = Duration.ofSeconds(5);
    private static final Duration REST = Duration.ofSeconds(20);
    private static final int EPMD_PORT = 4369;
    private static final int PEER_PORT = 4373;
    private static final int DNSMASQ_PORT = 5353;
    private static final int OUTSTANDING = 32;

    private final int pairs;
    private final Duration duration;
    private final String serverCore;
    private final String epmesh;
    private final Path directory = Files.createTempDirectory("epmesh-bench");

    private DnsBenchmark(String[] arguments) throws IOException {
        pairs = Integer.parseInt(arguments[0]);
        duration = Duration.ofMillis(Long.parseLong(arguments[1]));
        serverCore = arguments[2];
        epmesh = arguments[3];
    }

    /// Measures, and prints tables in Markdown.
    ///
    /// @param arguments pairs, milliseconds of a run, the servers' core, the program `epmesh`
    /// @throws IOException if a server does not start, or fails a query
    /// @throws InterruptedException if the thread is interrupted
    public static void main(String[] arguments) throws IOException, InterruptedException {
        DnsBenchmark benchmark = new DnsBenchmark(arguments);
        print(
                "%d pairs of %d ms after a warm-up of %d s, %d queries outstanding; load %s.%n",
                benchmark.pairs,
                benchmark.duration.toMillis(),
                WARM_UP.toSeconds(),
                OUTSTANDING,
                Machine.loadAverage());
        print("| names | dnsmasq, answers/s | epmesh | ratio (min..max) |%n|--:|--:|--:|--:|");
        benchmark.rates(10);
        benchmark.rates(100_000);
        if (!Summary.isRequested()) {
            benchmark.memory();
        }
    }

    private void rates(int count) throws IOException, InterruptedException {
        List<String> names =
                IntStream.range(0, count)
                        .mapToObj("mapped%05d.epmesh.internal"::formatted)
                        .collect(Collectors.toCollection(ArrayList::new));
        Path hosts =
                Files.write(
                        directory.resolve("hosts"),
                        names.stream().map(it -> "192.0.2.1 " + it).toList());
        Collections.shuffle(names, new Random(1));
        Files.write(directory.resolve("queries"), names.stream().map(it -> it + " A").toList());
        try (NameServer _ =
                        start(
                                DNSMASQ_PORT,
                                "dnsmasq",
                                "-d -C /dev/null -R -h -p %d -H %s"
                                        .formatted(DNSMASQ_PORT, hosts));
                NameServer peer = peer(EPMD_PORT, "127.0.0.1:" + PEER_PORT)) {
            peer.map(count, epmesh, directory);
            var _ = rate(DNSMASQ_PORT, WARM_UP) + rate(PEER_PORT, WARM_UP);
            int[] ports = {DNSMASQ_PORT, PEER_PORT};
            double[][] rates = new double[2][pairs];
            for (int pair = 0; pair < pairs; pair++) {
                for (int server : new int[] {pair % 2, 1 - pair % 2}) {
                    rates[server][pair] = rate(ports[server], duration);
                }
            }
            print(
                    "| %,d | %,.0f | %,.0f | %s |",
                    count,
                    Paired.median(rates[0]),
                    Paired.median(rates[1]),
                    Paired.of(rates[1], rates[0]).cell());
            Summary.add(
                    String.format(Locale.ROOT, "DNS answers a second, with %,d names", count),
                    rates[1],
                    "dnsmasq",
                    rates[0]);
        }
    }

    private void memory() throws IOException, InterruptedException {
        try (NameServer off = peer(EPMD_PORT, "off");
                NameServer on = peer(EPMD_PORT + 1, "127.0.0.1:" + PEER_PORT)) {
            Thread.sleep(REST);
            print(
                    "%nResident after %d s without queries: %.1f MiB, and %.1f with `dns = off`.",
                    REST.toSeconds(),
                    on.figures().residentKib() / 1024.0,
                    off.figures().residentKib() / 1024.0);
        }
    }

    private double rate(int port, Duration time) throws IOException, InterruptedException {
        String command =
                "dnsperf -s 127.0.0.1 -p %d -q %d -l %s -d %s"
                        .formatted(
                                port,
                                OUTSTANDING,
                                time.toMillis() / 1e3,
                                directory.resolve("queries"));
        String said = Machine.run(List.of(command.split(" ")));
        Matcher rate = Pattern.compile("Queries per second: +([0-9.]+)").matcher(said);
        if (!rate.find() || !said.matches("(?s).*lost: +0 .*NOERROR \\d+ \\(100.00%\\)\n.*")) {
            throw new IOException("not all queries were answered: " + said);
        }
        return Double.parseDouble(rate.group(1));
    }

    private NameServer peer(int epmdPort, String dns) throws IOException, InterruptedException {
        NameServer peer =
                start(
                        epmdPort,
                        epmesh,
                        "start --gossip-port 0 --http off --epmd-port %d --dns %s --data-dir %s"
                                .formatted(
                                        epmdPort,
                                        dns,
                                        Files.createTempDirectory(directory, "data")));
        peer.awaitAnswer();
        return peer;
    }

    private NameServer start(int port, String program, String arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("taskset", "-c", serverCore, program));
        command.addAll(List.of(arguments.split(" ")));
        return NameServer.start(command, port, directory.resolve(port + ".log"));
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation would add a dependency
    private static void print(String format, Object... values) {
        System.out.println(String.format(Locale.ROOT, format, values));
    }
}
