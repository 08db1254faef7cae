package io.epmesh.bench;

import io.epmesh.bench.Observation.State;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Encrypted Serf agents on the hosts of a lab, watched through their logs. Used by one thread.
final class Serf implements Cluster {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Set<State> UP = EnumSet.of(State.UP);
    private static final Set<State> GONE = EnumSet.of(State.GONE);
    private static final String KEY = "T9jncgl9mbLus+baTTa7q7nPSUrXwbDi2dhbtqir37s=";

    /// A line about a user event, or about a member.
    private static final Pattern LINE =
            Pattern.compile(
                    ".*Received event: user-event: (\\S+).*|.*EventMember(Join|Failed): (\\S+) .*");

    private final Lab lab;
    private final List<LabHost> hosts;
    private final Path directory;
    private final Observations observations = new Observations();
    private int events;

    /// @param directory for the agents' snapshots
    Serf(Lab lab, int count, Path directory) throws IOException, InterruptedException {
        this.lab = lab;
        this.directory = Files.createDirectories(directory);
        this.hosts = lab.hosts(count, directory);
    }

    @Override
    public List<LabHost> hosts() {
        return hosts;
    }

    @Override
    public Meeting start(Pace pace) throws IOException, InterruptedException, TimeoutException {
        long firstStart = System.nanoTime();
        long lastStart = firstStart;
        for (LabHost host : hosts) {
            pace.await();
            lastStart = System.nanoTime();
            host.start(
                    List.of(
                            "serf",
                            "agent",
                            "-node=" + host.name(),
                            "-bind=" + host.address() + ":7946",
                            "-rpc-addr=127.0.0.1:7373",
                            "-encrypt=" + KEY,
                            "-rejoin",
                            "-retry-interval=1s",
                            "-snapshot=" + directory.resolve("serf-" + host.name()),
                            "-retry-join=" + hosts.getFirst().address() + ":7946",
                            "-retry-join=" + hosts.get(1).address() + ":7946"),
                    Redirect.PIPE);
            read(host);
        }
        Set<String> names = hosts.stream().map(LabHost::name).collect(Collectors.toSet());
        return new Meeting(
                firstStart,
                lastStart,
                observations.awaitAllUp(LabHost.numbers(hosts), names, MEETING));
    }

    /// Reads an agent's log until it ends.
    private void read(LabHost host) {
        BufferedReader lines = host.output();
        Thread.ofPlatform()
                .name("serf-" + host.number())
                .daemon()
                .start(() -> read(host.number(), lines));
    }

    private void read(int host, BufferedReader lines) {
        try {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                long now = System.nanoTime();
                Matcher event = LINE.matcher(line);
                if (event.matches()) {
                    observations.add(observation(host, event, now));
                }
            }
        } catch (IOException ended) {
            // the agent has ended
        }
    }

    private static Observation observation(int host, Matcher event, long now) {
        if (event.group(1) != null) {
            return new Observation(host, event.group(1), State.UP, now);
        }
        State state = event.group(2).equals("Join") ? State.UP : State.GONE;
        return new Observation(host, event.group(3), state, now);
    }

    /// Sends a user event, timed from the first agent's log line to the last. An event cannot be
    /// withdrawn, so `ended` stays empty.
    @Override
    public void name(LabHost host, Figure known, Figure ended)
            throws IOException, InterruptedException {
        String name = "e" + ++events;
        observations.clear();
        Machine.run(host.inside(List.of("serf", "event", "-coalesce=false", name)));
        OptionalLong last = observations.last(LabHost.numbers(hosts), name, UP, TIMEOUT);
        known.add(observations.firstNanos(), last);
    }

    @Override
    public void kill(LabHost host, Figure known) throws IOException, InterruptedException {
        Set<Integer> others = othersThan(host);
        observations.clear();
        long from = System.nanoTime();
        host.kill();
        known.add(from, observations.last(others, host.name(), GONE, TIMEOUT));
        observations.clear();
        host.restart();
        read(host);
        observations.last(others, host.name(), UP, TIMEOUT);
    }

    @Override
    public void unplug(LabHost host, Figure known, Figure healed)
            throws IOException, InterruptedException {
        observations.clear();
        long from = System.nanoTime();
        lab.unplug(host);
        known.add(from, observations.last(othersThan(host), host.name(), GONE, TIMEOUT));
        observations.clear();
        long back = System.nanoTime();
        lab.heal(List.of(host));
        healed.add(back, observations.last(othersThan(host), host.name(), UP, TIMEOUT));
    }

    private Set<Integer> othersThan(LabHost host) {
        Set<Integer> others = new HashSet<>(LabHost.numbers(hosts));
        others.remove(host.number());
        return others;
    }

    @Override
    public void close() {
        hosts.forEach(LabHost::close);
    }
}
