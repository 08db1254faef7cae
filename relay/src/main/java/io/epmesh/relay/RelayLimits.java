package io.epmesh.relay;

import io.epmesh.base.threads.Deadlines;
import java.time.Duration;

/// Limits of a relay. `docs/internals/relay.md` says what happens beyond them.
///
/// @param cables most at a time, waiting ones included; at least 1
/// @param heldBytes the memory at which all cables together wait for their receivers
/// @param listeners most at a time; at least 1
/// @param listenerIdle how long a listener stays open after the last request for its route
/// @param firstMessage how long a source may take to send its name
/// @param connect how long connecting to the target may take
/// @param deadlines for calls to other relays and to stream ports
public record RelayLimits(
        int cables,
        long heldBytes,
        int listeners,
        Duration listenerIdle,
        Duration firstMessage,
        Duration connect,
        Deadlines deadlines) {
    /// 16,384 cables, a quarter of the largest heap, 4,096 listeners, 30 s, 15 s and 5 s. Java
    /// allows as much memory for buffers as for the heap. A node gives up connecting after 7 s.
    public static final RelayLimits DEFAULTS = of(Deadlines.USUAL);

    /// With the usual deadlines for calls.
    public RelayLimits(
            int cables,
            long heldBytes,
            int listeners,
            Duration listenerIdle,
            Duration firstMessage,
            Duration connect) {
        this(cables, heldBytes, listeners, listenerIdle, firstMessage, connect, Deadlines.USUAL);
    }

    /// {@return the [#DEFAULTS], with all their times taken from `deadlines`}
    public static RelayLimits of(Deadlines deadlines) {
        return new RelayLimits(
                16_384,
                Runtime.getRuntime().maxMemory() / 4,
                4_096,
                deadlines.of(Duration.ofSeconds(30)),
                deadlines.of(Duration.ofSeconds(15)),
                deadlines.of(Duration.ofSeconds(5)),
                deadlines);
    }
}
