package io.epmesh.chaos.workloads;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.chaos.check.Checker;
import io.epmesh.chaos.check.ConnectionChecker;
import io.epmesh.chaos.check.EndedNodeChecker;
import io.epmesh.chaos.check.FirstCallChecker;
import io.epmesh.chaos.check.MappingChecker;
import io.epmesh.chaos.check.RightNodeChecker;
import io.epmesh.chaos.history.History;
import io.epmesh.chaos.history.Outcome;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.nemesis.Cluster;
import io.epmesh.chaos.nemesis.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/// Tests the main use case: connecting to nodes that were added with `add-node`. A real node on
/// each host calls the others, and calls the [MappedNodes] while they are being redeployed. Every
/// third caller uses the epmdless-compatible library, and the rest use the epmesh client.
///
/// After each heal, the workload records whether each `connection` (`at`, `node`, `host`) of the
/// last cycle has survived. Then it closes all connections, calls every node over a new connection,
/// and calls a node that has just stopped. [Caller] describes these operations.
final class AddNodeWorkload implements Workload {
    private static final Duration CALL_PAUSE = Duration.ofMillis(700);
    private static final String CLIENT = "-epmd_module epmesh_epmd";
    private static final String LIBRARY = "-epmd_module epmdless_client";

    private record Connection(Caller caller, Host host, ErlangNode target, String id, long since) {}

    private final String relay;
    private final List<Connection> connections = new ArrayList<>();

    /// Random calls hold the read lock. The observations after a heal hold the write lock.
    private final ReadWriteLock calling = new ReentrantReadWriteLock(true);

    private @Nullable MappedNodes mapped;

    /// @param relay the value of the peers' `relay` setting
    AddNodeWorkload(String relay) {
        this.relay = relay;
    }

    @Override
    public Plan plan(int hosts) {
        return new Plan(
                0,
                hosts,
                Plan.Naming.OF_THEIR_HOST,
                List.of("relay = " + relay),
                host -> Caller.flags(host, number(host) % 3 == 0 ? LIBRARY : CLIENT));
    }

    private static int number(Host host) {
        return Integer.parseInt(host.name().substring(1));
    }

    @Override
    public void start(Clients clients, long seed) throws Exception {
        MappedNodes nodes = new MappedNodes(clients);
        mapped = nodes;
        Random random = new Random(seed);
        for (String name : MappedNodes.NAMES) {
            nodes.deploy(name, random);
        }
        for (Host host : clients.hosts()) {
            Random own = new Random(random.nextLong());
            clients.start(host, "caller", () -> callAtRandom(clients, host, own));
        }
    }

    private void callAtRandom(Clients clients, Host host, Random random) {
        List<String> others =
                clients.hosts().stream()
                        .filter(it -> !it.equals(host))
                        .map(it -> "erl@" + it)
                        .toList();
        while (!clients.hasEnded()) {
            List<String> targets = random.nextInt(3) == 0 ? others : MappedNodes.NAMES;
            calling.readLock().lock();
            try {
                Optional<ErlangNode> node = clients.cluster().erlang(host);
                if (node.isPresent() && node.get().process().isAlive()) {
                    new Caller(host, node.get(), clients.history())
                            .call(targets.get(random.nextInt(targets.size())));
                }
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            } finally {
                calling.readLock().unlock();
            }
            LockSupport.parkNanos((long) (CALL_PAUSE.toNanos() * (0.5 + random.nextDouble())));
        }
    }

    @Override
    public Duration pause() {
        return Duration.ofSeconds(2);
    }

    @Override
    public void churn(Cluster cluster, Random random) throws Exception {
        requireNonNull(mapped).change(random);
    }

    @Override
    public void settled(Clients clients, long since, int cycle) throws Exception {
        List<Caller> callers =
                clients.hosts().stream()
                        .map(host ->
                                new Caller(
                                        host,
                                        clients.cluster().erlang(host).orElseThrow(),
                                        clients.history()))
                        .toList();
        calling.writeLock().lock();
        try {
            recordConnections(clients.history());
            for (Caller caller : callers) {
                disconnectAll(caller.node());
            }
            if (mapped != null) {
                callMappedNodes(callers, mapped);
            }
            callEachOther(cycle % 2 == 0 ? callers : callers.reversed());
            callEndingNode(clients, callers, cycle);
        } finally {
            calling.writeLock().unlock();
        }
    }

    private void recordConnections(History history) throws Exception {
        for (Connection connection : connections) {
            Caller caller = connection.caller();
            if (caller.node().process().isAlive() && connection.target().process().isAlive()) {
                String target = connection.target().fullName();
                history.add(
                        caller.host() + "/connections",
                        "connection",
                        caller.connection(target).equals(connection.id())
                                ? Outcome.OK
                                : Outcome.FAIL,
                        connection.since(),
                        Map.of(
                                "at",
                                caller.host().name(),
                                "node",
                                target,
                                "host",
                                connection.host().name()));
            }
        }
        connections.clear();
    }

    private static void disconnectAll(ErlangNode node) throws Exception {
        assertThat(node.eval("caller:disconnect_all().")).isEqualTo("ok");
    }

    private void callMappedNodes(List<Caller> callers, MappedNodes nodes) throws Exception {
        Map<Integer, MappedNodes.Instance> running = new HashMap<>();
        for (MappedNodes.Instance instance : nodes.running()) {
            disconnectAll(instance.node());
            running.put(instance.node().port(), instance);
        }
        Map<String, Integer> ports = nodes.mappedPorts();
        for (String name : MappedNodes.NAMES) {
            int port = ports.getOrDefault(name, 0);
            MappedNodes.Instance instance = running.get(port);
            for (Caller caller : callers) {
                if (instance != null) {
                    connect(caller, instance.host(), instance.node());
                } else if (port == 0) {
                    caller.firstCall(name, 0);
                } else {
                    caller.callEnded(name);
                }
            }
        }
        String last = MappedNodes.NAMES.getLast();
        MappedNodes.Instance ending = running.get(ports.getOrDefault(last, 0));
        if (ending != null) {
            ending.node().kill();
            for (Caller caller : callers) {
                caller.callEnded(last);
            }
        }
    }

    /// Two nodes share one connection, so only the earlier one in the list makes a first call.
    private void callEachOther(List<Caller> callers) throws Exception {
        for (int i = 0; i < callers.size(); i++) {
            for (Caller target : callers.subList(i + 1, callers.size())) {
                connect(callers.get(i), target.host(), target.node());
            }
        }
    }

    private void connect(Caller caller, Host host, ErlangNode target) throws Exception {
        caller.firstCall(target.fullName(), target.port());
        String id = caller.connection(target.fullName());
        if (!id.equals("none")) {
            connections.add(new Connection(caller, host, target, id, caller.history().now()));
        }
    }

    private static void callEndingNode(Clients clients, List<Caller> callers, int cycle)
            throws Exception {
        Host host = clients.hosts().get(cycle % clients.hosts().size());
        String[] flags = Caller.flags(host, CLIENT).toArray(String[]::new);
        ErlangNode job = ErlangNode.start(host, "job" + cycle, clients.cluster().port(host), flags);
        for (Caller caller : callers) {
            caller.callAtNodedown(job);
        }
        long killedAt = clients.history().now();
        job.kill();
        for (Caller caller : callers) {
            caller.awaitCall(job, killedAt);
        }
    }

    /// With a relay no connection is direct. The workload `streams` checks relayed connections.
    @Override
    public List<Checker> checkers() {
        List<Checker> checkers =
                new ArrayList<>(
                        Checks.with(
                                new MappingChecker(),
                                new RightNodeChecker(),
                                new FirstCallChecker(),
                                new EndedNodeChecker(Checks.ENDED)));
        if (relay.equals("off")) {
            checkers.add(new ConnectionChecker());
        }
        return checkers;
    }
}
