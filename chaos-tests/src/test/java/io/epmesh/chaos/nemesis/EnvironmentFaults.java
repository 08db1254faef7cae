package io.epmesh.chaos.nemesis;

import io.epmesh.chaos.history.History;
import io.epmesh.chaos.history.Outcome;
import io.epmesh.chaos.hosts.Clock;
import io.epmesh.chaos.hosts.Host;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Injects faults into a peer's environment: a full disk or a stepped clock. They are recorded in
/// the history as `full` (field `host`) and `stepped` (`host`, `seconds`), with intervals that
/// enclose the real fault. Used by one thread.
final class EnvironmentFaults {
    private final Cluster cluster;
    private final History history;
    private final Map<Host, Long> full = new LinkedHashMap<>();
    private final Map<Host, Long> stepped = new LinkedHashMap<>();

    EnvironmentFaults(Cluster cluster, History history) {
        this.cluster = cluster;
        this.history = history;
    }

    void begin(Fault.Kind kind, List<Host> hosts, int amount) throws IOException {
        for (Host host : hosts) {
            switch (kind) {
                case DISK_FULL -> {
                    full.put(host, history.now());
                    cluster.hosts().disk(host).fill();
                }
                case CLOCK -> {
                    stepped.put(host, history.now());
                    Clock.of(host).step(amount);
                }
                default -> throw new IllegalArgumentException("" + kind);
            }
        }
    }

    boolean isFull(Host host) {
        return full.containsKey(host);
    }

    void heal() throws IOException {
        for (Map.Entry<Host, Long> since : full.entrySet()) {
            Host host = since.getKey();
            cluster.hosts().disk(host).free();
            recordFault("full", since.getValue(), Map.of("host", host.name()));
        }
        for (Map.Entry<Host, Long> since : stepped.entrySet()) {
            Host host = since.getKey();
            String seconds = "" + Clock.of(host).offset();
            Clock.of(host).step(0);
            recordFault(
                    "stepped", since.getValue(), Map.of("host", host.name(), "seconds", seconds));
        }
        full.clear();
        stepped.clear();
    }

    private void recordFault(String state, long since, Map<String, String> fields) {
        history.add("nemesis", state, Outcome.INFO, since, fields);
    }
}
