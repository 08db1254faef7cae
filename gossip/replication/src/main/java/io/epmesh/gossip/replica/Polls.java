package io.epmesh.gossip.replica;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.Broadcast;
import io.epmesh.gossip.wire.Message.Poll;
import io.epmesh.gossip.wire.Message.PollAnswer;
import io.epmesh.gossip.wire.Outbox;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Carries a status query over existing connections, also to peers that the asking peer (the
/// origin) cannot reach. The request, a poll, is broadcast, and each answer returns along the path
/// that the poll took. Owned by the gossip thread.
final class Polls {
    private final PeerId self;
    private final Broadcast broadcast;
    private final Outbox outbox;

    /// The polls of the last minute, oldest first. A poll that is here is not forwarded again.
    private final LinkedHashMap<Id, Arrival> seen = new LinkedHashMap<>();

    private record Id(PeerId origin, long nonce) {}

    /// @param answered the peers whose answers have been sent back
    private record Arrival(PeerId from, long at, Set<PeerId> answered) {}

    Polls(PeerId self, Broadcast broadcast, Outbox outbox) {
        this.self = self;
        this.broadcast = broadcast;
        this.outbox = outbox;
    }

    void send(long nonce, List<PeerId> knownPeers) {
        if (!knownPeers.isEmpty()) {
            broadcast.spread(new Poll(self, nonce, knownPeers), self);
        }
    }

    /// Forwards a poll. Returns whether this peer must answer it.
    boolean received(PeerId sender, Poll poll, long now) {
        while (!seen.isEmpty()
                && now - seen.firstEntry().getValue().at() > TimeUnit.MINUTES.toNanos(1)) {
            seen.pollFirstEntry();
        }
        Id id = new Id(poll.origin(), poll.nonce());
        boolean isNew =
                !poll.origin().equals(self)
                        && seen.putIfAbsent(id, new Arrival(sender, now, new HashSet<>())) == null;
        if (isNew) {
            broadcast.spread(poll, poll.origin());
        }
        broadcast.arrived(poll, sender);
        return isNew && poll.asked().contains(self);
    }

    /// Sends an answer one hop towards its origin, but only once. The path can be a loop: a peer
    /// that restarts forgets the poll, and may get it again from one to which it had passed it on.
    void sendBack(PollAnswer answer) {
        answer.summary()
                .nonce()
                .map(nonce -> seen.get(new Id(answer.origin(), nonce)))
                .ifPresent(arrival -> {
                    if (arrival.answered().add(answer.knownPeer())) {
                        outbox.send(arrival.from(), answer);
                    }
                });
    }
}
