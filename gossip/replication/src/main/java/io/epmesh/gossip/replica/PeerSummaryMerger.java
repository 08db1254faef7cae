package io.epmesh.gossip.replica;

import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.membership.KnownPeer;
import io.epmesh.gossip.membership.KnownPeers;
import io.epmesh.gossip.membership.Membership;
import io.epmesh.gossip.membership.PeerState;
import io.epmesh.gossip.membership.PeerState.Alive;
import io.epmesh.gossip.membership.PeerState.Dead;
import io.epmesh.gossip.membership.PeerState.Left;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Header;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.Report;
import io.epmesh.gossip.wire.Outbox;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.ArrayList;
import java.util.List;

/// Reads and writes message headers and peer summaries. On the wire, both combine two facts that
/// this peer stores separately: a peer's liveness, and the version of its entries. Owned by the
/// gossip thread.
///
/// The version is always applied first. Otherwise a heartbeat would revive entries that are out of
/// date.
final class PeerSummaryMerger {
    private final Owners owners;
    private final KnownPeers knownPeers;
    private final Membership membership;
    private final Outbox outbox;
    private boolean identityTaken;
    private boolean wasForgotten;

    PeerSummaryMerger(Owners owners, Membership membership, Outbox outbox) {
        this.owners = owners;
        this.knownPeers = owners.knownPeers();
        this.membership = membership;
        this.outbox = outbox;
    }

    /// Whether this peer needs a new id, because it was removed from the mesh with `forget`, or
    /// because another peer uses its id.
    boolean identityTaken() {
        return identityTaken;
    }

    boolean wasForgotten() {
        return wasForgotten;
    }

    /// Applies a header. Returns whether to read the rest of its message.
    boolean read(Header header, long now) {
        PeerId sender = header.sender();
        if (sender.equals(owners.self())) {
            checkSelf(header.stateVersion(), header.heartbeat());
            if (header.heartbeat().incarnation() < membership.heartbeat().incarnation()) {
                outbox.reply(header, new Message.Alive()); // tells the sender that it was cloned
            }
            return false;
        }
        if (!knownPeers.admit(sender, new Alive(header.heartbeat()), now, now)) {
            return false;
        }
        Owner owner = owners.find(sender).orElseThrow();
        if (isSuperseded(header, owner)) {
            outbox.reply(header, new Report(List.of(of(owner, now))));
            return true;
        }
        boolean wasLiving = owner.isLiving();
        owners.announce(sender, header.stateVersion());
        membership.heard(sender, header.heartbeat(), now);
        if (!wasLiving && owner.isLiving()) {
            membership.requestDigest(sender, now); // it may have been in another partition
        }
        return true;
    }

    /// Whether the sender's incarnation was replaced by a clone, or removed with `forget`. Such a
    /// sender must be told in a reply, because no other message goes to it any more.
    private static boolean isSuperseded(Header header, Owner owner) {
        return header.heartbeat().incarnation() < owner.heartbeat().incarnation()
                || (owner.stateVersion().isLeft()
                        && owner.stateVersion().isAfter(header.stateVersion()));
    }

    /// Applies what `reporter` says about an owner.
    void read(Header reporter, PeerSummary peerSummary, long now) {
        if (peerSummary.owner().equals(owners.self())) {
            checkSelf(peerSummary.announced(), peerSummary.heartbeat());
            checkSelf(peerSummary.stateVersion(), peerSummary.heartbeat());
            wasForgotten |=
                    peerSummary.stateVersion().isLeft()
                            && peerSummary.stateVersion().isAfter(owners.own().stateVersion());
            membership.reported(reporter.sender(), peerSummary, now);
        } else if (knownPeers.admit(
                peerSummary.owner(), claim(peerSummary), peerSummary.heardAt(now), now)) {
            owners.announce(peerSummary.owner(), peerSummary.announced());
            membership.reported(reporter.sender(), peerSummary, now);
        }
    }

    private static PeerState claim(PeerSummary peerSummary) {
        if (peerSummary.stateVersion().isLeft()) {
            return new Left(peerSummary.heartbeat());
        }
        return peerSummary.is(Mark.SUSPECTED)
                ? new Dead(peerSummary.heartbeat())
                : new Alive(peerSummary.heartbeat());
    }

    /// A state under this peer's id that it did not write means that another peer uses the id.
    private void checkSelf(StateVersion seen, Heartbeat heartbeat) {
        identityTaken |=
                seen.isAfter(owners.own().stateVersion())
                        || heartbeat.isAfter(membership.heartbeat());
    }

    Header header() {
        return new Header(
                owners.self(), membership.heartbeat(), owners.own().stateVersion().version());
    }

    PeerSummary own() {
        return new PeerSummary(owners.self(), owners.own().stateVersion(), membership.heartbeat());
    }

    PeerSummary of(Owner owner, long now) {
        KnownPeer knownPeer = knownPeers.find(owner.id()).orElseThrow();
        return owner.peerSummary(membership.marks(knownPeer, now), knownPeer.age(now));
    }

    /// The summaries of all owners whose entries are known, this peer's own first.
    List<PeerSummary> all(long now) {
        List<PeerSummary> summaries = new ArrayList<>(List.of(own()));
        owners.all().stream()
                .filter(Owner::isKnown)
                .forEach(owner -> summaries.add(of(owner, now)));
        return summaries;
    }

    OwnerState ownState() {
        return new OwnerState(own(), owners.own().entries(), VerificationResult.NONE);
    }

    OwnerState state(Owner owner, long now) {
        return new OwnerState(
                of(owner, now), owner.entries(), owner.verification(), owner.description());
    }
}
