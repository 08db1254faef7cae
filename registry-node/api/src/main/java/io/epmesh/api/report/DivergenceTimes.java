package io.epmesh.api.report;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Tracks the periods during which the peers' data differed. A period begins with the first check
/// that finds a difference, and ends with the first that finds none. Checks happen only on request,
/// so there may be long gaps between them. Immutable.
///
/// @param begunAt when the current period began; empty if the last check found no difference
/// @param checkedAt the time of the last check
/// @param digests the state digests that the last check found
/// @param past the lengths of the last [#MAX_PERIODS] periods, oldest first
public record DivergenceTimes(
        Optional<Long> begunAt, long checkedAt, Set<String> digests, List<Duration> past) {
    public static final DivergenceTimes NONE =
            new DivergenceTimes(Optional.empty(), 0, Set.of(), List.of());

    private static final int MAX_PERIODS = 100;

    /// If two checks are further apart than this, the current period is discarded, because it may
    /// have ended at any time between them. The dashboard checks every 3 s, and a status query
    /// takes up to 1.5 s.
    private static final long GAP_NANOS = 5_000_000_000L;

    /// A period of divergence continues across a gap of up to this length if both checks find the
    /// same differing digests.
    private static final long STUCK_GAP_NANOS = 60_000_000_000L;

    public DivergenceTimes {
        digests = Set.copyOf(digests);
        past = List.copyOf(past);
    }

    /// A summary of the periods of divergence.
    ///
    /// @param differing how long the peers have differed so far; empty if they agree
    /// @param count how many finished periods are recorded
    /// @param last the length of the latest finished period; empty if there was none
    /// @param p99 the 99th percentile of the lengths
    public record Summary(
            Optional<Duration> differing,
            int count,
            Optional<Duration> last,
            Optional<Duration> p99) {
        public static final Summary NONE =
                new Summary(Optional.empty(), 0, Optional.empty(), Optional.empty());
    }

    /// {@return the times after one more check}
    ///
    /// @param agree whether all peers answered, and with the same digest
    /// @param found the digests of those that answered
    /// @param nanos when, on the monotonic clock
    public DivergenceTimes checked(boolean agree, Set<String> found, long nanos) {
        long longestGap = found.size() > 1 && found.equals(digests) ? STUCK_GAP_NANOS : GAP_NANOS;
        Optional<Long> begun = begunAt.filter(_ -> nanos - checkedAt <= longestGap);
        if (!agree) {
            return new DivergenceTimes(Optional.of(begun.orElse(nanos)), nanos, found, past);
        }
        List<Duration> all = new ArrayList<>(past);
        begun.ifPresent(at -> all.add(Duration.ofNanos(nanos - at)));
        return new DivergenceTimes(
                Optional.empty(),
                nanos,
                found,
                all.subList(Math.max(0, all.size() - MAX_PERIODS), all.size()));
    }

    public Summary summary() {
        int count = past.size();
        List<Duration> sorted = past.stream().sorted().toList();
        return new Summary(
                begunAt.map(begun -> Duration.ofNanos(checkedAt - begun)),
                count,
                count == 0 ? Optional.empty() : Optional.of(past.getLast()),
                count == 0
                        ? Optional.empty()
                        : Optional.of(sorted.get((int) Math.ceil(0.99 * count) - 1)));
    }
}
