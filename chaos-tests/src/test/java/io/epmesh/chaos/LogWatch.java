package io.epmesh.chaos;

import io.epmesh.chaos.history.History;
import io.epmesh.chaos.history.Operation;
import io.epmesh.chaos.history.Outcome;
import io.epmesh.chaos.hosts.Clock;
import io.epmesh.chaos.hosts.Host;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tails the peers' logs, and records some lines as operations in the history. Membership events
/// become `orphaned` or `up`, with the field `peer`. Errors become `error`, and reports of message
/// types from a newer version become `newer`, both with the field `line`. An operation gets the
/// timestamp of its log line, so the polling interval does not distort it.
final class LogWatch {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Pattern LINE = Pattern.compile("(\\S+Z) ([A-Z]+) (\\S+ .*)");
    private static final Pattern PEER =
            Pattern.compile("events peer-(up|merged|orphaned) host=(\\S+) .*");

    /// No injected fault corrupts messages, so a malformed message means a bug in a peer.
    private static final Pattern MALFORMED = Pattern.compile(".* malformed messages so far: .*");

    private static final Pattern NEWER = Pattern.compile(".* messages of unknown types so far: .*");
    private static final Pattern TRACE = Pattern.compile("(Caused by: |Exception in thread ).*");

    private final List<Host> hosts;
    private final History history;
    private final Map<Host, Integer> read = new HashMap<>();

    /// The offset of each host's clock at the last poll.
    private final Map<Host, Long> offsets = new HashMap<>();

    private volatile boolean ended;

    LogWatch(List<Host> hosts, History history) {
        this.hosts = hosts;
        this.history = history;
    }

    Thread start() {
        return Thread.ofPlatform()
                .name("log-watch")
                .daemon()
                .start(() -> {
                    while (!ended) {
                        LockSupport.parkNanos(PAUSE.toNanos());
                        hosts.forEach(this::poll);
                    }
                });
    }

    /// Ends the thread of [#start], and reads what is left.
    void end(Thread started) throws InterruptedException {
        ended = true;
        started.join();
        hosts.forEach(this::poll);
    }

    private void poll(Host host) {
        Path log = host.directory().resolve("log");
        try {
            if (!Files.exists(log)) {
                return;
            }
            long before = offsets.getOrDefault(host, 0L);
            offsets.put(host, Clock.of(host).offset());
            int from = read.getOrDefault(host, 0);
            if (Files.size(log) == from) {
                return;
            }
            byte[] bytes;
            try (var in = Files.newInputStream(log)) {
                in.skipNBytes(from);
                bytes = in.readAllBytes();
            }
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] != '\n') {
                end--;
            }
            read.put(host, from + end);
            List<Long> possible = List.of(before, Clock.of(host).offset());
            new String(bytes, 0, end, StandardCharsets.UTF_8)
                    .lines()
                    .forEach(line -> take(host, line, possible));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns when a log line was written, in microseconds since the start of the history. The
    /// line is recent, so the right clock offset is the one that gives the time closest to `now`.
    ///
    /// @param loggedAt the line's timestamp, according to the host's clock
    /// @param possible the offsets in seconds that this clock has had since the last poll
    static long writtenAt(long loggedAt, List<Long> possible, long now) {
        return possible.stream()
                .map(offset -> loggedAt - TimeUnit.SECONDS.toMicros(offset))
                .min(Comparator.comparingLong(at -> Math.abs(now - at)))
                .map(at -> Math.max(0, at)) // peers start before the history
                .orElseThrow();
    }

    private void take(Host host, String line, List<Long> possible) {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) {
            if (TRACE.matcher(line).matches()) {
                add(host, "error", history.now(), Map.of("line", line));
            }
            return;
        }
        long loggedAt = history.at(Instant.parse(parts.group(1)).toEpochMilli());
        long at = writtenAt(loggedAt, possible, history.now());
        Matcher peer = PEER.matcher(parts.group(3));
        if (peer.matches()) {
            String heard = peer.group(1).equals("orphaned") ? "orphaned" : "up";
            add(host, heard, at, Map.of("peer", peer.group(2)));
        } else if (parts.group(2).equals("ERROR") || MALFORMED.matcher(line).matches()) {
            add(host, "error", at, Map.of("line", line));
        } else if (NEWER.matcher(line).matches()) {
            add(host, "newer", at, Map.of("line", line));
        }
    }

    private void add(Host host, String function, long at, Map<String, String> value) {
        history.add(new Operation(host.name(), function, Outcome.INFO, at, at, value));
    }
}
