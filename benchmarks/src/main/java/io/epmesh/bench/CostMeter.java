package io.epmesh.bench;

import java.io.IOException;
import java.util.Locale;
import java.util.function.ToLongFunction;

/// Measures what each program of a running cluster costs, from the creation of the meter.
final class CostMeter {
    /// The mean of a cluster's programs. The packets and bytes are those that a host sends in a
    /// second, so they include the traffic of any other program on that host.
    record Cost(
            double corePercent,
            double residentMib,
            double privateMib,
            double packets,
            double bytes) {
        String cells() {
            return String.format(
                    Locale.ROOT,
                    "%.2f | %.1f | %.1f | %.1f | %,.0f ",
                    corePercent,
                    residentMib,
                    privateMib,
                    packets,
                    bytes);
        }
    }

    private final Lab lab;
    private final Cluster cluster;
    private final Lab.Sent sentBefore;
    private final long cpuNanosBefore;
    private final long startNanos;

    CostMeter(Lab lab, Cluster cluster) throws IOException {
        this.lab = lab;
        this.cluster = cluster;
        sentBefore = lab.sent(cluster.hosts().size());
        cpuNanosBefore = sum(ProcessFigures::cpuNanos);
        startNanos = System.nanoTime();
    }

    /// The rates since the creation of this meter, and the memory now.
    Cost read() throws IOException {
        int size = cluster.hosts().size();
        Lab.Sent sent = lab.sent(size);
        long cpuNanos = sum(ProcessFigures::cpuNanos) - cpuNanosBefore;
        double nanos = (double) (System.nanoTime() - startNanos) * size;
        return new Cost(
                100 * cpuNanos / nanos,
                sum(ProcessFigures::residentKib) / 1024.0 / size,
                sum(ProcessFigures::privateKib) / 1024.0 / size,
                (sent.packets() - sentBefore.packets()) * 1e9 / nanos,
                (sent.bytes() - sentBefore.bytes()) * 1e9 / nanos);
    }

    private long sum(ToLongFunction<ProcessFigures> figure) {
        return cluster.hosts().stream().map(LabHost::figures).mapToLong(figure).sum();
    }
}
