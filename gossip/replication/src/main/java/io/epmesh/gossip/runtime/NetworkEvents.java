package io.epmesh.gossip.runtime;

import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;

/// Queues the network's events for the gossip thread. They are dropped if the queue is full:
/// anti-entropy repairs lost messages, and the network repeats its reports.
record NetworkEvents(Inbox inbox, Traffic traffic, Runnable onKeyReplaced)
        implements Network.Listener {

    @Override
    public void listening() {
        inbox.offer((replica, _) -> replica.listening());
    }

    @Override
    public void keyReplaced() {
        onKeyReplaced.run();
    }

    @Override
    public void received(byte[] message) {
        traffic.count(message);
        inbox.arrived(message);
    }

    @Override
    public void connecting(PeerId peer) {
        inbox.offer((replica, _) -> replica.connecting(peer));
    }

    @Override
    public void unreachable(PeerId peer) {
        inbox.offer((replica, _) -> replica.unreachable(peer));
    }

    @Override
    public void disconnected(PeerId peer) {
        inbox.offer((replica, now) -> replica.disconnected(peer, now));
    }

    @Override
    public void connectionRefused(PeerId peer, long incarnation) {
        inbox.offer((replica, now) -> replica.connectionRefused(peer, incarnation, now));
    }
}
