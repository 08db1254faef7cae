package io.epmesh.gossip.replica;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.membership.Member;
import io.epmesh.gossip.membership.MemberState;
import io.epmesh.gossip.membership.MemberState.Alive;
import io.epmesh.gossip.membership.MemberState.Dead;
import io.epmesh.gossip.membership.MemberState.Left;
import io.epmesh.gossip.membership.Members;
import io.epmesh.gossip.membership.Membership;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.Outbox;
import io.epmesh.gossip.wire.Verdict;
import java.util.ArrayList;
import java.util.List;

/// Reads and writes message headers and member summaries. On the wire, both combine two facts that
/// this peer stores separately: a member's liveness, and the version of its entries. Owned by the
/// gossip thread.
///
/// The version is always applied first. Otherwise a heartbeat would revive entries that are out of
/// date.
final class OwnerLineMerger {
    private final Owners owners;
    private final Members members;
    private final Membership membership;
    private final VersionOne versionOne;
    private final Outbox outbox;
    private boolean identityTaken;

    OwnerLineMerger(Owners owners, Membership membership, VersionOne versionOne, Outbox outbox) {
        this.owners = owners;
        this.members = owners.members();
        this.membership = membership;
        this.versionOne = versionOne;
        this.outbox = outbox;
    }

    /// Whether this peer needs a new id, because it was removed from the mesh with `forget`, or
    /// because another peer uses its id.
    boolean identityTaken() {
        return identityTaken;
    }

    /// Applies a header. Returns whether to read the rest of its message.
    boolean read(Header header, long now) {
        PeerId sender = header.sender();
        if (sender.equals(owners.self())) {
            checkSelf(header.stamp(), header.beat());
            if (header.beat().incarnation() < membership.beat().incarnation()) {
                outbox.reply(header, new Message.Alive()); // tells the sender that it was cloned
            }
            return false;
        }
        if (!members.admit(sender, new Alive(header.beat()), now, now)) {
            return false;
        }
        Owner owner = owners.find(sender).orElseThrow();
        if (isSuperseded(header, owner)) {
            outbox.reply(header, new Report(List.of(of(owner, now))));
            return true;
        }
        boolean wasLiving = owner.isLiving();
        owners.announce(sender, header.stamp());
        versionOne.heard(header);
        membership.heard(sender, header.beat(), now);
        if (!wasLiving && owner.isLiving()) {
            membership.requestDigest(sender, now); // it may have been in another partition
        }
        return true;
    }

    /// Whether the sender's incarnation was replaced by a clone, or removed with `forget`. Such a
    /// sender must be told in a reply, because no other message goes to it any more.
    private static boolean isSuperseded(Header header, Owner owner) {
        return header.beat().incarnation() < owner.beat().incarnation()
                || (owner.stamp().isLeft() && owner.stamp().isAfter(header.stamp()));
    }

    /// Applies what `reporter` says about an owner.
    void read(Header reporter, OwnerLine line, long now) {
        if (line.owner().equals(owners.self())) {
            checkSelf(line.announced(), line.beat());
            checkSelf(line.stamp(), line.beat());
            membership.reported(reporter.sender(), line, now);
        } else if (members.admit(line.owner(), claim(line), line.heardAt(now), now)) {
            owners.announce(line.owner(), line.announced());
            membership.reported(reporter.sender(), versionOne.read(reporter, line), now);
        }
    }

    private static MemberState claim(OwnerLine line) {
        if (line.stamp().isLeft()) {
            return new Left(line.beat());
        }
        return line.is(Mark.SUSPECTED) ? new Dead(line.beat()) : new Alive(line.beat());
    }

    /// A state under this peer's id that it did not write means that another peer uses the id.
    private void checkSelf(Stamp seen, Beat beat) {
        identityTaken |= seen.isAfter(owners.own().stamp()) || beat.isAfter(membership.beat());
    }

    Header header() {
        return new Header(owners.self(), membership.beat(), owners.own().stamp().version());
    }

    OwnerLine own() {
        return new OwnerLine(owners.self(), owners.own().stamp(), membership.beat());
    }

    OwnerLine of(Owner owner, long now) {
        Member member = members.find(owner.id()).orElseThrow();
        return versionOne.write(owner.line(membership.marks(member, now), member.age(now)));
    }

    /// The summaries of all owners whose entries are known, this peer's own first.
    List<OwnerLine> all(long now) {
        List<OwnerLine> lines = new ArrayList<>(List.of(own()));
        owners.all().stream().filter(Owner::isKnown).forEach(owner -> lines.add(of(owner, now)));
        return lines;
    }

    OwnerState ownState() {
        return new OwnerState(own(), owners.own().entries(), Verdict.NONE);
    }

    OwnerState state(Owner owner, long now) {
        return new OwnerState(
                of(owner, now), owner.entries(), owner.verdict(), owner.description());
    }
}
