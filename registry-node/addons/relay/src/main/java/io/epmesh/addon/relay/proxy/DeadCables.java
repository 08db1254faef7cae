package io.epmesh.addon.relay.proxy;

import io.epmesh.base.threads.IoThread;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Detects and closes dead cables (relayed connections) that would otherwise stay open forever.
/// Confined to the event loop.
///
/// Being idle does not make a cable dead, because the relay does not know the nodes' tick interval.
/// But when one node closes its side, the other node closes at once unless it is gone or frozen. So
/// a cable that stays both half-closed and idle is dead.
final class DeadCables {
    static final Duration SWEEP = Duration.ofSeconds(10);

    /// How many sweeps a cable may stay half-closed and idle. They add up to a minute, Erlang's
    /// default `net_ticktime`.
    static final int MAX_IDLE_SWEEPS = 6;

    /// TCP keepalive detects remote hosts that vanished without closing. With these settings it
    /// gives up after 15 minutes, as Linux does with unacknowledged data on a direct connection.
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(30);

    private static final int PROBES = 30;

    /// A cable's state at the previous sweep.
    ///
    /// @param idleSweeps how many consecutive sweeps found the cable half-closed, with
    ///   `passedBytes` unchanged
    private record Seen(long passedBytes, int idleSweeps) {}

    private static final Seen NEW = new Seen(-1, 0);

    private Map<Long, Seen> byId = Map.of();

    void sweep(List<Cable> cables) {
        Map<Long, Seen> next = new HashMap<>();
        for (Cable cable : cables) {
            Seen seen = look(cable, byId.getOrDefault(cable.id(), NEW));
            if (seen.idleSweeps() > MAX_IDLE_SWEEPS) {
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
        return new Seen(passed, cable.awaitsFullClose() ? before.idleSweeps() + 1 : 0);
    }
}
