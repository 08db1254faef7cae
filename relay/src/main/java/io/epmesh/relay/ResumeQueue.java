package io.epmesh.relay;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// Lets only a few resumptions connect to another relay at a time. Owned by the event loop.
///
/// All streams of a peer break at once, and each asks again while it waits. If every request began
/// a TLS handshake, all of them would miss their deadlines.
final class ResumeQueue {
    static final int MAX_CONNECTING = 4;

    /// @param call begins to connect, and tells on the event loop whether the request was sent
    /// @param refuse tells the client to try again
    record Attempt(Supplier<CompletionStage<Boolean>> call, Runnable refuse) {}

    private static final class Tunnel {
        final SequencedMap<TunnelRequest.Join, Attempt> waiting = new LinkedHashMap<>();
        int connecting;
    }

    /// Only those to which an attempt is connecting.
    private final Map<InetSocketAddress, Tunnel> tunnels = new HashMap<>();

    /// An attempt takes the place of one that waits with the same request, which is refused.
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
        if (!isSent) { // the relay may never return to this address
            List<Attempt> refused = List.copyOf(tunnel.waiting.values());
            tunnel.waiting.clear();
            refused.forEach(it -> it.refuse().run());
        }
        advance(address, tunnel);
    }
}
