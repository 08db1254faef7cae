package io.epmesh.chaos.workloads;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The workloads by name.
public final class Workloads {
    private static final Map<String, Supplier<Workload>> ALL =
            new TreeMap<>(
                    Map.of(
                            "add-node",
                            () -> new AddNodeWorkload("off"),
                            "add-node-relay",
                            () -> new AddNodeWorkload("module"),
                            "cuts",
                            CutsWorkload::new,
                            "distribution",
                            DistributionWorkload::new,
                            "mesh-host",
                            MeshHostWorkload::new,
                            "mixed",
                            MixedWorkload::new,
                            "registrations",
                            RegistrationsWorkload::new,
                            "streams",
                            StreamsWorkload::new,
                            "mappings",
                            MappingsWorkload::new,
                            "lookups",
                            LookupsWorkload::new));

    private Workloads() {}

    public static Set<String> names() {
        return ALL.keySet();
    }

    /// Creates a workload.
    ///
    /// @throws IllegalArgumentException if there is none with this name
    public static Workload named(String name) {
        Supplier<Workload> workload = ALL.get(name);
        if (workload == null) {
            throw new IllegalArgumentException(
                    "--workload: %s (expected: one of %s)".formatted(name, ALL.keySet()));
        }
        return workload.get();
    }
}
