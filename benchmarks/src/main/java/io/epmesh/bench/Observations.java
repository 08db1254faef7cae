package io.epmesh.bench;

import io.epmesh.bench.Observation.State;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/// What the clients of all hosts have learned, in the order of arrival. Watches add to it; one
/// thread takes from it.
final class Observations {
    private final BlockingQueue<Observation> queue = new LinkedBlockingQueue<>();
    private long firstNanos;

    void add(Observation observation) {
        queue.add(observation);
    }

    /// Forgets what was seen so far.
    void clear() {
        queue.clear();
    }

    /// Waits until all these hosts have seen a name in one of the states.
    ///
    /// @param hosts their numbers
    /// @return when the last of them did; empty if that takes too long
    OptionalLong last(Set<Integer> hosts, String name, Set<State> states, Duration timeout)
            throws InterruptedException {
        Set<Integer> missing = new HashSet<>(hosts);
        long deadline = System.nanoTime() + timeout.toNanos();
        long last = Long.MIN_VALUE;
        firstNanos = Long.MAX_VALUE;
        while (!missing.isEmpty()) {
            Observation next = queue.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next == null) {
                return OptionalLong.empty();
            }
            if (next.name().equals(name)
                    && states.contains(next.state())
                    && missing.remove(next.host())) {
                last = Math.max(last, next.nanos());
                firstNanos = Math.min(firstNanos, next.nanos());
            }
        }
        return OptionalLong.of(last);
    }

    /// Waits until all these hosts know that all these names are up. At first they must know none.
    ///
    /// @return when the last of them did
    /// @throws TimeoutException if that takes too long; the message says how far they got
    long awaitAllUp(Set<Integer> hosts, Set<String> names, Duration timeout)
            throws InterruptedException, TimeoutException {
        Map<Integer, Set<String>> missing = new HashMap<>();
        hosts.forEach(host -> missing.put(host, new HashSet<>(names)));
        long deadline = System.nanoTime() + timeout.toNanos();
        long last = Long.MIN_VALUE;
        while (!missing.isEmpty()) {
            Observation next = queue.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next == null) {
                throw new TimeoutException(
                        "only %d of %d hosts know all names after %d s"
                                .formatted(
                                        hosts.size() - missing.size(),
                                        hosts.size(),
                                        timeout.toSeconds()));
            }
            if (names.contains(next.name())) {
                Set<String> ofHost = missing.computeIfAbsent(next.host(), _ -> new HashSet<>());
                boolean _ =
                        next.state() == State.UP
                                ? ofHost.remove(next.name())
                                : ofHost.add(next.name());
                if (ofHost.isEmpty()) {
                    missing.remove(next.host());
                }
                last = next.nanos();
            }
        }
        return last;
    }

    /// When the first host saw the name, in the latest call of [#last].
    long firstNanos() {
        return firstNanos;
    }

    /// Waits until a condition holds.
    ///
    /// @param now the condition, checked after each sighting
    /// @return time of the sighting that made it hold; empty if that takes too long
    OptionalLong until(BooleanSupplier now, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        long last = System.nanoTime();
        while (!now.getAsBoolean()) {
            Observation next = queue.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next == null) {
                return OptionalLong.empty();
            }
            last = next.nanos();
        }
        return OptionalLong.of(last);
    }

    /// Drains the queue, and returns how many of its observations had this state.
    long count(State state) {
        long count = 0;
        for (Observation next = queue.poll(); next != null; next = queue.poll()) {
            count += next.state() == state ? 1 : 0;
        }
        return count;
    }
}
