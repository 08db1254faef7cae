package io.epmesh.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/// A proxy under test, or a direct connection, with its results for each round. Used by one thread.
final class Intermediary {
    static final int MANY = 16;
    static final int REQUEST_BYTES = 100;

    private static final long WARM_UP_NANOS = 3_000_000_000L;

    private final String name;
    private final PassThroughBenchmark passage;
    private final List<Double> one = new ArrayList<>();
    private final List<Double> many = new ArrayList<>();
    private final List<Double> p50 = new ArrayList<>();
    private final List<Double> p99 = new ArrayList<>();

    Intermediary(String name, PassThroughBenchmark passage) {
        this.name = name;
        this.passage = passage;
    }

    void warmUp() throws IOException, InterruptedException {
        System.err.println("bench: warming up: " + name);
        double _ = passage.bytesPerSecond(MANY, WARM_UP_NANOS);
        Histogram _ = passage.roundTrips(REQUEST_BYTES, WARM_UP_NANOS);
    }

    void measure(long nanos) throws IOException, InterruptedException {
        one.add(passage.bytesPerSecond(1, nanos));
        many.add(passage.bytesPerSecond(MANY, nanos));
        Histogram times = passage.roundTrips(REQUEST_BYTES, nanos);
        p50.add(times.getValueAtPercentile(50) / 1e3);
        p99.add(times.getValueAtPercentile(99) / 1e3);
    }

    /// Prints a table row with the medians of all rounds.
    void print() {
        System.out.printf(
                Locale.ROOT,
                "| %s | %,.0f | %,.0f | %.1f | %.1f |%n",
                name,
                median(one) / (1 << 20),
                median(many) / (1 << 20),
                median(p50),
                median(p99));
    }

    /// Prints a row of ratios to `base`, each taken within a round.
    ///
    /// @param nothing the direct connection, whose latency is subtracted
    void printAgainst(Intermediary base, Intermediary nothing) {
        System.out.printf(
                "| %s | %s | %s | %s | %s |%n",
                name,
                base.name,
                Paired.of(values(one), values(base.one)).cell(),
                Paired.of(values(many), values(base.many)).cell(),
                Paired.of(addedLatency(nothing), base.addedLatency(nothing)).cell());
    }

    /// The throughput of one connection in each round.
    double[] mibPerSecond() {
        return one.stream().mapToDouble(bytes -> bytes / (1 << 20)).toArray();
    }

    private double[] addedLatency(Intermediary nothing) {
        return IntStream.range(0, p50.size())
                .mapToDouble(i -> p50.get(i) - nothing.p50.get(i))
                .toArray();
    }

    private static double median(List<Double> rounds) {
        return Paired.median(values(rounds));
    }

    private static double[] values(List<Double> rounds) {
        return rounds.stream().mapToDouble(Double::doubleValue).toArray();
    }
}
