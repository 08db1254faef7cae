package io.epmesh.gossip.replica;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.MemberState;
import io.epmesh.gossip.membership.Members;
import io.epmesh.gossip.membership.Membership;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Outbox;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// All that peers of protocol version 1 need. They expect a new beat from every peer twice a
/// second, forward nothing, take no bundles and mark no suspects. They send their changes only to
/// their JGroups view, which this peer is not in, so it asks for them. Owned by the gossip thread.
final class VersionOne implements Members.Listener {
    private static final long BEAT_NANOS = 500_000_000L;

    private final Members members;
    private final Membership membership;
    private final Outbox outbox;
    private final Set<PeerId> peers = new TreeSet<>();
    private long beatAt;

    VersionOne(Members members, Membership membership, Outbox outbox, long now) {
        this.members = members;
        this.membership = membership;
        this.outbox = outbox;
        this.beatAt = now - BEAT_NANOS;
    }

    /// Notes the version of a message's sender.
    void heard(Header header) {
        set(header.sender(), header.speaks() == 1);
    }

    /// Notes the version of a line's owner, and returns the line as this version would send it.
    OwnerLine read(Header teller, OwnerLine line) {
        MemberState known = members.state(line.owner());
        if (teller.speaks() > 1) {
            if (line.beat().isAfter(known.beat())) {
                set(line.owner(), line.is(Mark.OLD));
            }
            return line;
        }
        if (known.equals(Members.UNKNOWN)) {
            set(
                    line.owner(),
                    true); // the teller knows no versions, and the owner will correct this
        }
        boolean isSilent = line.ageMillis() * 1_000_000 >= Membership.DETECTION_NANOS;
        return isSilent ? line.with(known.isUp() ? Mark.DOUBTED : Mark.GONE) : line;
    }

    OwnerLine write(OwnerLine line) {
        return peers.contains(line.owner()) ? line.with(Mark.OLD) : line;
    }

    boolean takesBundles(PeerId peer) {
        return !peers.contains(peer) && members.find(peer).isPresent();
    }

    /// Sends them this peer's own news.
    void tell(Message news) {
        up().forEach(peer -> outbox.send(peer, news));
    }

    void tick(long now) {
        if (nextTickIn(now) <= 0) {
            beatAt = now;
            membership.outbid(membership.beat());
            up().forEach(peer -> membership.probe(peer, now));
        }
    }

    long nextTickIn(long now) {
        return peers.isEmpty() || up().isEmpty() ? Long.MAX_VALUE : beatAt + BEAT_NANOS - now;
    }

    @Override
    public void reaped(PeerId id) {
        set(id, false);
    }

    private List<PeerId> up() {
        return peers.stream().filter(peer -> members.state(peer).isUp()).toList();
    }

    private void set(PeerId peer, boolean isOld) {
        if (isOld ? peers.add(peer) : peers.remove(peer)) {
            membership.neighbours().setPassive(peer, isOld);
        }
    }
}
