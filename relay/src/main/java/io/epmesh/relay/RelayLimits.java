package io.epmesh.relay;

import java.time.Duration;

/// Limits of a relay. `docs/internals/relay.md` says what happens beyond them.
///
/// @param cables most at a time, waiting ones included; at least 1
/// @param heldBytes the memory at which all cables together wait for their receivers
/// @param listeners most at a time; at least 1
/// @param listenerIdle how long a listener stays open after the last request for its route
/// @param firstMessage how long a source may take to send its name
/// @param connect how long connecting to the target may take
public record RelayLimits(
        int cables,
        long heldBytes,
        int listeners,
        Duration listenerIdle,
        Duration firstMessage,
        Duration connect) {
    /// 16,384 cables, a quarter of the largest heap, 4,096 listeners, 30 s, 15 s and 5 s. Java
    /// allows as much memory for buffers as for the heap. A node gives up connecting after 7 s.
    public static final RelayLimits DEFAULTS =
            new RelayLimits(
                    16_384,
                    Runtime.getRuntime().maxMemory() / 4,
                    4_096,
                    Duration.ofSeconds(30),
                    Duration.ofSeconds(15),
                    Duration.ofSeconds(5));
}
