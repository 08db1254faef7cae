package io.epmesh.gossip.membership;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.Outbox;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// Floods state updates and membership reports through the mesh, by way of the [Neighbours]. A peer
/// that learns something new forwards it once, to the neighbours that are not known to have it.
/// Anti-entropy repairs what the flood misses. Owned by the gossip thread.
public final class Broadcast {
    private final Neighbours neighbours;
    private final Outbox outbox;

    /// The updates that wait for [#flush], each with its receivers. [#arrived] removes receivers
    /// that get the update from elsewhere.
    private final Map<Message, Set<PeerId>> pendingUpdates = new LinkedHashMap<>();

    /// For each receiver, the peers to report on.
    private final Map<PeerId, Set<PeerId>> reports = new TreeMap<>();

    Broadcast(Neighbours neighbours, Outbox outbox) {
        this.neighbours = neighbours;
        this.outbox = outbox;
    }

    /// Queues a message for the neighbours, except for `origin`, which created it. [#flush] sends
    /// it.
    public void spread(Message message, PeerId origin) {
        Set<PeerId> receivers = new TreeSet<>(neighbours.choice().fanOut());
        receivers.remove(origin);
        pendingUpdates.put(message, receivers);
    }

    /// Records that `sender` has sent this peer a copy of a queued message. The message is then not
    /// forwarded to the sender, nor to the peers that the sender forwards to.
    public void arrived(Message message, PeerId sender) {
        Set<PeerId> receivers = pendingUpdates.get(message);
        if (receivers != null) {
            receivers.remove(sender);
            receivers.removeAll(neighbours.coveredBy(sender));
        }
    }

    public void flush() {
        pendingUpdates.forEach(
                (message, receivers) -> receivers.forEach(to -> outbox.send(to, message)));
        pendingUpdates.clear();
    }

    /// Reports the state of `subject` to all peers.
    void report(PeerId subject) {
        neighbours.choice().fanOut().forEach(to -> report(subject, to));
    }

    void report(PeerId subject, PeerId to) {
        reports.computeIfAbsent(to, _ -> new TreeSet<>()).add(subject);
    }

    /// Cancels the report on `subject` to `sender`, which has just reported the same state. Unlike
    /// in [#arrived], the sender's neighbours still get the report, since the sender's links may be
    /// failing.
    void agreed(PeerId subject, PeerId sender) {
        reports.getOrDefault(sender, Collections.emptySet()).remove(subject);
    }

    boolean hasReports() {
        return !reports.isEmpty();
    }

    /// Sends each receiver its reports in one message.
    void flushReports(Function<PeerId, Optional<PeerSummary>> summaries) {
        reports.forEach((to, subjects) -> {
            List<PeerSummary> some =
                    subjects.stream().map(summaries).flatMap(Optional::stream).toList();
            if (!some.isEmpty()) {
                outbox.send(to, new Report(some));
            }
        });
        reports.clear();
    }
}
