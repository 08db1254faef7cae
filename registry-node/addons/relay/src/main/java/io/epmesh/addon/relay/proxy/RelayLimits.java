package io.epmesh.addon.relay.proxy;

import io.epmesh.base.network.RoundTrip;
import io.epmesh.base.threads.Deadlines;
import java.net.InetAddress;
import java.time.Duration;
import java.util.function.Function;

/// The resource limits and timeouts of a relay. `docs/internals/relay.md` says what happens when
/// they are reached.
///
/// @param cables the maximum number of relayed connections, including those still connecting; at
///   least 1
/// @param heldBytes the total buffer memory at which the relay starts to apply backpressure
/// @param listeners the maximum number of open listeners; at least 1
/// @param listenerIdle how long a listener stays open after the last request for it
/// @param firstMessage how long a connecting node may take to send its name
/// @param connect how long connecting to the target may take
/// @param deadlines lets tests override the timeouts for calls to other relays and to nodes
/// @param roundTrips finds the round trip to the relay at an address; must not block
public record RelayLimits(
        int cables,
        long heldBytes,
        int listeners,
        Duration listenerIdle,
        Duration firstMessage,
        Duration connect,
        Deadlines deadlines,
        Function<InetAddress, RoundTrip> roundTrips) {
    /// The production limits, whose values are in `of`. Buffers get a quarter of the maximum heap
    /// size, which is also the JVM's default limit for direct memory. The connect timeout is below
    /// the 7 s after which an Erlang node gives up.
    public static final RelayLimits DEFAULTS = of(Deadlines.DEFAULT);

    /// {@return a copy whose timeouts for calls to other relays follow these round trips}
    public RelayLimits following(Function<InetAddress, RoundTrip> measured) {
        return new RelayLimits(
                cables,
                heldBytes,
                listeners,
                listenerIdle,
                firstMessage,
                connect,
                deadlines,
                measured);
    }

    /// {@return the [#DEFAULTS], with any timeout overrides from `deadlines` applied}
    public static RelayLimits of(Deadlines deadlines) {
        return new RelayLimits(
                16_384,
                Runtime.getRuntime().maxMemory() / 4,
                4_096,
                deadlines.of(Duration.ofSeconds(30)),
                deadlines.of(Duration.ofSeconds(15)),
                deadlines.of(Duration.ofSeconds(5)),
                deadlines,
                _ -> RoundTrip.FAST);
    }
}
