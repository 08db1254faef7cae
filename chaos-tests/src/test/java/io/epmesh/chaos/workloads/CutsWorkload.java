package io.epmesh.chaos.workloads;

import io.epmesh.chaos.check.Checker;
import io.epmesh.chaos.check.CutAgreementChecker;
import io.epmesh.chaos.check.CutChecker;
import io.epmesh.chaos.check.ReachChecker;
import io.epmesh.chaos.history.Outcome;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.nemesis.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/// Tests cut rules during faults. Each host has a node named `…@mesh`, whose connections (cables)
/// go through the relays. Random peers are told to cut, slow and fix these cables. Each host keeps
/// connecting to random other nodes, and after each heal it tries them all.
final class CutsWorkload implements Workload {
    private static final int RULE_WRITERS = 3;
    private static final Duration PAUSE = Duration.ofMillis(400);

    @Override
    public Plan plan(int hosts) {
        return new Plan(1, 0, Plan.Naming.OF_THE_MESH, List.of("mesh-host = mesh"));
    }

    @Override
    public void start(Clients clients, long seed) {
        for (int part = 0; part < RULE_WRITERS; part++) {
            new RuleWriter(clients, part, RULE_WRITERS, seed).start();
        }
        for (Host host : clients.hosts()) {
            Random random = new Random(seed ^ host.name().hashCode() * 53L);
            clients.start(host, "reacher", () -> reach(clients, host, random));
        }
    }

    @Override
    public Duration pause() {
        return Duration.ofSeconds(3);
    }

    private static void reach(Clients clients, Host host, Random random) {
        List<Host> hosts = clients.hosts();
        while (!clients.hasEnded()) {
            Host other = hosts.get(random.nextInt(hosts.size()));
            if (!other.equals(host)) {
                Reach.probe(clients, host, clients.node(other), "");
                LockSupport.parkNanos((long) (PAUSE.toNanos() * (0.5 + random.nextDouble())));
            }
        }
    }

    /// Records each peer's list of cuts, while each host tries to reach every other host's node.
    @Override
    public void settled(Clients clients, long since, int cycle) throws Exception {
        ClientTasks probes = new ClientTasks();
        for (Host host : clients.hosts()) {
            cuts(clients, host, cycle);
            for (Host other : clients.hosts()) {
                if (!other.equals(host)) {
                    String name = host.name() + "-probe";
                    Runnable probe =
                            () -> Reach.probe(clients, host, clients.node(other), "" + cycle);
                    Thread _ = host.thread(name, probes.add(name, probe));
                }
            }
        }
        probes.join();
    }

    /// Records what a peer has cut: `cuts` (`cycle`, lines `low high lowToHigh highToLow ms`).
    private static void cuts(Clients clients, Host host, int cycle) {
        long start = clients.history().now();
        String lines =
                host.api("cables").findParents("lowToHigh").stream()
                        .map(CutsWorkload::line)
                        .sorted()
                        .collect(Collectors.joining("\n"));
        clients.history()
                .add(
                        host.name(),
                        "cuts",
                        Outcome.OK,
                        start,
                        Map.of("cycle", "" + cycle, "cuts", lines));
    }

    private static String line(JsonNode cut) {
        return "%s %s %s %s %s"
                .formatted(
                        cut.path("low").asString(),
                        cut.path("high").asString(),
                        cut.path("lowToHigh").path("effect").asString(),
                        cut.path("highToLow").path("effect").asString(),
                        cut.path("remainingMs").asString());
    }

    @Override
    public List<Checker> checkers() {
        return Checks.with(
                new CutChecker(Checks.RULE_PROPAGATION_LIMIT),
                new CutAgreementChecker(Checks.RULE_PROPAGATION_LIMIT),
                new ReachChecker(),
                Checks.creations());
    }
}
