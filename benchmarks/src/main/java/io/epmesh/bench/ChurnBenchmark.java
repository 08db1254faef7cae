package io.epmesh.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/// Looks for leaks in two peers that relay a thousand cables through a trunk. The oldest cable is
/// continually replaced, while the cables of a hundred source nodes are cut and fixed. `bin/bench
/// churn` runs this in its own network namespace.
public final class ChurnBenchmark {
    private static final int CABLES = 1_000;
    private static final long STEP_NANOS = 500_000_000L;
    private static final String HUNDRED = "c*@h3";
    private static final String TARGET = "b@h2";
    private static final long DRAIN_SECONDS = 30;

    private final PassThroughBenchmark passage;
    private final RelayedPeers peers;
    private final CableTable table;
    private final Queue<PassThroughBenchmark.Ends> open = new ArrayDeque<>();
    private int opened;

    /// The number of the next cable. Invariant: once all cables are open, it equals the oldest
    /// cable's number modulo ten, so a replacement is in the same group (cut or not).
    private int turn;

    private ChurnBenchmark(PassThroughBenchmark passage, RelayedPeers peers, Path token) {
        this.table = new CableTable(RelayedPeers.HTTP_PORT, token);
        this.passage = passage;
        this.peers = peers;
    }

    /// Replaces cables, and prints a table in Markdown.
    ///
    /// @param args seconds, core of the peers, path of `epmesh`
    /// @throws IOException if a peer cannot be started or does not answer
    /// @throws InterruptedException if the thread is interrupted
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length != 3) {
            throw new IllegalArgumentException(
                    args.length + " arguments (expected: SECONDS SERVER-CORE EPMESH)");
        }
        Path directory = Files.createTempDirectory("epmesh-bench");
        Path epmesh = Path.of(args[2]);
        try (ServerSocketChannel target =
                ServerSocketChannel.open()
                        .bind(
                                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0),
                                Intermediary.MANY)) {
            int port = ((InetSocketAddress) target.getLocalAddress()).getPort();
            Path key = Machine.newKey(epmesh, directory.resolve("key.pem"));
            try (RelayedPeers peers = RelayedPeers.start(directory, args[1], epmesh, key, port)) {
                new ChurnBenchmark(
                                new PassThroughBenchmark(target, () -> RelayedPeers.lookUp(TARGET)),
                                peers,
                                directory.resolve("data0/operator"))
                        .run(Integer.parseInt(args[0]));
            }
        } finally {
            Leftovers.remove(directory);
        }
    }

    private void run(int seconds) throws IOException, InterruptedException {
        System.out.println(
                "| when | cables opened | descriptors h1, h2 | resident MiB | heap after GC MiB |");
        System.out.println("|---|--:|--:|--:|--:|");
        // Open one cable before the baseline, so that one-time allocations do not look like a leak.
        open();
        close(0);
        turn = 0;
        row("before");
        while (open.size() < CABLES) {
            open();
        }
        row("1,000 open");
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        int rounds = 0;
        int checked = 0;
        for (int quarter = 1; quarter <= 4; quarter++) {
            long until = end - TimeUnit.SECONDS.toNanos(seconds) * (4 - quarter) / 4;
            while (System.nanoTime() < until) {
                checked += cutAndFix();
                rounds++;
            }
            row("after %d s".formatted(seconds * quarter / 4));
        }
        close(0);
        for (long i = 0; table.rows().size() > 0; i++) {
            if (i == DRAIN_SECONDS) {
                throw new IOException("cables remain after closing all: " + table.rows().size());
            }
            Thread.sleep(Duration.ofSeconds(1));
        }
        row("all closed");
        System.out.printf(
                Locale.ROOT,
                "%nCut and fixed the cables of 100 sources %,d times; all %,d entries checked at"
                        + " both relays followed the orders.%n",
                rounds,
                checked);
    }

    /// Cuts the cables of a hundred sources, and fixes them. After each change, checks that exactly
    /// these cables are affected, and then replaces cables for a while.
    ///
    /// @return how many cables were checked
    private int cutAndFix() throws IOException, InterruptedException {
        table.order("cut", HUNDRED, TARGET);
        int checked = table.check("c", "stall");
        exchange(true);
        table.order("fix", HUNDRED, TARGET);
        checked += table.check("c", "open");
        exchange(false);
        return checked;
    }

    /// Replaces the oldest cable by a new one, until the time of a step is over.
    private void exchange(boolean isCut) throws IOException {
        long until = System.nanoTime() + STEP_NANOS;
        while (System.nanoTime() < until) {
            PassThroughBenchmark.Ends oldest = open.remove();
            // Keep a cable that is cut, since its replacement could not connect.
            if (isCut && isOfAHundred(turn)) {
                open.add(oldest);
                turn++;
            } else {
                oldest.close();
                open();
            }
        }
    }

    private void open() throws IOException {
        String source = (isOfAHundred(turn) ? "c" : "a") + turn % CABLES + "@h3";
        open.add(passage.connect(source));
        turn++;
        opened++;
    }

    private static boolean isOfAHundred(int number) {
        return number % 10 == 0;
    }

    private void close(int left) throws IOException {
        while (open.size() > left) {
            open.remove().close();
        }
    }

    private void row(String when) throws IOException, InterruptedException {
        List<String> descriptors = new ArrayList<>();
        List<String> resident = new ArrayList<>();
        List<String> heap = new ArrayList<>();
        for (ProcessFigures each : peers.figures()) {
            heap.add(each.heapAfterCollection());
            descriptors.add("%,d".formatted(each.descriptors()));
            resident.add("%.1f".formatted(each.residentKib() / 1024.0));
        }
        System.out.printf(
                "| %s | %,d | %s | %s | %s |%n",
                when,
                opened,
                String.join(", ", descriptors),
                String.join(", ", resident),
                String.join(", ", heap));
    }
}
