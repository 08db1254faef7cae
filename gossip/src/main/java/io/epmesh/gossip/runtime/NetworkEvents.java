package io.epmesh.gossip.runtime;

import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;

/// Queues the network's events for the gossip thread. They are dropped if the queue is full:
/// anti-entropy repairs lost messages, and the network repeats its reports.
final class NetworkEvents implements Network.Listener {
    private final Inbox inbox;
    private final Traffic traffic;

    NetworkEvents(Inbox inbox, Traffic traffic) {
        this.inbox = inbox;
        this.traffic = traffic;
    }

    @Override
    public void listens() {
        inbox.offer((core, _) -> core.listens());
    }

    @Override
    public void received(byte[] message) {
        traffic.count(message);
        inbox.arrived(message);
    }

    @Override
    public void asked(PeerId peer) {
        inbox.offer((core, now) -> core.asked(peer, now));
    }

    @Override
    public void connecting(PeerId peer) {
        inbox.offer((core, _) -> core.connecting(peer));
    }

    @Override
    public void unreachable(PeerId peer) {
        inbox.offer((core, _) -> core.unreachable(peer));
    }

    @Override
    public void missed(PeerId peer) {
        inbox.offer((core, now) -> core.missed(peer, now));
    }

    @Override
    public void suspected(PeerId peer, long incarnation) {
        inbox.offer((core, now) -> core.suspected(peer, incarnation, now));
    }
}
