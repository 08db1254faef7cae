package io.epmesh.chaos.workloads;

import io.epmesh.chaos.check.Checker;
import io.epmesh.chaos.check.MappingChecker;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.nemesis.Plan;
import java.time.Duration;
import java.util.List;

/// Only mappings: several writers on each host add and remove them, never the same value twice, for
/// their own keys and for shared ones. Readers look them up, and watchers see them.
final class MappingsWorkload implements Workload {
    private static final int WRITERS_PER_HOST = 3;

    @Override
    public Plan plan(int hosts) {
        return new Plan(1, 0);
    }

    @Override
    public void start(Clients clients, long seed) {
        for (Host host : clients.hosts()) {
            for (int number = 1; number <= WRITERS_PER_HOST; number++) {
                String name = "writer" + number;
                MappingWriter.start(host, name, clients, Duration.ofMillis(250), seed);
            }
            LookupReader.start(host, "reader", clients, Duration.ofMillis(100), seed);
            NameWatcher.start(host, clients);
        }
    }

    @Override
    public List<Checker> checkers() {
        return Checks.with(new MappingChecker(), Checks.spread());
    }
}
