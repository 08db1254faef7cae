package io.epmesh.relay;

import io.epmesh.base.threads.IoThread;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Ends the cables that nobody else will end. Owned by the event loop.
///
/// Silence alone proves nothing, since only the nodes know their tick time. But once one end has
/// closed, the other follows at once unless it is gone or frozen.
final class DeadCables {
    static final Duration SWEEP = Duration.ofSeconds(10);

    /// A minute, Erlang's default tick time.
    static final int STILL_SWEEPS = 6;

    /// Probes find the ends that have vanished without closing. They give up after a quarter of an
    /// hour, as Linux does with unacknowledged data on a direct connection.
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(30);

    private static final int PROBES = 30;

    /// @param stillSweeps in a row that have found the cable half-closed, with these bytes
    private record Seen(long passedBytes, int stillSweeps) {}

    private static final Seen NEW = new Seen(-1, 0);

    private Map<Long, Seen> byId = Map.of();

    void sweep(List<Cable> cables) {
        Map<Long, Seen> next = new HashMap<>();
        for (Cable cable : cables) {
            Seen seen = look(cable, byId.getOrDefault(cable.id(), NEW));
            if (seen.stillSweeps() > STILL_SWEEPS) {
                cable.abandon();
            } else {
                next.put(cable.id(), seen);
            }
        }
        byId = next;
    }

    private static Seen look(Cable cable, Seen before) {
        long passed = cable.passedBytes();
        if (passed != before.passedBytes()) {
            return new Seen(passed, 0);
        }
        cable.ends().forEach(end -> IoThread.keepAlive(end, PROBE_INTERVAL, PROBES));
        return new Seen(passed, cable.awaitsSecondEnd() ? before.stillSweeps() + 1 : 0);
    }
}
