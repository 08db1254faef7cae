package io.epmesh.addon.http.metrics;

import io.epmesh.base.system.ProcessFacts;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.OperatingSystemMXBean;

/// Memory, CPU time and threads of this process, under the names that Prometheus' clients use.
final class ProcessMetrics {
    private ProcessMetrics() {}

    static void write(Exposition out) {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        if (system instanceof com.sun.management.OperatingSystemMXBean extended) {
            out.counter("process_cpu_seconds_total", "CPU time used by the peer.")
                    .sample(extended.getProcessCpuTime() / 1e9);
        }
        out.gauge("process_start_time_seconds", "Start time of the peer, in seconds since 1970.")
                .sample(ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
        ProcessFacts.residentBytes()
                .ifPresent(bytes ->
                        out.gauge("process_resident_memory_bytes", "Resident memory of the peer.")
                                .sample(bytes));
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        MemoryUsage nonHeap = ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage();
        out.gauge("jvm_memory_used_bytes", "Memory in use, by area.")
                .sample(heap.getUsed(), "area", "heap")
                .sample(nonHeap.getUsed(), "area", "nonheap");
        out.gauge("jvm_memory_committed_bytes", "Committed memory, by area.")
                .sample(heap.getCommitted(), "area", "heap")
                .sample(nonHeap.getCommitted(), "area", "nonheap");
        out.gauge("jvm_memory_max_bytes", "Maximum heap size.")
                .sample(heap.getMax(), "area", "heap");
        out.gauge("jvm_threads_current", "Platform threads.")
                .sample(ManagementFactory.getThreadMXBean().getThreadCount());
        long collections = 0;
        long millis = 0;
        for (GarbageCollectorMXBean gc : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections += gc.getCollectionCount();
            millis += gc.getCollectionTime();
        }
        out.counter("jvm_gc_collections_total", "Garbage collections.").sample(collections);
        out.counter("jvm_gc_collection_seconds_total", "Time spent on garbage collection.")
                .sample(millis / 1e3);
    }
}
