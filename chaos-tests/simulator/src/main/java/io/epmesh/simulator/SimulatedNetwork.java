package io.epmesh.simulator;

import static io.epmesh.simulator.VirtualTime.MILLI;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

/// Carries messages between hosts. Each copy has its own delay, so messages overtake each other.
/// Some are lost, some arrive twice, and none crosses a link that is blocked when it arrives.
final class SimulatedNetwork {
    private static final long MIN_DELAY = MILLI / 10;
    static final long USUAL_DELAY = 5 * MILLI;

    private final VirtualTime time;
    private final SplittableRandom random;

    /// Directed links that carry nothing, with the number of faults that block each.
    private final Map<Link, Integer> blocked = new HashMap<>();

    final Traffic traffic = new Traffic();

    /// Hosts up to this number are cut off from the others; 0: none are.
    int split;

    double loss;
    double duplication;

    long maxInFlight = Long.MAX_VALUE;
    private long inFlight;

    /// Longest delay of a message now, and the longest so far.
    private long maxDelay = USUAL_DELAY;

    private long worstDelay = USUAL_DELAY;

    /// Two hosts by their numbers.
    record Link(int from, int to) {}

    /// What happens when a message arrives.
    interface Arrival {
        void arrived();
    }

    SimulatedNetwork(VirtualTime time, SplittableRandom random) {
        this.time = time;
        this.random = random;
    }

    void block(int from, int to) {
        blocked.merge(new Link(from, to), 1, Integer::sum);
    }

    void unblock(int from, int to) {
        blocked.computeIfPresent(new Link(from, to), (_, count) -> count > 1 ? count - 1 : null);
    }

    boolean carries(int from, int to) {
        return (from <= split) == (to <= split)
                && (blocked.isEmpty() || !blocked.containsKey(new Link(from, to)));
    }

    void delay(long max) {
        maxDelay = max;
        worstDelay = Math.max(worstDelay, max);
    }

    /// Includes the one-way latency of a distant host in `worstDelay`.
    void distance(long nanos) {
        worstDelay = Math.max(worstDelay, nanos);
    }

    long worstDelay() {
        return worstDelay;
    }

    /// Makes all links carry everything again, with the usual delay.
    void heal() {
        blocked.clear();
        split = 0;
        loss = 0;
        duplication = 0;
        maxDelay = USUAL_DELAY;
    }

    void carry(int from, int to, byte[] message, long distance, Arrival arrival) {
        if (inFlight > maxInFlight) {
            throw new Violation(Invariant.NO_STORM, "%d messages are in flight", inFlight);
        }
        traffic.sent(message);
        int copies = duplication > 0 && random.nextDouble() < duplication ? 2 : 1;
        if (copies == 2) {
            traffic.hit("duplicated message");
        }
        for (int i = 0; i < copies; i++) {
            if (loss > 0 && random.nextDouble() < loss) {
                traffic.hit("lost message");
            } else {
                inFlight++;
                time.after(
                        distance + MIN_DELAY + random.nextLong(maxDelay),
                        () -> {
                            inFlight--;
                            if (carries(from, to)) {
                                arrival.arrived();
                            } else {
                                traffic.hit("blocked message");
                            }
                        });
            }
        }
    }
}
