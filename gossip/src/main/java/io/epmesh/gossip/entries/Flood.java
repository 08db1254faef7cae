package io.epmesh.gossip.entries;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.News;
import io.epmesh.gossip.wire.Outbox;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/// Sends news to all peers along the [Neighbours]. A peer that learns from it forwards it once, to
/// those that are not known to have it. `AntiEntropy` finds what this misses. Owned by the gossip
/// thread.
public final class Flood {
    private final PeerId self;
    private final Owners owners;
    private final Neighbours neighbours;
    private final Outbox outbox;

    /// What to forward at the end of this step, and the neighbours that need it. A busy peer finds
    /// several copies in its queue, so it has fewer to send.
    private final Map<News, Set<PeerId>> waiting = new LinkedHashMap<>();

    public Flood(PeerId self, Owners owners, Neighbours neighbours, Outbox outbox) {
        this.self = self;
        this.owners = owners;
        this.neighbours = neighbours;
        this.outbox = outbox;
    }

    /// Sends this peer's news. Version 1 peers forward nothing, so they get it directly.
    public void begin(Message news) {
        neighbours
                .forNewsOf(self)
                .forEach(neighbour -> outbox.send(neighbour, new News(self, news)));
        owners.old().forEach(owner -> outbox.send(owner.id(), news));
    }

    /// News has arrived. Its sender needs no copy, nor do those that it sends them to.
    ///
    /// @param isNew whether this peer has learned from it, and so forwards it
    public void arrived(News news, PeerId from, boolean isNew) {
        if (isNew) {
            Set<PeerId> others = new HashSet<>(neighbours.forNewsOf(self));
            others.remove(news.origin());
            waiting.put(news, others);
        }
        Set<PeerId> targets = waiting.get(news);
        if (targets != null) {
            targets.remove(from);
            targets.removeAll(neighbours.forNewsOf(from));
        }
    }

    /// Sends what is to be forwarded.
    public void flush() {
        waiting.forEach((news, targets) -> targets.forEach(target -> outbox.send(target, news)));
        waiting.clear();
    }
}
