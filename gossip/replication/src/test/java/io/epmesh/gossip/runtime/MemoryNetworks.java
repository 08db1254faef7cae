package io.epmesh.gossip.runtime;

import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Networks of several peers in one process. Messages arrive at once and in order until a peer is
/// cut off, and every peer finds every other that has its key. Guarded by itself; listeners only
/// enqueue, so they may be called under the lock.
final class MemoryNetworks {
    /// The clock of the peers on these networks.
    final Lockstep time = new Lockstep();

    private final List<Wire> wires = new ArrayList<>();

    /// The key of each peer, if it is not 0.
    private final Map<PeerId, Integer> keys = new HashMap<>();

    /// The peers that have not heard of their replaced key.
    private final Set<PeerId> replaced = new HashSet<>();

    /// Gives a peer the key that its data belongs to.
    synchronized void setKey(PeerId peer, int key) {
        keys.put(peer, key);
    }

    /// Replaces the key of a running peer, or of one that starts later.
    synchronized void replaceKey(PeerId peer, int key) {
        setKey(peer, key);
        replaced.add(peer);
        wires.stream().filter(it -> it.peer.equals(peer)).forEach(Wire::reportKey);
    }

    /// A new network for `peer`. If two have the same id, each hears what is sent to either.
    Network of(PeerId peer) {
        return new Wire(peer);
    }

    /// Disconnects a peer as kill -9 would: its host refuses connections.
    synchronized void cut(PeerId peer) {
        wires.removeIf(wire -> wire.peer.equals(peer));
        wires.forEach(
                wire -> wire.listener().ifPresent(l -> l.connectionRefused(peer, Long.MAX_VALUE)));
    }

    private final class Wire implements Network {
        private final PeerId peer;
        private Network.@Nullable Listener listener;

        Wire(PeerId peer) {
            this.peer = peer;
        }

        Optional<Network.Listener> listener() {
            return Optional.ofNullable(listener);
        }

        @Override
        public void start(Network.Listener told) {
            synchronized (MemoryNetworks.this) {
                if (listener != null) {
                    throw new IllegalStateException("started before");
                }
                listener = told;
                wires.add(this);
                reportKey();
            }
        }

        void reportKey() {
            if (replaced.remove(peer)) {
                listener().ifPresent(Network.Listener::keyReplaced);
            }
        }

        int key() {
            return keys.getOrDefault(peer, 0);
        }

        @Override
        public void send(PeerId to, byte[] message) {
            deliver(receiver -> receiver.equals(to), message);
        }

        @Override
        public void sendToUnoccupied(byte[] message) {
            deliver(_ -> true, message);
        }

        private void deliver(Predicate<PeerId> receivers, byte[] message) {
            synchronized (MemoryNetworks.this) {
                if (!wires.contains(this)) {
                    return; // cut off
                }
                for (Wire wire : wires) {
                    if (wire != this && wire.key() == key() && receivers.test(wire.peer)) {
                        wire.listener().ifPresent(l -> l.received(message.clone()));
                    }
                }
            }
        }

        @Override
        public void close() {
            synchronized (MemoryNetworks.this) {
                if (wires.remove(this)) {
                    wires.forEach(wire ->
                            wire.listener()
                                    .ifPresent(l -> l.connectionRefused(peer, Long.MAX_VALUE)));
                }
            }
        }
    }
}
