package io.epmesh.addon.relay.proxy;

import io.epmesh.base.network.RoundTrip;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;

/// Limits the concurrent connection attempts to each remote relay for resuming streams (resumable
/// node connections). Confined to the event loop.
///
/// When a peer stops, all its streams break at once, and each keeps retrying. If every retry
/// started a TLS handshake, all the handshakes would time out.
///
/// The limit is meant for the handshakes that the two relays are computing. On a slow link, most
/// attempts only wait for the network, so the limit grows by the number of handshakes that the
/// relays can compute during that wait. The link is measured by the quickest TCP handshake. The
/// other host's kernel answers that, so an overloaded relay does not look like a slow link.
final class ResumeQueue {
    /// The limit on a fast link.
    static final int MAX_CONNECTING = 4;

    /// The limit on any link. At most half of these attempts wait at the other relay, which has
    /// room for [TrunkPort#MAX_PENDING_CONNECTIONS] from all hosts.
    static final int MAX_ON_SLOW_LINK = 128;

    /// A generous estimate of the time that a relay computes for one TLS handshake.
    private static final long HANDSHAKE_NANOS = 50_000_000L;

    /// An attempt counts during one round trip for TCP, and one for TLS.
    private static final int ROUND_TRIPS = 2;

    /// An attempt to resume one stream.
    ///
    /// @param call starts connecting
    /// @param refuse tells the client to try again
    record Attempt(Supplier<TrunkClient.Progress> call, Runnable refuse) {}

    private static final class Trunk {
        final SequencedMap<TrunkRequest.Join, Attempt> waiting = new LinkedHashMap<>();
        int connecting;

        /// The quickest TCP handshake so far.
        Optional<RoundTrip> roundTrip = Optional.empty();

        long limit() {
            long waitNanos = roundTrip.orElse(RoundTrip.FAST).extraNanos(ROUND_TRIPS);
            return Math.min(MAX_CONNECTING + waitNanos / HANDSHAKE_NANOS, MAX_ON_SLOW_LINK);
        }
    }

    /// The queue for each remote relay. An entry exists only while an attempt is connecting.
    private final Map<InetSocketAddress, Trunk> trunks = new HashMap<>();

    /// Queues an attempt. If an attempt with an equal request is already waiting, the older attempt
    /// is refused, and the new one takes its position.
    void add(InetSocketAddress address, TrunkRequest.Join request, Attempt attempt) {
        Trunk trunk = trunks.computeIfAbsent(address, _ -> new Trunk());
        Attempt older = trunk.waiting.put(request, attempt);
        if (older != null) {
            older.refuse().run();
        }
        advance(address, trunk);
    }

    private void advance(InetSocketAddress address, Trunk trunk) {
        while (trunk.connecting < trunk.limit() && !trunk.waiting.isEmpty()) {
            trunk.connecting++;
            TrunkClient.Progress call = trunk.waiting.pollFirstEntry().getValue().call().get();
            call.connected().thenAccept(roundTrip -> measured(address, trunk, roundTrip));
            call.isSent().thenAccept(isSent -> ended(address, trunk, isSent));
        }
        if (trunk.connecting == 0) {
            trunks.remove(address, trunk);
        }
    }

    private void measured(InetSocketAddress address, Trunk trunk, RoundTrip roundTrip) {
        if (trunk.roundTrip.filter(it -> it.compareTo(roundTrip) <= 0).isEmpty()) {
            trunk.roundTrip = Optional.of(roundTrip);
            advance(address, trunk);
        }
    }

    private void ended(InetSocketAddress address, Trunk trunk, boolean isSent) {
        trunk.connecting--;
        // After a failure, refuse all waiting attempts, because the remote relay may have moved to
        // another address.
        if (!isSent) {
            List<Attempt> refused = List.copyOf(trunk.waiting.values());
            trunk.waiting.clear();
            refused.forEach(it -> it.refuse().run());
        }
        advance(address, trunk);
    }
}
