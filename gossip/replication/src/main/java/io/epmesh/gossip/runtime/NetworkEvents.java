package io.epmesh.gossip.runtime;

import io.epmesh.gossip.Network;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.replica.SameMeshCheck;
import java.util.function.Consumer;

/// Queues the network's events for the gossip thread. They are dropped if the queue is full:
/// anti-entropy repairs lost messages, and the network repeats its reports. Only the changes of the
/// key wait for room.
final class NetworkEvents implements Network.Listener {
    private final Inbox inbox;
    private final Traffic traffic;
    private final Consumer<SameMeshCheck> beginCheck;

    /// @param beginCheck called on the gossip thread if the key was replaced
    NetworkEvents(Inbox inbox, Traffic traffic, Consumer<SameMeshCheck> beginCheck) {
        this.beginCheck = beginCheck;
        this.inbox = inbox;
        this.traffic = traffic;
    }

    @Override
    public void listening() {
        inbox.offer((replica, _) -> replica.listening());
    }

    @Override
    public void keyChanging(boolean isReplaced) {
        Consumer<SameMeshCheck> step = isReplaced ? beginCheck : SameMeshCheck::cancel;
        inbox.put((replica, _) -> step.accept(replica.sameMeshCheck()));
    }

    @Override
    public void keyChanged() {
        inbox.put((replica, now) -> replica.sameMeshCheck().keyInUse(now));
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
