package io.epmesh.core.seeds;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/// The virtual clock, task queue and random generator of one simulation. Times are in milliseconds.
final class VirtualTime {
    private record Task(long at, long order, Runnable action) {}

    final SplittableRandom random;
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::at).thenComparingLong(Task::order));
    private long order;
    long now;

    VirtualTime(long seed) {
        random = new SplittableRandom(seed);
    }

    Instant wall() {
        return Instant.ofEpochSecond(1_800_000_000).plusMillis(now);
    }

    boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }

    <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    void after(long millis, Runnable action) {
        tasks.add(new Task(now + Math.max(0, millis), ++order, action));
    }

    /// Schedules an action after a random delay: usually up to 20 ms, but sometimes up to 700 ms,
    /// as on an overloaded host.
    void soon(Runnable action) {
        after(1 + random.nextInt(oneIn(6) ? 700 : 20), action);
    }

    void pass(long millis) {
        long end = now + millis;
        while (!tasks.isEmpty() && tasks.element().at() <= end) {
            Task next = tasks.remove();
            now = next.at();
            next.action().run();
        }
        now = end;
    }
}
