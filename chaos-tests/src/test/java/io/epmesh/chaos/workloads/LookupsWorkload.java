package io.epmesh.chaos.workloads;

import io.epmesh.chaos.check.Checker;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.nemesis.Plan;
import java.time.Duration;
import java.util.List;

/// Several readers on each host constantly look up nodes that come and go.
final class LookupsWorkload implements Workload {
    private static final int READERS_PER_HOST = 4;

    @Override
    public Plan plan(int hosts) {
        return new Plan(6, Math.max(1, hosts / 2));
    }

    @Override
    public void start(Clients clients, long seed) {
        for (Host host : clients.hosts()) {
            for (int number = 1; number <= READERS_PER_HOST; number++) {
                LookupReader.start(host, "reader" + number, clients, Duration.ofMillis(60), seed);
            }
        }
    }

    @Override
    public Duration pause() {
        return Duration.ofMillis(500);
    }

    @Override
    public List<Checker> checkers() {
        return Checks.with(Checks.lookups(), Checks.availability(), Checks.creations());
    }
}
