package io.epmesh.epmd.nodes;

import io.epmesh.epmd.nodes.NodeRecord.Naming;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Decides which node of this host has a name. A node *claims* a name when it registers, and
/// *holds* it while that connection is open. After a restart of the peer (this daemon), a name is
/// *only recorded*: its node is known from before, but has no connection.
///
/// ```
/// the name is       and the claim                    then
/// free                                               admit: the claim gets the name
/// held              resumes the holder's session     handOver, if its port is the same
/// held              is another node's                the claim waits briefly, and is refused
/// only recorded     has the recorded creation        handOver
/// only recorded     is from that container and port  handOverInDoubt: it may be a new node
/// only recorded     is any other                     the claim waits for a probe: see decide
/// ```
///
/// The *creation* is the number that tells the incarnations of an Erlang node apart. A node that
/// holds its name gets no liveness probes, since in EPMD the open connection is the only proof of
/// life. A waiting claim is *under review* once a check of the name's current node has begun, and
/// only that check may refuse the claim.
final class ClaimRules {
    private final Slots slots;
    private final Creations creations;
    private final ProbeRules probes;
    private final Duration grace;

    /// For the address and port of each recovered node in a container, the name that was last
    /// claimed with them. A different name shows that another node now uses that address and port.
    private final Map<InetSocketAddress, NodeName> lastClaims = new HashMap<>();

    ClaimRules(Slots slots, Creations creations, ProbeRules probes, Duration grace) {
        this.slots = slots;
        this.creations = creations;
        this.probes = probes;
        this.grace = grace;
    }

    void recovered(NodeRecord node) {
        if (node.isInOtherNamespace()) {
            lastClaims.put(node.endpoint(), node.name());
        }
    }

    void claimed(Claim claim, Now now) {
        lastClaims.replace(
                new InetSocketAddress(claim.source(), claim.request().info().port()), claim.name());
        Slot slot = slots.get(claim.name());
        RegistrationHolder holder = slot == null ? null : slot.holder();
        if (slot == null) {
            boolean _ = admit(claim, new WaitingClaims(), now);
        } else if (holder != null && claim.resumes(holder)) {
            slots.emit(new NodeEffect.Dismiss(holder));
            boolean isSuccessor = slot.isInDoubt() && claim.contradicts(slot.node());
            if (claim.hasEndpointOf(slot.node()) && !isSuccessor) {
                handOver(slot, claim, now);
            } else {
                replace(slot, claim, now);
            }
        } else if (!slot.isHeld() && claim.identifies(slot.node())) {
            handOver(slot, claim, now);
        } else if (!slot.isHeld()
                && claim.isInOtherNamespace()
                && claim.hasEndpointOf(slot.node())) {
            handOverInDoubt(slot, claim, now);
        } else {
            slot.waiting.add(claim, now.plus(grace));
        }
    }

    /// Grants a free name. Returns false if a limit on registrations forced a refusal instead.
    private boolean admit(Claim claim, WaitingClaims waiting, Now now) {
        Optional<Refusal> refusal = slots.checkLimits(claim);
        if (refusal.isPresent()) {
            slots.emit(new NodeEffect.Refuse(claim.holder(), refusal.get()));
            return false;
        }
        Optional<Creations.Freed> freed = creations.recall(claim.name());
        long counter =
                Creations.after(freed.isPresent() ? freed.get().counter() : creations.unknown(now));
        // The name may have been freed only because the node's connection broke, or because a
        // liveness check could not reach it. If the same node returns, it keeps its id and
        // registration time.
        Optional<NodeRecord> same = freed.map(Creations.Freed::node).filter(claim::identifies);
        Registration registration =
                same.map(NodeRecord::registration)
                        .map(it -> claim.registration(it.id(), counter, it.since()))
                        .orElseGet(() -> claim.registration(slots.nextId(), counter, now.wall()));
        Naming naming =
                same.map(NodeRecord::naming)
                        .filter(Naming.DECLINED::equals)
                        .orElse(registration.host().isPresent() ? Naming.NAMED : Naming.UNASKED);
        NodeRecord node =
                new NodeRecord(
                        registration,
                        claim.isInOtherNamespace(),
                        RegistrationState.HELD,
                        naming,
                        NodeIdentity.of(registration),
                        OptionalLong.empty(),
                        Optional.empty());
        Slot slot = new Slot(node, counter, waiting);
        slots.add(slot);
        grant(slot, claim, now);
        return true;
    }

    /// Attaches an existing record to the claimant's connection. The node keeps its id, its
    /// registration time, and the identity that it has reported, unless the claim carries one.
    private void handOver(Slot slot, Claim claim, Now now) {
        Registration before = slot.node().registration();
        long counter = slot.advanceCounter();
        Registration after = claim.registration(before.id(), counter, before.since());
        NodeRecord node = slot.node().with(after).with(RegistrationState.HELD);
        if (claim.isFromClientLibrary()) {
            node = node.with(NodeIdentity.of(after));
            node = node.naming() == Naming.DECLINED ? node : node.with(Naming.NAMED);
            slot.confirmHolder();
        } else if (!node.identity().isVerified()) {
            NodeIdentity known = node.identity();
            long creation = known.creation() == 0 ? after.creation() : known.creation();
            node = node.with(new NodeIdentity(known.host().or(after::host), creation, false));
        }
        slot.revise(node);
        probes.cancelQueued(slot);
        slots.moveToFront(slot);
        grant(slot, claim, now);
    }

    private void handOverInDoubt(Slot slot, Claim claim, Now now) {
        if (claim.contradicts(slot.node()) || !slot.node().canRegisterAgain()) {
            replace(slot, claim, now);
            return;
        }
        Naming naming = slot.node().naming() == Naming.DECLINED ? Naming.DECLINED : Naming.UNASKED;
        slot.revise(slot.node().with(naming).withSocket(OptionalLong.empty()));
        slot.doubtHolder(now);
        handOver(slot, claim, now);
    }

    private void grant(Slot slot, Claim claim, Now now) {
        slot.grantTo(claim.holder());
        probes.plan(slot, now);
        slots.emit(new NodeEffect.Grant(claim.holder(), slot.node()));
        slots.emit(new NodeEffect.Inspect(slot.node()));
    }

    /// Removes a node's record, and gives its name to the first waiting claim.
    void end(Slot slot, Now now) {
        free(slot);
        passOn(slot.waiting, now);
    }

    private void replace(Slot slot, Claim claim, Now now) {
        free(slot);
        slot.waiting.remove(claim.holder());
        if (!admit(claim, slot.waiting, now)) {
            passOn(slot.waiting, now);
        }
    }

    private void free(Slot slot) {
        probes.cancelQueued(slot);
        slots.remove(slot);
        creations.remember(slot.node(), slot.counter());
    }

    private void passOn(WaitingClaims waiting, Now now) {
        Optional<Claim> next = waiting.takeFirst();
        while (next.isPresent() && !admit(next.get(), waiting, now)) {
            next = waiting.takeFirst();
        }
    }

    void checkConnectionIfDue(Slot slot, Now now) {
        RegistrationHolder holder = slot.holder();
        while (holder != null && slot.waiting.nextEndOfGrace() <= now.nanos()) {
            RegistrationHolder claimant = slot.waiting.beginNextReview().holder();
            slots.emit(new NodeEffect.CheckConnection(slot.node().name(), holder, claimant));
        }
    }

    void refuse(Slot slot, RegistrationHolder claimant) {
        slot.waiting.remove(claimant);
        slots.emit(new NodeEffect.Refuse(claimant, Refusal.TAKEN));
    }

    /// Acts on a finished liveness check of a node that has no connection. The record is handed to
    /// a waiting claim with the same host and port, or dropped, or kept. If it is kept, the claims
    /// that waited for this check are refused.
    void decide(Slot slot, NodeProbe check, Now now) {
        ProbeOutcome outcome = check.outcome();
        List<Claim> underReview = slot.waiting.underReview();
        Optional<Claim> own =
                underReview.reversed().stream()
                        .filter(it -> it.hasEndpointOf(slot.node()) && !check.isAmbiguous())
                        .findFirst();
        if (own.isPresent() && outcome == ProbeOutcome.PROVEN) {
            handOver(slot, own.get(), now);
        } else if (own.isPresent() && outcome != ProbeOutcome.GONE) {
            handOverInDoubt(slot, own.get(), now);
        } else if (isGone(slot, check) || isBackUnderShortName(slot.node())) {
            log(
                    slot,
                    slot.node().isListed()
                            ? "dropped, no proof that its node is alive"
                            : "not adopted, no proof that its node is alive");
            end(slot, now);
        } else {
            keep(slot, outcome, now);
            underReview.forEach(it -> refuse(slot, it.holder()));
        }
    }

    private boolean isGone(Slot slot, NodeProbe check) {
        boolean isContested = !slot.waiting.underReview().isEmpty();
        boolean isOverdue = slot.isOverdue(check);
        return switch (check.outcome()) {
            case PROVEN -> false;
            case SILENT -> isContested && isEndpointReused(slot.node());
            case UNCHECKED -> isOverdue;
            case PLAUSIBLE ->
                    isOverdue || (isContested && (check.isShared || isEndpointReused(slot.node())));
            case UNKNOWN -> isOverdue || isContested;
            case GONE -> true;
        };
    }

    /// Whether another name has since been claimed with this node's address and port, as happens
    /// when a new container gets the address of an old one. A listener found there is then no
    /// evidence that this node is alive.
    private boolean isEndpointReused(NodeRecord node) {
        return !lastClaims.getOrDefault(node.endpoint(), node.name()).equals(node.name());
    }

    /// A container's node is recorded as `app@host` if another node has `app`. After a restart of
    /// the peer it may get `app` itself, which makes the record under its full name a leftover.
    private boolean isBackUnderShortName(NodeRecord node) {
        Slot first = node.name().isFull() ? slots.get(node.name().withoutHost()) : null;
        return !node.isListed()
                && first != null
                && first.isHeld()
                && first.node().registration().source().equals(node.registration().source());
    }

    private void keep(Slot slot, ProbeOutcome outcome, Now now) {
        slot.checked(outcome, now);
        if (outcome == ProbeOutcome.PROVEN) {
            if (!slot.node().isListed()) {
                probes.plan(slot, now);
                slots.update(slot, slot.node().with(RegistrationState.ADOPTED));
                slots.emit(new NodeEffect.Inspect(slot.node()));
                log(slot, "adopted late, its node is alive");
            }
        } else if (slot.node().isListed()
                && outcome != ProbeOutcome.UNCHECKED
                && slot.hasStaleProof(now)) {
            slots.update(slot, slot.node().with(RegistrationState.UNDECIDED));
            log(slot, "not listed until there is proof that its node is alive");
        }
        slot.scheduleCheck(now);
    }

    private void log(Slot slot, String message) {
        slots.emit(new NodeEffect.Log(message + ": " + slot.node().name()));
    }
}
