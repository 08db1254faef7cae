package io.epmesh.chaos;

import io.epmesh.chaos.history.History;
import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import io.epmesh.chaos.hosts.Clock;
import io.epmesh.chaos.hosts.Containers;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Polling;
import io.epmesh.chaos.nemesis.Cluster;
import io.epmesh.chaos.nemesis.Fault;
import io.epmesh.chaos.nemesis.Nemesis;
import io.epmesh.chaos.nemesis.Plan;
import io.epmesh.chaos.nemesis.Schedule;
import io.epmesh.chaos.workloads.Clients;
import io.epmesh.chaos.workloads.Workload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// One chaos run: a cluster, its clients, and a nemesis (fault injector) that runs cycles until
/// time is up. In a cycle, faults are injected while clients read and write and nodes come and go.
/// Then the faults are healed, and writers pause until the dumps of all peers are equal. A period
/// without faults ends the cycle. Used by one thread.
final class ChaosRun {
    private final Options options;
    private final Path directory;
    private final Consumer<String> progress;
    private final Random random;

    /// The parameters of a run.
    ///
    /// @param workload an instance that no other run uses
    /// @param hosts the number of hosts
    /// @param time the duration after which no new cycle begins
    /// @param seed the seed for all random choices
    /// @param kinds the kinds of faults to inject
    /// @param stack the `gossip-stack` of all peers, or `default`
    record Options(
            Workload workload,
            int hosts,
            Duration time,
            long seed,
            Set<Fault.Kind> kinds,
            String stack) {
        Plan plan() {
            Plan plan = workload.plan(hosts);
            return stack.equals("default") ? plan : plan.with("gossip-stack = " + stack);
        }
    }

    /// @param directory for the history and the logs
    /// @param progress gets the progress, one line at a time
    ChaosRun(Options options, Path directory, Consumer<String> progress) {
        this.options = options;
        this.directory = directory;
        this.progress = progress;
        this.random = new Random(options.seed());
    }

    /// Runs, and returns all operations.
    ///
    /// @param about describes this run in the history
    List<Operation> run(Containers hosts, Map<String, String> about) throws Exception {
        Path logs = Files.createDirectories(directory.resolve("logs"));
        try (History history = new History(directory.resolve("history.jsonl"))) {
            history.add("run", "about", Outcome.INFO, 0, about);
            Workload workload = options.workload();
            Cluster cluster = new Cluster(hosts, history, options.plan());
            LogWatch watch = new LogWatch(hosts.all(), history);
            Thread watching = watch.start();
            Clients clients = new Clients(cluster, history);
            // Unlike `finally`, this keeps the first exception if the cleanup fails too.
            try (AutoCloseable _ = () -> watch.end(watching);
                    AutoCloseable _ = () -> cluster.finish(logs);
                    AutoCloseable _ = clients::end) {
                cluster.start();
                progress.accept(hosts.all().size() + " peers and their nodes are up");
                converge(clients, history.now(), 0);
                workload.start(clients, options.seed());
                cycles(clients);
                clients.end();
                clients.join();
            }
            return history.operations();
        }
    }

    private void cycles(Clients clients) throws Exception {
        History history = clients.history();
        Nemesis nemesis = new Nemesis(clients.cluster(), history, clients.writing().writeLock());
        Schedule schedule = new Schedule(options.seed(), options.hosts(), kinds());
        long end = history.now() + options.time().toNanos() / 1_000;
        while (history.now() < end) {
            Schedule.Cycle cycle = schedule.next();
            clients.cycle(cycle.number());
            load(history);
            progress.accept("cycle %d: %s".formatted(cycle.number(), cycle.faults()));
            injectFaults(clients, nemesis, cycle);
            nemesis.heal(cycle.number());
            clients.cluster().checkPeers();
            if (nemesis.hasHostsWithoutNodes()) {
                withWritersPaused(
                        clients, () -> awaitConvergence(clients, history.now(), cycle.number()));
                nemesis.restartNodes();
            }
            converge(clients, history.now(), cycle.number());
            churn(clients, cycle.calm());
            history.flush();
        }
    }

    /// The requested kinds of faults, without clock faults if this machine cannot step clocks.
    private Set<Fault.Kind> kinds() {
        Set<Fault.Kind> kinds = EnumSet.copyOf(options.kinds());
        if (!Clock.canBeStepped()) {
            kinds.remove(Fault.Kind.CLOCK);
        }
        return kinds;
    }

    /// Starts the faults of a cycle, each after its delay, and waits for the cycle to end.
    private void injectFaults(Clients clients, Nemesis nemesis, Schedule.Cycle cycle)
            throws Exception {
        long start = System.nanoTime();
        List<Fault> faults =
                cycle.faults().stream().sorted((a, b) -> a.delay().compareTo(b.delay())).toList();
        for (Fault fault : faults) {
            Duration passed = Duration.ofNanos(System.nanoTime() - start);
            churn(clients, fault.delay().minus(passed));
            nemesis.begin(fault);
        }
        Duration rest = cycle.hold().minus(Duration.ofNanos(System.nanoTime() - start));
        churn(clients, rest.dividedBy(2));
        for (Fault fault : faults) {
            nemesis.again(fault);
        }
        churn(clients, cycle.hold().minus(Duration.ofNanos(System.nanoTime() - start)));
    }

    /// Lets time pass while now and then a node ends and another one takes its name.
    private void churn(Clients clients, Duration time) throws Exception {
        long end = System.nanoTime() + time.toNanos();
        long pause = options.workload().pause().toNanos();
        while (end - System.nanoTime() > 0) {
            LockSupport.parkNanos(Math.min(pause, end - System.nanoTime()));
            options.workload().churn(clients.cluster(), random);
        }
    }

    /// Stops all writers until the dumps of all peers are equal and name exactly the living nodes,
    /// and the workload has made its own observations.
    private void converge(Clients clients, long since, int cycle) throws Exception {
        withWritersPaused(
                clients,
                () -> {
                    awaitConvergence(clients, since, cycle);
                    options.workload().settled(clients, since, cycle);
                });
    }

    /// Something that is done while nobody writes.
    private interface Action {
        void act() throws Exception;
    }

    private static void withWritersPaused(Clients clients, Action action) throws Exception {
        Lock writing = clients.writing().writeLock();
        writing.lock();
        try {
            action.act();
        } finally {
            writing.unlock();
        }
    }

    private void awaitConvergence(Clients clients, long since, int cycle) {
        History history = clients.history();
        long end = since + Polling.HANG.toNanos() / 1_000;
        while (true) {
            long asked = history.now();
            List<Dump> dumps = new ArrayList<>();
            List<String> differences = dumpAll(clients.cluster(), dumps);
            boolean equal = differences.isEmpty();
            if (equal || history.now() > end) {
                converged(history, since, cycle, differences);
                dumps.stream()
                        .limit(equal ? 1 : dumps.size())
                        .forEach(dump -> dumped(history, asked, cycle, dump));
                return;
            }
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
    }

    /// Collects the dumps of all peers. Returns how they differ, or which peers gave none.
    private static List<String> dumpAll(Cluster cluster, List<Dump> dumps) {
        List<String> silent = new ArrayList<>();
        for (Host host : cluster.hosts().all()) {
            try {
                dumps.add(Dump.of(host));
            } catch (AssertionError notYet) {
                silent.add(String.valueOf(notYet.getMessage()));
            }
        }
        return silent.isEmpty() ? Dump.differences(dumps, cluster.living()) : silent;
    }

    private void converged(History history, long since, int cycle, List<String> differences) {
        history.add(
                "nemesis",
                "converge",
                differences.isEmpty() ? Outcome.OK : Outcome.FAIL,
                since,
                Map.of(
                        "cycle",
                        "" + cycle,
                        "differences",
                        String.join(
                                "\n", differences.subList(0, Math.min(50, differences.size())))));
        progress.accept(
                "cycle %d: %s %d ms after the heal"
                        .formatted(
                                cycle,
                                differences.isEmpty() ? "equal" : "NOT EQUAL",
                                (history.now() - since) / 1_000));
    }

    private static void dumped(History history, long asked, int cycle, Dump dump) {
        history.add(
                dump.host().name(),
                "dump",
                Outcome.OK,
                asked,
                Map.of(
                        "cycle",
                        "" + cycle,
                        "names",
                        String.join("\n", dump.names()),
                        "mappings",
                        String.join("\n", dump.mappings())));
    }

    private static void load(History history) throws IOException {
        String load = Files.readString(Path.of("/proc/loadavg")).strip();
        history.add("machine", "load", Outcome.INFO, history.now(), Map.of("loadavg", load));
    }
}
