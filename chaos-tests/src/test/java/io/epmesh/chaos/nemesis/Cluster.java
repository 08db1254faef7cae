package io.epmesh.chaos.nemesis;

import static io.epmesh.chaos.hosts.Polling.eventually;

import io.epmesh.chaos.history.History;
import io.epmesh.chaos.history.Outcome;
import io.epmesh.chaos.hosts.Containers;
import io.epmesh.chaos.hosts.EpmdClient;
import io.epmesh.chaos.hosts.ErlangNode;
import io.epmesh.chaos.hosts.Host;
import io.epmesh.chaos.hosts.Peer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/// Starts, kills and freezes the peers and nodes of a chaos run. Each host has a peer and simulated
/// nodes ([RawNode]), and some hosts also have a real Erlang node. The history gets a `down` or
/// `paused` operation for each outage of a peer, and a `live` operation for each node's lifetime.
/// Owned by the nemesis' thread.
public final class Cluster {
    private static final int FIRST_PORT = 10_000;
    private static final int PORTS_PER_HOST = 2_000;

    private final Containers hosts;
    private final History history;
    private final Plan plan;
    private final Map<Host, Peer> peers = new HashMap<>();
    private final Map<Host, CompletableFuture<Void>> starting = new HashMap<>();
    private final Map<Host, Long> downSince = new ConcurrentHashMap<>();
    private final Map<Host, Long> pausedSince = new HashMap<>();
    private final Map<Host, List<RawNode>> raw = new HashMap<>();
    private final Map<Host, ErlangNode> erlang = new ConcurrentHashMap<>();
    private final Map<Host, Long> erlangSince = new HashMap<>();
    private final Map<Host, Integer> nextPort = new HashMap<>();

    public Cluster(Containers hosts, History history, Plan plan) {
        this.hosts = hosts;
        this.history = history;
        this.plan = plan;
    }

    /// Starts all peers, and then their nodes.
    public void start() throws Exception {
        Path key = hosts.host(1).directory().resolve("mesh.pem");
        hosts.host(1).epmesh("keys", "new", "" + key).orFail();
        for (Host host : hosts.all()) {
            history.add(host.name(), "host", Outcome.INFO, 0, Map.of("address", host.address()));
            downSince.put(host, 0L);
            peers.put(
                    host,
                    Peer.withKey(host, key, hosts.all(), plan.settings().toArray(String[]::new)));
            starting.put(host, awaitUp(host));
        }
        startPeers();
        for (Host host : hosts.all()) {
            List<RawNode> here = new ArrayList<>();
            plan.raw(host).forEach(name -> here.add(new RawNode(host, name, history)));
            raw.put(host, here);
            startNodes(host);
        }
    }

    public Containers hosts() {
        return hosts;
    }

    public Plan plan() {
        return plan;
    }

    /// Full names of all nodes that may live on a host.
    public List<String> names(Host host) {
        List<String> names = new ArrayList<>(plan.raw(host));
        if (hasErlang(host)) {
            names.add("erl@" + host.name());
        }
        return names;
    }

    /// The real Erlang node of a host, if there is one now. Safe for any thread.
    public Optional<ErlangNode> erlang(Host host) {
        return Optional.ofNullable(erlang.get(host));
    }

    private boolean hasErlang(Host host) {
        return hosts.all().indexOf(host) < plan.erlang();
    }

    /// A line `node port up` for each living node.
    public Set<String> living() {
        Set<String> living = new TreeSet<>();
        raw.values().stream()
                .flatMap(List::stream)
                .filter(RawNode::isAlive)
                .forEach(node -> living.add(node.fullName() + " " + node.port() + " up"));
        erlang.values().forEach(node -> living.add(node.fullName() + " " + node.port() + " up"));
        return living;
    }

    /// Kills a peer once it has started. It is down until it answers after [#startPeer].
    void killPeer(Host host) {
        awaitStarted(host);
        downSince.putIfAbsent(host, history.now());
        peer(host).kill();
        ended(host, "paused", pausedSince.remove(host));
    }

    /// Kills a host and everything on it.
    void killHost(Host host) throws IOException {
        awaitStarted(host);
        downSince.putIfAbsent(host, history.now());
        hosts.container(host).kill();
        killPeer(host);
        killNodes(host);
    }

    /// Restarts a peer as its operator would, and waits until it answers.
    ///
    /// @param exchanged whether to switch to the other version of the program
    void restartPeer(Host host, boolean exchanged) throws IOException {
        awaitStarted(host);
        downSince.putIfAbsent(host, history.now());
        peer(host).stop();
        if (exchanged) {
            peer(host).switchVersion();
        }
        startPeer(host);
        awaitStarted(host);
    }

    /// Starts a killed peer, and its host if necessary, without waiting for it.
    void startPeer(Host host) throws IOException {
        if (hosts.container(host).isOff()) {
            hosts.container(host).start();
        }
        if (!peer(host).isRunning()) {
            peer(host).restart();
            starting.put(host, awaitUp(host));
        }
    }

    /// Starts all peers that are not running, and waits until each answers.
    void startPeers() throws IOException {
        for (Host host : hosts.all()) {
            startPeer(host);
        }
        hosts.all().forEach(this::awaitStarted);
    }

    private void awaitStarted(Host host) {
        CompletableFuture<Void> start = starting.remove(host);
        if (start != null) {
            start.join();
        }
    }

    /// The hosts that are on, and on which nothing is frozen.
    public List<Host> responsive() {
        return hosts.running().stream().filter(host -> !isPaused(host)).toList();
    }

    boolean isPaused(Host host) {
        return pausedSince.containsKey(host);
    }

    /// Freezes a peer.
    void pause(Host host) {
        pausedSince.put(host, history.now());
        peer(host).freeze();
    }

    /// Freezes everything on a host.
    void freeze(Host host) {
        pausedSince.put(host, history.now());
        hosts.container(host).pause();
    }

    /// Resumes everything that is frozen.
    void resume() {
        for (Host host : pausedSince.keySet()) {
            if (!hosts.container(host).unpause()) {
                peer(host).thaw();
            }
        }
        pausedSince.forEach((host, since) -> ended(host, "paused", since));
        pausedSince.clear();
    }

    /// Kills the nodes of a host.
    void killNodes(Host host) throws IOException {
        for (RawNode node : raw.getOrDefault(host, List.of())) {
            node.kill();
        }
        ErlangNode node = erlang.remove(host);
        if (node != null) {
            long since = erlangSince.getOrDefault(host, 0L);
            node.kill();
            lived(host, node, since);
        }
    }

    /// Starts the nodes of a host that are not alive; its peer must be up.
    void startNodes(Host host) throws Exception {
        for (RawNode node : raw.getOrDefault(host, List.of())) {
            if (!node.isAlive()) {
                node.start(port(host));
            }
        }
        if (hasErlang(host) && !erlang.containsKey(host)) {
            // Erlang's default, so that a ping across a partition ends.
            Stream<String> setupTime = Stream.of("-kernel", "net_setuptime", "7");
            String[] flags =
                    Stream.concat(setupTime, plan.erlFlags().apply(host).stream())
                            .toArray(String[]::new);
            erlangSince.put(host, history.now());
            erlang.put(host, ErlangNode.start(host, "erl", port(host), flags));
        }
    }

    /// Ends a raw node, if it is alive, and starts another one with its name at a new port.
    public void renew(Host host, int number) throws IOException {
        RawNode node = raw.getOrDefault(host, List.of()).get(number);
        if (node.isAlive()) {
            node.kill();
            node.start(port(host));
        }
    }

    /// Records an error for each peer that has exited unexpectedly.
    public void checkPeers() {
        for (Host host : hosts.all()) {
            if (!peer(host).isRunning() && downSince.putIfAbsent(host, history.now()) == null) {
                error(host, "the peer has ended by itself");
            }
        }
    }

    /// Kills all nodes, records the lifetimes and outages that are still open, and copies the
    /// peers' logs to `logs`.
    public void finish(Path logs) throws IOException, InterruptedException {
        resume();
        for (Host host : hosts.all()) {
            killNodes(host);
            for (RawNode node : raw.getOrDefault(host, List.of())) {
                node.awaitEnd();
            }
            ended(host, "down", downSince.remove(host));
            host.keepLog(logs);
        }
    }

    private Peer peer(Host host) {
        Peer peer = peers.get(host);
        if (peer == null) {
            throw new IllegalStateException("no peer was started on " + host);
        }
        return peer;
    }

    /// The next port for a node of a host. No other host uses the same numbers.
    public int port(Host host) {
        int number = nextPort.merge(host, 1, Integer::sum);
        return FIRST_PORT + hosts.all().indexOf(host) * PORTS_PER_HOST + number % PORTS_PER_HOST;
    }

    private CompletableFuture<Void> awaitUp(Host host) {
        CompletableFuture<Void> up = new CompletableFuture<>();
        Thread _ =
                host.thread(
                        host.name() + "-await",
                        () -> {
                            try {
                                eventually()
                                        .untilAsserted(() ->
                                                EpmdClient.lookup(
                                                        "127.0.0.1",
                                                        "x",
                                                        Containers.REQUEST_TIMEOUT));
                                ended(host, "down", downSince.remove(host));
                            } catch (ConditionTimeoutException e) {
                                error(host, "the peer does not start: " + e.getCause());
                            } finally {
                                up.complete(null);
                            }
                        });
        return up;
    }

    private void lived(Host host, ErlangNode node, long since) {
        history.add(
                host.name(),
                "live",
                Outcome.INFO,
                since,
                Map.of("node", node.fullName(), "host", host.name(), "port", "" + node.port()));
    }

    private void ended(Host host, String state, @Nullable Long since) {
        if (since != null) {
            history.add("nemesis", state, Outcome.INFO, since, Map.of("host", host.name()));
        }
    }

    private void error(Host host, String line) {
        history.add(host.name(), "error", Outcome.INFO, history.now(), Map.of("line", line));
    }
}
