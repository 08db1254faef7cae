package io.epmesh.gossip.replica;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.Broadcast;
import io.epmesh.gossip.wire.Arrival;
import io.epmesh.gossip.wire.Message.Poll;
import io.epmesh.gossip.wire.Message.PollAnswer;
import io.epmesh.gossip.wire.Outbox;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Carries a survey over existing connections, also to members that its origin cannot reach. The
/// question is broadcast, and each answer retraces its path. Owned by the gossip thread.
final class Polls {
    private final PeerId self;
    private final Broadcast broadcast;
    private final Outbox outbox;

    /// The polls of the last minute, oldest first. A poll that is here is not forwarded again.
    private final LinkedHashMap<Id, Arrival> seen = new LinkedHashMap<>();

    private record Id(PeerId origin, long question) {}

    private record Arrival(PeerId from, long at) {}

    Polls(PeerId self, Broadcast broadcast, Outbox outbox) {
        this.self = self;
        this.broadcast = broadcast;
        this.outbox = outbox;
    }

    void send(long question, List<PeerId> members) {
        if (!members.isEmpty()) {
            broadcast.spread(new Poll(self, question, members), self);
        }
    }

    /// Forwards a poll. Returns whether this peer must answer it.
    boolean received(PeerId sender, Poll poll, long now) {
        while (!seen.isEmpty()
                && now - seen.firstEntry().getValue().at() > TimeUnit.MINUTES.toNanos(1)) {
            seen.pollFirstEntry();
        }
        Id id = new Id(poll.origin(), poll.question());
        boolean isNew =
                !poll.origin().equals(self)
                        && seen.putIfAbsent(id, new Arrival(sender, now)) == null;
        if (isNew) {
            broadcast.spread(poll, poll.origin());
        }
        broadcast.arrived(poll, sender);
        return isNew && poll.asked().contains(self);
    }

    /// Sends an answer one hop towards its origin.
    void sendBack(PollAnswer answer) {
        answer.summary()
                .question()
                .map(question -> seen.get(new Id(answer.origin(), question)))
                .ifPresent(arrival -> outbox.send(arrival.from(), answer));
    }
}
