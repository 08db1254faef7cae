package io.epmesh.gossip.replica;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.MemberState;
import io.epmesh.gossip.membership.Members;
import io.epmesh.gossip.membership.Membership;
import io.epmesh.gossip.membership.Neighbours;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Outbox;
import java.util.List;

/// Compatibility with peers of protocol version 1. They expect a new heartbeat from every peer
/// twice a second, forward no broadcasts, accept no bundles and mark no suspects. They send their
/// changes only to their JGroups view, which this peer is not in, so this peer polls them for
/// changes. Owned by the gossip thread.
final class VersionOne {
    private static final long BEAT_NANOS = 500_000_000L;

    private final Members members;
    private final Membership membership;
    private final Outbox outbox;

    /// Stores which peers use version 1, as its set of passive members.
    private final Neighbours neighbours;

    private long beatAt;

    VersionOne(Members members, Membership membership, Outbox outbox, long now) {
        this.members = members;
        this.membership = membership;
        this.outbox = outbox;
        this.neighbours = membership.neighbours();
        this.beatAt = now - BEAT_NANOS;
    }

    /// Records the protocol version of a message's sender.
    void heard(Header header) {
        neighbours.setPassive(header.sender(), header.protocolVersion() == 1);
    }

    /// Records the protocol version of the member that a summary describes. Returns the summary
    /// with the marks that the current protocol version would have set.
    OwnerLine read(Header reporter, OwnerLine line) {
        MemberState known = members.state(line.owner());
        if (reporter.protocolVersion() > 1) {
            if (line.beat().isAfter(known.beat())) {
                neighbours.setPassive(line.owner(), line.is(Mark.VERSION_ONE));
            }
            return line;
        }
        if (known.equals(Members.UNKNOWN)) {
            // A version 1 reporter does not say which version a member uses, so assume version 1.
            // The first message from the member itself corrects that.
            neighbours.setPassive(line.owner(), true);
        }
        boolean isOverdue = line.ageMillis() * 1_000_000 >= Membership.DETECTION_NANOS;
        return isOverdue ? line.with(known.isUp() ? Mark.UNSURE : Mark.SUSPECTED) : line;
    }

    OwnerLine write(OwnerLine line) {
        return neighbours.passive().contains(line.owner()) ? line.with(Mark.VERSION_ONE) : line;
    }

    boolean acceptsBundles(PeerId peer) {
        return !neighbours.passive().contains(peer) && members.find(peer).isPresent();
    }

    /// Sends an update of this peer directly to each version 1 peer that is up.
    void send(Message news) {
        up().forEach(peer -> outbox.send(peer, news));
    }

    void tick(long now) {
        if (nextTickIn(now) <= 0) {
            beatAt = now;
            membership.raiseBeatAbove(membership.beat());
            up().forEach(peer -> membership.probe(peer, now));
        }
    }

    long nextTickIn(long now) {
        return up().isEmpty() ? Long.MAX_VALUE : beatAt + BEAT_NANOS - now;
    }

    private List<PeerId> up() {
        return neighbours.passive().stream().filter(peer -> members.state(peer).isUp()).toList();
    }
}
