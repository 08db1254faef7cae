package io.epmesh.addon.relay.proxy;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// Limits the concurrent connection attempts to each remote relay for resuming streams (resumable
/// node connections). Confined to the event loop.
///
/// When a peer stops, all its streams break at once, and each keeps retrying. If every retry
/// started a TLS handshake, all the handshakes would time out.
final class ResumeQueue {
    static final int MAX_CONNECTING = 4;

    /// An attempt to resume one stream.
    ///
    /// @param call starts connecting; its result completes on the event loop, and says whether the
    ///   request was sent
    /// @param refuse tells the client to try again
    record Attempt(Supplier<CompletionStage<Boolean>> call, Runnable refuse) {}

    private static final class Tunnel {
        final SequencedMap<TunnelRequest.Join, Attempt> waiting = new LinkedHashMap<>();
        int connecting;
    }

    /// The queue for each remote relay. An entry exists only while an attempt is connecting.
    private final Map<InetSocketAddress, Tunnel> tunnels = new HashMap<>();

    /// Queues an attempt. If an attempt with an equal request is already waiting, the older attempt
    /// is refused, and the new one takes its position.
    void add(InetSocketAddress address, TunnelRequest.Join request, Attempt attempt) {
        Tunnel tunnel = tunnels.computeIfAbsent(address, _ -> new Tunnel());
        Attempt older = tunnel.waiting.put(request, attempt);
        if (older != null) {
            older.refuse().run();
        }
        advance(address, tunnel);
    }

    private void advance(InetSocketAddress address, Tunnel tunnel) {
        if (tunnel.connecting < MAX_CONNECTING && !tunnel.waiting.isEmpty()) {
            tunnel.connecting++;
            Attempt next = tunnel.waiting.pollFirstEntry().getValue();
            next.call().get().thenAccept(isSent -> ended(address, tunnel, isSent));
        } else if (tunnel.connecting == 0) {
            tunnels.remove(address);
        }
    }

    private void ended(InetSocketAddress address, Tunnel tunnel, boolean isSent) {
        tunnel.connecting--;
        // After a failure, refuse all waiting attempts, because the remote relay may have moved to
        // another address.
        if (!isSent) {
            List<Attempt> refused = List.copyOf(tunnel.waiting.values());
            tunnel.waiting.clear();
            refused.forEach(it -> it.refuse().run());
        }
        advance(address, tunnel);
    }
}
