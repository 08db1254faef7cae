package io.epmesh.daemon;

import static io.epmesh.base.Waits.HANG;
import static io.epmesh.daemon.SessionWrites.addMapping;
import static org.assertj.core.api.Assertions.assertThat;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.session.MeshClient;
import io.epmesh.base.Polling;
import io.epmesh.base.TestPorts;
import io.epmesh.base.system.ListeningSockets;
import io.epmesh.cli.Epmesh;
import io.epmesh.cli.peer.Starter;
import io.epmesh.cli.terminal.Invocation;
import io.epmesh.cli.terminal.Terminal;
import io.epmesh.cli.terminal.Timings;
import io.epmesh.epmd.client.EpmdClient;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.discovery.JoinWarnings;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `config check` must pass exactly if `start` then runs a peer that accepts a mapping, and gossips
/// it to a second peer. `packaging/test/config-check` does the same for users and sandboxes.
///
/// The properties `epmesh.check.seed` and `epmesh.check.count` select other combinations.
@Tag("integration")
class CheckMatchesStartTest {
    private static final long SEED = Long.getLong("epmesh.check.seed", 1);
    private static final int COUNT = Integer.getInteger("epmesh.check.count", 15);

    // The command start reconfigures these loggers.
    private final Logger root = Logger.getLogger("");
    private final Logger epmesh = Logger.getLogger("io.epmesh");
    private final List<Handler> handlers = List.of(root.getHandlers());
    private final Level rootLevel = root.getLevel();
    private final Level epmeshLevel = epmesh.getLevel();
    private final Thread.UncaughtExceptionHandler onBug =
            Thread.getDefaultUncaughtExceptionHandler();

    /// The default stack reports a port that it cannot open only in its log.
    private final Logger joinWarnings = Logger.getLogger(JoinWarnings.class.getName());

    private final AtomicBoolean cannotListen = new AtomicBoolean();

    private final List<String> disagreements = new ArrayList<>();
    private final int secondPort = TestPorts.reserve();

    @TempDir private Path directory;
    private CheckSamples samples;
    private int number;

    @BeforeEach
    void createSamples() throws Exception {
        samples = new CheckSamples(Files.createDirectory(directory.resolve("files")));
        joinWarnings.setFilter(_ -> {
            cannotListen.set(true);
            return false;
        });
    }

    @AfterEach
    void restoreLog() throws IOException {
        samples.close();
        joinWarnings.setFilter(null);
        Stream.of(root.getHandlers()).forEach(root::removeHandler);
        handlers.forEach(root::addHandler);
        root.setLevel(rootLevel);
        epmesh.setLevel(epmeshLevel);
        Thread.setDefaultUncaughtExceptionHandler(onBug);
    }

    @Test
    void samples_coverEachFileDirectoryAndAddress() {
        assertThat(samples.all().stream().flatMap(it -> it.keySet().stream()))
                .containsAll(
                        Stream.of(ConfigurationKey.values())
                                .filter(it -> it.label().matches(".*(FILE|DIRECTORY|ADDRESS).*"))
                                .map(ConfigurationKey::key)
                                .toList());
    }

    @Test
    void check_passesExactlyIfThePeerWorks() throws Exception {
        List<Map<String, String>> good = new ArrayList<>();
        for (Map<String, String> sample : samples.all()) {
            if (compare(sample)) {
                good.add(sample);
            }
        }
        assertThat(good).hasSizeBetween(1, number - 1);
        Random random = new Random(SEED);
        for (int i = 0; i < COUNT; i++) {
            var _ = compare(combine(random, List.of(samples.all(), good, good, good)));
        }
        System.out.printf(
                "seed %d: %d configurations, %d disagreements%n",
                SEED, number, disagreements.size());
        assertThat(disagreements).as("seed %d", SEED).isEmpty();
    }

    /// Takes a random sample from each list, unless it contradicts the earlier ones.
    private static Map<String, String> combine(
            Random random, List<List<Map<String, String>>> lists) {
        Map<String, String> combined = new LinkedHashMap<>();
        for (List<Map<String, String>> list : lists) {
            Map<String, String> merged = new LinkedHashMap<>(combined);
            merged.putAll(list.get(random.nextInt(list.size())));
            if (merged.entrySet().containsAll(combined.entrySet())) {
                combined = merged;
            }
        }
        return combined;
    }

    /// Runs the check and then the start. Returns whether the peer works.
    private boolean compare(Map<String, String> sample) throws Exception {
        number++;
        Map<String, String> settings = withBase(sample);
        Path file = write(settings);
        Invocation check = check(file);
        boolean works = works(file, settings);
        if (check.exitCode() != (works ? 0 : 2)) {
            disagreements.add("%s: works: %s, but %s".formatted(sample, works, check));
        }
        return works;
    }

    private Map<String, String> withBase(Map<String, String> sample) {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("data-dir", "" + directory.resolve("data" + number));
        settings.put("epmd-port", "" + samples.epmdPort);
        settings.put("epmd-address", "127.0.0.1");
        settings.put("gossip-address", "127.0.0.1");
        settings.put("gossip-port", "" + samples.gossipPort);
        settings.put("port-base", "4370");
        settings.put("relay-port", "0");
        settings.put("http", "127.0.0.1:" + samples.ownPort);
        settings.put("dns", "off");
        settings.put("relaxed-command-check", "true");
        settings.put("log-level", "warning");
        settings.put("log-file", "" + directory.resolve("log"));
        settings.putAll(sample);
        return settings;
    }

    private Path write(Map<String, String> settings) throws IOException {
        return Files.writeString(
                directory.resolve("conf"),
                settings.entrySet().stream()
                        .map(it -> it.getKey() + " = " + it.getValue() + "\n")
                        .collect(Collectors.joining()));
    }

    /// Every third check runs while a peer with the base settings has its ports and its directory.
    private Invocation check(Path file) throws Exception {
        String[] words = {"config", "check", "--config", "" + file};
        if (number % 3 != 0) {
            return Invocation.of(Map.of(), words);
        }
        try (RunningPeer _ = RunningPeer.start(directory, flags(withBase(Map.of())))) {
            return Invocation.of(Map.of(), words);
        }
    }

    private static Map<ConfigurationKey, String> flags(Map<String, String> settings) {
        Map<ConfigurationKey, String> flags = new EnumMap<>(ConfigurationKey.class);
        settings.forEach((key, value) -> flags.put(ConfigurationKey.of(key).orElseThrow(), value));
        return flags;
    }

    /// Runs the command `start`.
    private boolean works(Path file, Map<String, String> settings) throws Exception {
        cannotListen.set(false);
        CompletableFuture<Daemon.Ports> up = new CompletableFuture<>();
        Starter starter = it -> Daemon.run(it, _ -> HANG, up::complete);
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        Terminal terminal = new Terminal(nowhere, nowhere, Map.of(), Timings.LONG_TIMEOUTS);
        CompletableFuture<Integer> exit =
                CompletableFuture.supplyAsync(
                        () -> Epmesh.run(terminal, starter, "start", "--config", "" + file),
                        task -> Thread.ofPlatform().name("peer").start(task));
        CompletableFuture.anyOf(up, exit).get(HANG.toSeconds(), TimeUnit.SECONDS);
        if (!up.isDone()) {
            return false;
        }
        var address = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), up.get().epmd());
        try (MeshClient peer = MeshClient.connect("127.0.0.1", address.getPort(), HANG)) {
            peer.authorize(Optional.empty());
            return writesAndGossips(peer, settings);
        } finally {
            var _ = new EpmdClient(address, HANG).kill();
            assertThat(exit.get(HANG.toSeconds(), TimeUnit.SECONDS)).isZero();
        }
    }

    /// Adds a mapping, and waits until a second peer knows it, or until the peer reports that it
    /// cannot gossip.
    private boolean writesAndGossips(MeshClient peer, Map<String, String> settings)
            throws Exception {
        // Only a peer that listens is dialled, so that the second peer's first attempt succeeds.
        if (!await(peer, settings, () -> listens(settings))) {
            return false;
        }
        String node = "node%d@127.0.0.1".formatted(number);
        boolean needsOthers = settings.containsKey("join");
        if (!needsOthers && !writes(peer, node, settings)) {
            return false;
        }
        try (RunningPeer second =
                        RunningPeer.start(directory.resolve("second" + number), second(settings));
                MeshClient other = second.session()) {
            return (!needsOthers || writes(peer, node, settings))
                    && await(peer, settings, () -> knows(other, node));
        }
    }

    /// A peer that has not joined would hold the write back.
    private boolean writes(MeshClient peer, String node, Map<String, String> settings)
            throws Exception {
        return await(peer, settings, () -> peer.readiness(Optional.empty()).joined())
                && addMapping(peer, node, Optional.empty(), samples.epmdPort)
                        instanceof WriteOutcome.Done;
    }

    /// Waits for a condition. Returns false if the peer fails instead.
    private boolean await(
            MeshClient peer, Map<String, String> settings, Callable<Boolean> condition)
            throws Exception {
        Polling.await("progress or failure with " + settings)
                .until(() -> hasFailed(peer) || condition.call());
        return !hasFailed(peer);
    }

    private static boolean knows(MeshClient peer, String node) throws Exception {
        return peer.mappings().stream().anyMatch(it -> it.node().toString().equals(node));
    }

    private boolean listens(Map<String, String> settings) {
        return isTunnel(settings)
                || ListeningSockets.read(Set.of(samples.gossipPort))
                        .map(it -> !it.at(samples.gossipPort).isEmpty())
                        .orElse(true);
    }

    private static boolean isTunnel(Map<String, String> settings) {
        return settings.getOrDefault("gossip-stack", "").equals("tunnel");
    }

    /// A host in `join` that does not answer is no failure of this peer.
    private boolean hasFailed(MeshClient peer) throws Exception {
        return cannotListen.get()
                || peer.readiness(Optional.empty()).problems().stream()
                        .filter(it -> !it.text().startsWith("JGroups reports"))
                        .anyMatch(it -> it.target().matches("gossip-.*|advertise|file:.*|jdbc:.*"));
    }

    /// The settings of a peer of the same mesh. It meets the first at that peer's router or
    /// directory if there is one, and otherwise dials it.
    private Map<ConfigurationKey, String> second(Map<String, String> first) {
        Map<String, String> settings = new LinkedHashMap<>(first);
        settings.keySet().retainAll(List.of("key-file", "insecure-gossip", "gossip-stack"));
        settings.put("gossip-address", "127.0.0.1");
        settings.put("gossip-port", "" + secondPort);
        String join = first.getOrDefault("join", "");
        boolean isShared =
                isTunnel(first)
                        || (!first.containsKey("gossip-stack") && join.matches("(file|jdbc):.*"));
        settings.put("join", isShared ? join : "127.0.0.1:" + samples.gossipPort);
        return flags(settings);
    }
}
