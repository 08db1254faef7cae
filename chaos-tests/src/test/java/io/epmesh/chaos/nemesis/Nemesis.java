package io.epmesh.chaos.nemesis;

import static io.epmesh.chaos.hosts.Polling.eventually;

import io.epmesh.chaos.history.History;
import io.epmesh.chaos.history.Outcome;
import io.epmesh.chaos.hosts.DelayLine;
import io.epmesh.chaos.hosts.Disk;
import io.epmesh.chaos.hosts.Host;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Injects the faults of a schedule, and heals them. Used by one thread.
///
/// It records each fault in the history as a `fault` operation (fields `kind`, `what`, `cycle`).
/// Network faults also get `cut` (`links`) or `lossy` (`host`). Each recorded interval encloses the
/// real fault. A delay gets a `round-trip` (`from`, `to`, and the `ordered` and `measured` times in
/// milliseconds).
public final class Nemesis {
    private static final String[] SILENT = {"DROP"};

    /// How long to wait for writes to propagate when the only other peers are frozen or have a full
    /// disk, so that their mappings cannot be compared.
    private static final Duration PROPAGATED = Duration.ofSeconds(1);

    private static final String[] LOUD = {"REJECT", "--reject-with", "tcp-reset"};

    private final Cluster cluster;
    private final History history;
    private final Lock writerPause;
    private final Map<Fault, Long> faults = new LinkedHashMap<>();
    private final Map<String, Long> cuts = new LinkedHashMap<>();
    private final Map<Host, Long> lossy = new LinkedHashMap<>();
    private final EnvironmentFaults environment;
    private @Nullable DelayLine delayLine;

    /// Hosts whose nodes stay down after the heal, until [#restartNodes].
    private final Set<Host> withoutNodes = new HashSet<>();

    /// Creates a nemesis.
    ///
    /// @param writerPause a lock that pauses all writers while it is held
    public Nemesis(Cluster cluster, History history, Lock writerPause) {
        this.writerPause = writerPause;
        this.cluster = cluster;
        this.history = history;
        this.environment = new EnvironmentFaults(cluster, history);
    }

    public void begin(Fault fault) throws Exception {
        faults.put(fault, history.now());
        List<Host> hosts = fault.hosts().stream().map(cluster.hosts()::host).toList();
        int half = hosts.size() / 2;
        switch (fault.kind()) {
            case HALVES -> cut(hosts, apart(half, half), SILENT);
            case ISOLATE -> cut(hosts, apart(1, 1), SILENT);
            // One host in the middle reaches both halves, which cannot reach each other.
            case BRIDGE -> cut(hosts, apart(half, half + 1), SILENT);
            // Nothing from the first quarter of the hosts reaches the last quarter.
            case ONE_WAY ->
                    cut(
                            hosts,
                            (from, to) ->
                                    from < Math.max(1, half / 2)
                                            && to >= hosts.size() - Math.max(1, half / 2),
                            SILENT);
            // Each host reaches only its nearest neighbours on a ring, with which it forms a
            // majority.
            case RING ->
                    cut(
                            hosts,
                            (from, to) -> {
                                int distance = Math.abs(from - to);
                                return Math.min(distance, hosts.size() - distance)
                                        > (hosts.size() + 2) / 4;
                            },
                            SILENT);
            // The others reach only the first host, or in a larger mesh the first two.
            case HUBS -> cut(hosts, (from, to) -> Math.min(from, to) >= (half > 2 ? 2 : 1), SILENT);
            case RESET -> cut(hosts, apart(half, half), LOUD);
            case LOSS ->
                    lose(
                            new ArrayList<>(hosts.subList(0, Math.max(1, hosts.size() / 3))),
                            fault.amount());
            case DELAY -> delay(hosts, fault.amount());
            case KILL_PEERS -> hosts.forEach(cluster::killPeer);
            case KILL_NODES -> {
                for (Host host : hosts) {
                    cluster.killNodes(host);
                }
            }
            case KILL_HOSTS -> killHosts(hosts);
            case KILL_ALL -> hosts.forEach(cluster::killPeer);
            case CRASH_LOOP -> {
                for (Host host : hosts) {
                    cluster.killPeer(host);
                    cluster.startPeer(host);
                }
            }
            case POWER -> {
                vanish(hosts);
                losePower(hosts);
            }
            case BLACKOUT -> losePower(hosts);
            case TRUNCATE -> truncate(hosts, fault.amount());
            case REPLACE, CLONE -> replace(hosts.getFirst(), hosts.subList(1, hosts.size()));
            case ROLLING_RESTART, ROLLING_UPGRADE -> {
                for (Host host : hosts) {
                    cluster.restartPeer(host, fault.kind() == Fault.Kind.ROLLING_UPGRADE);
                }
            }
            case KILL_PEERS_AND_NODES -> {
                for (Host host : hosts) {
                    cluster.killPeer(host);
                    cluster.killNodes(host);
                    withoutNodes.add(host);
                }
            }
            case PAUSE -> hosts.forEach(cluster::pause);
            case FREEZE -> hosts.forEach(cluster::freeze);
            case DISK_FULL, CLOCK -> environment.begin(fault.kind(), hosts, fault.amount());
        }
    }

    /// Repeats what recurs during a fault: the peers of a crash loop are killed again.
    public void again(Fault fault) throws Exception {
        if (fault.kind() == Fault.Kind.CRASH_LOOP && faults.containsKey(fault)) {
            for (int number : fault.hosts()) {
                Host host = cluster.hosts().host(number);
                cluster.killPeer(host);
                cluster.startPeer(host);
            }
        }
    }

    /// Undoes all faults: first in the network, then of frozen processes, then of killed ones.
    public void heal(int cycle) throws Exception {
        if (delayLine != null) {
            delayLine.close();
            delayLine = null;
        }
        if (!cuts.isEmpty() || !lossy.isEmpty()) {
            cluster.hosts().running().parallelStream().forEach(Host::dropNothing);
        }
        cuts.forEach((links, since) ->
                history.add("nemesis", "cut", Outcome.INFO, since, Map.of("links", links)));
        lossy.forEach((host, since) ->
                history.add("nemesis", "lossy", Outcome.INFO, since, Map.of("host", host.name())));
        cuts.clear();
        lossy.clear();
        cluster.resume();
        environment.heal();
        cluster.startPeers();
        for (Host host : cluster.hosts().all()) {
            if (!withoutNodes.contains(host)) {
                cluster.startNodes(host);
            }
        }
        faults.forEach((fault, since) ->
                history.add(
                        "nemesis",
                        "fault",
                        Outcome.INFO,
                        since,
                        new TreeMap<>(
                                Map.of(
                                        "kind",
                                        fault.kind().name().toLowerCase(Locale.ROOT),
                                        "what",
                                        fault.toString(),
                                        "cycle",
                                        "" + cycle))));
        faults.clear();
    }

    /// Whether some nodes stay down after the heal, until [#restartNodes].
    public boolean hasHostsWithoutNodes() {
        return !withoutNodes.isEmpty();
    }

    /// Starts the nodes that [#heal] left down.
    public void restartNodes() throws Exception {
        for (Host host : withoutNodes) {
            cluster.startNodes(host);
        }
        withoutNodes.clear();
    }

    /// Cuts the first `left` hosts off from those with an index of at least `right`.
    private static BiPredicate<Integer, Integer> apart(int left, int right) {
        return (from, to) -> (from < left && to >= right) || (to < left && from >= right);
    }

    private void cut(List<Host> hosts, BiPredicate<Integer, Integer> isCut, String... target) {
        Map<Host, List<Host>> sources = new LinkedHashMap<>();
        for (int to = 0; to < hosts.size(); to++) {
            for (int from = 0; from < hosts.size(); from++) {
                if (from != to && isCut.test(from, to)) {
                    sources.computeIfAbsent(hosts.get(to), _ -> new ArrayList<>())
                            .add(hosts.get(from));
                }
            }
        }
        cuts.put(links(sources), history.now());
        refuse(sources, target);
    }

    /// Installs the firewall rules. Skips stopped hosts, which are unreachable anyway and have no
    /// packet filter.
    private void refuse(Map<Host, List<Host>> sources, String... target) {
        List<Host> running = cluster.hosts().running();
        sources.entrySet().parallelStream()
                .filter(cut -> running.contains(cut.getKey()))
                .forEach(cut -> cut.getKey().refuseFrom(cut.getValue(), target));
    }

    private static String links(Map<Host, List<Host>> sources) {
        TreeSet<String> links = new TreeSet<>();
        sources.forEach((to, froms) -> froms.forEach(from -> links.add(from + ">" + to)));
        return links.stream().collect(Collectors.joining(" "));
    }

    private void lose(List<Host> hosts, int percent) {
        hosts.retainAll(cluster.hosts().running());
        for (Host host : hosts) {
            lossy.put(host, history.now());
            host.lose(percent / 100.0 + "");
        }
    }

    private void delay(List<Host> hosts, int millis) {
        List<Host> running = hosts.stream().filter(cluster.hosts().running()::contains).toList();
        if (running.size() < 2) {
            return;
        }
        delayLine = new DelayLine(running, Duration.ofMillis(millis));
        long start = history.now();
        Duration measured = DelayLine.measure(running.get(0), running.get(1));
        history.add(
                "nemesis",
                "round-trip",
                Outcome.INFO,
                start,
                Map.of(
                        "from",
                        running.get(0).name(),
                        "to",
                        running.get(1).name(),
                        "ordered",
                        "" + millis,
                        "measured",
                        "" + measured.toMillis()));
    }

    /// The hosts vanish from the network before everything on them is killed.
    private void killHosts(List<Host> hosts) throws Exception {
        vanish(hosts);
        for (Host host : hosts) {
            cluster.killHost(host);
        }
    }

    /// Kills the hosts, and discards the data that they had not synced to disk.
    private void losePower(List<Host> hosts) throws Exception {
        for (Host host : hosts) {
            cluster.killHost(host);
            cluster.hosts().disk(host).losePower();
        }
    }

    /// Restarts a peer without its data, or with a copy of a running peer's data.
    ///
    /// @param originals the one host to copy from, or empty
    private void replace(Host host, List<Host> originals) throws IOException {
        killAfterPropagation(List.of(host));
        Disk disk = cluster.hosts().disk(host);
        disk.erase();
        for (Host original : originals) {
            disk.copyFrom(cluster.hosts().disk(original));
        }
        cluster.startPeer(host);
    }

    /// Pauses the writers, waits until all healthy peers have the same mappings, and then kills the
    /// given peers. In a mesh of three, both other peers may be unhealthy; then it waits a fixed
    /// time.
    private void killAfterPropagation(List<Host> hosts) {
        writerPause.lock();
        try {
            List<Host> healthy =
                    cluster.hosts().all().stream()
                            .filter(it -> !cluster.isPaused(it) && !environment.isFull(it))
                            .toList();
            if (hosts.containsAll(healthy)) {
                LockSupport.parkNanos(PROPAGATED.toNanos());
            }
            eventually()
                    .until(() -> healthy.stream().map(Nemesis::mappings).distinct().count() == 1);
            hosts.forEach(cluster::killPeer);
        } finally {
            writerPause.unlock();
        }
    }

    private static List<JsonNode> mappings(Host host) {
        return host.api("mappings").findParents("node");
    }

    /// Kills peers, and cuts off a part of their journals.
    private void truncate(List<Host> hosts, int percent) throws IOException {
        killAfterPropagation(hosts);
        for (Host host : hosts) {
            try (FileChannel file =
                    FileChannel.open(
                            cluster.hosts().disk(host).mount().resolve("mappings.journal"),
                            StandardOpenOption.WRITE)) {
                file.truncate(file.size() * (100 - percent) / 100);
            }
        }
    }

    private void vanish(List<Host> hosts) {
        List<Host> others = new ArrayList<>(cluster.hosts().all());
        others.removeAll(hosts);
        for (Host host : hosts) {
            Map<Host, List<Host>> sources = new LinkedHashMap<>();
            sources.put(host, others);
            others.forEach(other -> sources.put(other, List.of(host)));
            cuts.put(links(sources), history.now());
            refuse(sources, SILENT);
        }
    }
}
