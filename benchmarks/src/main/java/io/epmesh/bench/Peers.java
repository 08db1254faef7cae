package io.epmesh.bench;

import io.epmesh.bench.Observation.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Peers with a key on the hosts of a lab. Each has a client that watches it, and one permanent
/// name. Used by one thread.
final class Peers implements Cluster {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// The time allowed for each peer's start on a busy machine, including the work that its join
    /// causes the other peers.
    private static final Duration START = Duration.ofSeconds(6);

    /// The maximum number of hosts in each peer's `--join`.
    private static final int SEEDS = 10;

    private static final Set<State> UP = EnumSet.of(State.UP);
    private static final Set<State> NOT_UP = EnumSet.of(State.ORPHANED, State.GONE);
    private static final Set<State> GONE = EnumSet.of(State.GONE);

    private final Lab lab;
    private final List<LabHost> hosts;
    private final Path epmesh;
    private final Path directory;
    private final Observations observations = new Observations();
    private final List<NameWatch> watches = new CopyOnWriteArrayList<>();
    private final Map<LabHost, LabHost.Held> keepers = new ConcurrentHashMap<>();
    private final List<LabHost.Held> held = new ArrayList<>();
    private final int heldNames;
    private final List<String> flags;
    private int names;

    /// @param epmesh the program, as its user starts it
    /// @param directory for the key, data and logs
    /// @param heldNames how many more permanent names the first host has
    /// @param flags more flags of each peer
    Peers(Lab lab, int count, Path epmesh, Path directory, int heldNames, List<String> flags)
            throws IOException, InterruptedException {
        this.lab = lab;
        this.epmesh = epmesh;
        this.directory = Files.createDirectories(directory);
        this.hosts = lab.hosts(count, directory);
        this.heldNames = heldNames;
        this.flags = flags;
    }

    @Override
    public List<LabHost> hosts() {
        return hosts;
    }

    /// Starts the peers, and waits until each host's client has seen the permanent names of all
    /// hosts.
    @Override
    public Meeting start(Pace pace) throws IOException, InterruptedException, TimeoutException {
        Path key = Machine.newKey(epmesh, directory.resolve("mesh.key"));
        String join =
                hosts.stream()
                        .limit(SEEDS)
                        .map(host -> host.address() + ":4370")
                        .collect(Collectors.joining(","));
        List<FutureTask<Boolean>> clients = new ArrayList<>();
        long firstStart = System.nanoTime();
        long lastStart = firstStart;
        for (LabHost host : hosts) {
            pace.await();
            lastStart = System.nanoTime();
            checkPace(host, lastStart - firstStart);
            Stream<String> command =
                    Stream.of(
                            epmesh.toString(),
                            "start",
                            "--host-name",
                            host.name(),
                            "--gossip-address",
                            host.address(),
                            "--join",
                            join,
                            "--key-file",
                            key.toString(),
                            "--http",
                            "off",
                            "--data-dir",
                            directory.resolve("data-" + host.name()).toString());
            host.start(Stream.concat(command, flags.stream()).toList());
            clients.add(startClient(host));
        }
        for (FutureTask<Boolean> client : clients) {
            try {
                client.get(MEETING.toSeconds(), TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                throw new IOException(e.getCause());
            }
        }
        for (int i = 0; i < heldNames; i++) {
            held.add(hosts.getFirst().register("held" + i, 40_000));
        }
        Set<String> kept = hosts.stream().map(Peers::keeper).collect(Collectors.toSet());
        return new Meeting(
                firstStart,
                lastStart,
                observations.awaitAllUp(LabHost.numbers(hosts), kept, MEETING));
    }

    /// Starts a host's client on its own thread, so that the next start does not wait for this one.
    private FutureTask<Boolean> startClient(LabHost host) {
        FutureTask<Boolean> client =
                new FutureTask<>(() -> {
                    keep(host);
                    return watches.add(
                            new NameWatch(
                                    () -> host.namespace().connect(LabHost.EPMD),
                                    host.number(),
                                    observations::add));
                });
        Thread.ofPlatform().name("client-" + host.name()).daemon().start(client);
        return client;
    }

    /// Gives up if the running peers leave no processor time for the next one.
    private void checkPace(LabHost next, long nanos) throws TimeoutException {
        Duration limit = TIMEOUT.plus(START.multipliedBy(hosts.size()));
        if (nanos > limit.toNanos()) {
            throw new TimeoutException(
                    "only %d of %d peers started within %d s"
                            .formatted(next.number() - 1, hosts.size(), limit.toSeconds()));
        }
    }

    private static String keeper(LabHost host) {
        return "keeper@" + host.name();
    }

    /// Registers the permanent name as soon as the peer listens.
    private void keep(LabHost host) throws IOException, InterruptedException {
        keepers.put(host, host.registerWhenUp("keeper", 50_000));
    }

    private OptionalLong waitUntilEqual() throws InterruptedException, TimeoutException {
        OptionalLong at = observations.until(this::isEqual, TIMEOUT);
        if (at.isEmpty()) {
            throw new TimeoutException("peers still differ after " + TIMEOUT.toSeconds() + " s");
        }
        return at;
    }

    /// Whether all clients know the same names, and all permanent ones are up.
    private boolean isEqual() {
        Map<String, State> first = watches.getFirst().names();
        return hosts.stream().allMatch(host -> first.get(keeper(host)) == State.UP)
                && watches.stream().allMatch(watch -> watch.names().equals(first));
    }

    private List<LabHost> othersThan(LabHost host) {
        return hosts.stream().filter(each -> !each.equals(host)).toList();
    }

    /// Registers a node, then ends its connection.
    @Override
    public void name(LabHost host, Figure registered, Figure ended)
            throws IOException, InterruptedException {
        String name = "n" + ++names;
        String full = name + "@" + host.name();
        observations.clear();
        LabHost.Held held = host.register(name, 40_000);
        registered.add(
                held.ackNanos(), observations.last(LabHost.numbers(hosts), full, UP, TIMEOUT));
        observations.clear();
        long from = System.nanoTime();
        held.connection().close();
        ended.add(from, observations.last(LabHost.numbers(hosts), full, GONE, TIMEOUT));
    }

    @Override
    public void kill(LabHost host, Figure into)
            throws IOException, InterruptedException, TimeoutException {
        observations.clear();
        long from = System.nanoTime();
        host.kill();
        into.add(
                from,
                observations.last(
                        LabHost.numbers(othersThan(host)), keeper(host), NOT_UP, TIMEOUT));
        host.restart();
        keep(host);
        waitUntilEqual();
    }

    /// Suspends a peer, as if its whole host were suspended.
    void freeze(LabHost host, Figure into)
            throws IOException, InterruptedException, TimeoutException {
        observations.clear();
        long from = System.nanoTime();
        host.signal("STOP");
        into.add(
                from,
                observations.last(
                        LabHost.numbers(othersThan(host)), keeper(host), NOT_UP, TIMEOUT));
        host.signal("CONT");
        waitUntilEqual();
    }

    @Override
    public void unplug(LabHost host, Figure into, Figure healed)
            throws IOException, InterruptedException, TimeoutException {
        observations.clear();
        long from = System.nanoTime();
        lab.unplug(host);
        into.add(
                from,
                observations.last(
                        LabHost.numbers(othersThan(host)), keeper(host), NOT_UP, TIMEOUT));
        heal(healed);
    }

    /// Mutes a host: it hears all others, but none of them hears it.
    void mute(LabHost host, Figure into, Figure healed)
            throws IOException, InterruptedException, TimeoutException {
        observations.clear();
        long from = System.nanoTime();
        lab.dropPackets(othersThan(host), List.of(host));
        into.add(
                from,
                observations.last(
                        LabHost.numbers(othersThan(host)), keeper(host), NOT_UP, TIMEOUT));
        heal(healed);
    }

    /// Splits the mesh into halves for a while; names are registered in both.
    void part(Duration time, Figure healed)
            throws IOException, InterruptedException, TimeoutException {
        lab.dropPackets(hosts.subList(0, 5), hosts.subList(5, 10));
        lab.dropPackets(hosts.subList(5, 10), hosts.subList(0, 5));
        Thread.sleep(time);
        List<LabHost.Held> held = new ArrayList<>();
        for (LabHost host : hosts) {
            held.add(host.register("n" + ++names, 40_000));
        }
        heal(healed);
        for (LabHost.Held each : held) {
            each.connection().close();
        }
        waitUntilEqual();
    }

    /// Cuts four hosts off from four others, while two hosts in between hear all. Names travel
    /// through these two, and none is orphaned.
    ///
    /// @return how often an orphan was seen
    long bridge(int count, Figure registered, Figure ended, Figure healed)
            throws IOException, InterruptedException, TimeoutException {
        lab.dropPackets(hosts.subList(0, 4), hosts.subList(6, 10));
        lab.dropPackets(hosts.subList(6, 10), hosts.subList(0, 4));
        Thread.sleep(Duration.ofSeconds(10));
        long alarms = observations.count(State.ORPHANED);
        for (int i = 0; i < count; i++) {
            name(hosts.get(i % hosts.size()), registered, ended);
        }
        heal(healed);
        return alarms;
    }

    private void heal(Figure healed) throws IOException, InterruptedException, TimeoutException {
        observations.clear();
        long from = System.nanoTime();
        lab.heal(hosts);
        healed.add(from, waitUntilEqual());
    }

    @Override
    public void close() throws IOException {
        for (NameWatch each : watches) {
            each.close();
        }
        held.addAll(keepers.values());
        for (LabHost.Held each : held) {
            each.connection().close();
        }
        hosts.forEach(LabHost::close);
    }
}
