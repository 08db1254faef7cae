package io.epmesh.gossip.replica;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.MemberState;
import io.epmesh.gossip.membership.Members;
import io.epmesh.gossip.membership.Membership;
import io.epmesh.gossip.membership.Neighbours;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.MemberSummary;
import io.epmesh.gossip.wire.Outbox;
import java.util.List;

/// Compatibility with peers of protocol version 1. They expect a new heartbeat from every peer
/// twice a second, forward no broadcasts, accept no bundles and mark no suspects. They send their
/// changes only to their JGroups view, which this peer is not in, so this peer polls them for
/// changes. Owned by the gossip thread.
final class VersionOne {
    private static final long HEARTBEAT_NANOS = 500_000_000L;

    private final Members members;
    private final Membership membership;
    private final Outbox outbox;

    /// Stores which peers use version 1, as its set of passive members.
    private final Neighbours neighbours;

    private long heartbeatAt;

    VersionOne(Members members, Membership membership, Outbox outbox, long now) {
        this.members = members;
        this.membership = membership;
        this.outbox = outbox;
        this.neighbours = membership.neighbours();
        this.heartbeatAt = now - HEARTBEAT_NANOS;
    }

    /// Records the protocol version of a message's sender.
    void heard(Header header) {
        neighbours.setPassive(header.sender(), header.protocolVersion() == 1);
    }

    /// Records the protocol version of the member that a summary describes. Returns the summary
    /// with the marks that the current protocol version would have set.
    MemberSummary read(Header reporter, MemberSummary memberSummary) {
        MemberState known = members.state(memberSummary.owner());
        if (reporter.protocolVersion() > 1) {
            if (memberSummary.heartbeat().isAfter(known.heartbeat())) {
                neighbours.setPassive(memberSummary.owner(), memberSummary.is(Mark.VERSION_ONE));
            }
            return memberSummary;
        }
        if (known.equals(Members.UNKNOWN)) {
            // A version 1 reporter does not say which version a member uses, so assume version 1.
            // The first message from the member itself corrects that.
            neighbours.setPassive(memberSummary.owner(), true);
        }
        boolean isOverdue = memberSummary.ageMillis() * 1_000_000 >= Membership.DETECTION_NANOS;
        return isOverdue
                ? memberSummary.with(known.isUp() ? Mark.UNSURE : Mark.SUSPECTED)
                : memberSummary;
    }

    MemberSummary write(MemberSummary memberSummary) {
        return neighbours.passive().contains(memberSummary.owner())
                ? memberSummary.with(Mark.VERSION_ONE)
                : memberSummary;
    }

    boolean acceptsBundles(PeerId peer) {
        return !neighbours.passive().contains(peer) && members.find(peer).isPresent();
    }

    /// Sends an update of this peer directly to each version 1 peer that is up.
    void send(Message update) {
        up().forEach(peer -> outbox.send(peer, update));
    }

    void tick(long now) {
        if (nextTickIn(now) <= 0) {
            heartbeatAt = now;
            membership.raiseHeartbeatAbove(membership.heartbeat());
            up().forEach(peer -> membership.probe(peer, now));
        }
    }

    long nextTickIn(long now) {
        return up().isEmpty() ? Long.MAX_VALUE : heartbeatAt + HEARTBEAT_NANOS - now;
    }

    private List<PeerId> up() {
        return neighbours.passive().stream().filter(peer -> members.state(peer).isUp()).toList();
    }
}
