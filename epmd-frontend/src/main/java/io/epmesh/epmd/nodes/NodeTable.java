package io.epmesh.epmd.nodes;

import io.epmesh.base.network.Addresses;
import io.epmesh.epmd.nodes.NodeRecord.RegistrationState;
import io.epmesh.epmd.protocol.FreedName;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// The state machine that knows this host's nodes. An [NodeEvent] and the time go in, and
/// [NodeEffect]s come out. It has no I/O, clock, randomness or thread; one thread owns it.
///
/// Each name has one [Slot]. [ClaimRules] has the rules for who gets it, [ProbeRules] those for
/// asking its node, and [NodeTimes] the deadlines.
public final class NodeTable {
    private final Slots slots;
    private final Creations creations;
    private final ProbeRules probes;
    private final ClaimRules claims;

    /// The nodes known from before this server started whose first liveness check has not finished.
    private final Set<NodeName> recovering = new HashSet<>();

    /// @param capacity the maximum number of names, of which other hosts may have half
    /// @param perSource the maximum number of names from one address of another host
    /// @param grace how long a claim waits for a name that is in use; usually [NodeTimes#GRACE]
    /// @param creationFloor 32 bits; creations of names unknown here start above it
    /// @param mayProbe whether this peer may probe a node by connecting to it
    public NodeTable(
            int capacity,
            int perSource,
            Duration grace,
            long creationFloor,
            Predicate<Registration> mayProbe) {
        slots = new Slots(capacity, perSource);
        creations = new Creations(creationFloor);
        probes = new ProbeRules(slots, mayProbe);
        claims = new ClaimRules(slots, creations, probes, grace);
    }

    public List<NodeEffect> step(NodeEvent event, Now now) {
        Optional<Slot> slot = slot(event.name());
        switch (event) {
            case NodeEvent.Claimed(Claim claim) -> claims.claimed(claim, now);
            case NodeEvent.Left(_, var holder) -> slot.ifPresent(it -> left(it, holder, now));
            case NodeEvent.Stopped _ -> slot.ifPresent(it -> stopped(it, now));
            case NodeEvent.Recovered recovered -> recovered(recovered, now);
            case NodeEvent.Missed _ -> slot.ifPresent(it -> probes.missed(it, now));
            case NodeEvent.Needed _ -> slot.ifPresent(it -> probes.probeNow(it, now));
            case NodeEvent.StillHeld(_, var holder, var claimant) ->
                    slot.filter(it ->
                                    holder.equals(it.holder())
                                            && it.waiting.isUnderReview(claimant))
                            .ifPresent(it -> claims.refuse(it, claimant));
            case NodeEvent.Inspected result ->
                    slot.filter(it -> it.node().registration().id() == result.id())
                            .ifPresent(it -> probes.inspected(it, result, now));
            case NodeEvent.SocketsRead(_, long number, var listeners) ->
                    slot.ifPresent(
                            it -> checked(it, probes.socketsRead(it, number, listeners), now));
            case NodeEvent.Replied(_, long number, ProbeReply reply) -> {
                slot.ifPresent(it -> checked(it, probes.replied(it, number, reply, now), now));
                probes.dialEnded();
            }
        }
        slot(event.name()).ifPresent(it -> advance(it, now));
        return slots.takeEffects();
    }

    /// Starts the checks and probes that are due. Call this at [#nextDeadline], or as soon after as
    /// possible.
    public List<NodeEffect> tick(Now now) {
        while (slots.nextDeadline() <= now.nanos()) {
            advance(slots.earliest(), now);
        }
        return slots.takeEffects();
    }

    /// {@return when [#tick] is next due, on the clock of [Now#nanos], or [Now#NEVER]}
    public long nextDeadline() {
        return slots.nextDeadline();
    }

    private void advance(Slot slot, Now now) {
        claims.checkConnectionIfDue(slot, now);
        probes.beginIfDue(slot, now);
        slots.schedule(slot);
    }

    private void left(Slot slot, RegistrationHolder holder, Now now) {
        if (holder.equals(slot.holder())) {
            claims.end(slot, now);
        } else {
            slot.waiting.remove(holder);
        }
    }

    private void stopped(Slot slot, Now now) {
        RegistrationHolder holder = slot.holder();
        if (holder != null) {
            slots.emit(new NodeEffect.Dismiss(holder));
        }
        claims.end(slot, now);
    }

    private void recovered(NodeEvent.Recovered event, Now now) {
        if (slots.get(event.name()) != null) {
            throw new IllegalStateException("recovered a name that is in use: " + event.name());
        }
        Registration earlier = event.node().registration();
        NodeRecord node = event.node().with(earlier.asNode(slots.nextId(), earlier.since()));
        Slot slot = Slot.recovered(node, creations.recovered(earlier, now), now);
        slots.add(slot);
        slots.emit(new NodeEffect.Put(node));
        claims.recovered(node);
        recovering.add(node.name());
        long number = probes.open(slot, NodeProbe.Purpose.CHECK, now);
        checked(slot, probes.socketsRead(slot, number, event.listeners()), now);
    }

    private void checked(Slot slot, Optional<NodeProbe> check, Now now) {
        if (check.isPresent()) {
            recovering.remove(slot.node().name());
            claims.decide(slot, check.get(), now);
        }
    }

    /// Whether a recovered node has not been checked yet. Meaningful only before the first claim.
    public boolean isRecovering() {
        return !recovering.isEmpty();
    }

    /// The name under which a node should register. This is normally its short name. A node in a
    /// container gets its full name, `name@host`, if a node of another host has the short name, or
    /// if the full name already has a record.
    public NodeName nameFor(
            NodeName name, String host, InetAddress source, boolean isInOtherNamespace) {
        boolean isDuplicateName =
                node(name).filter(it -> isOfAnotherHost(it, host, source)).isPresent();
        return name.at(host)
                .filter(full -> isInOtherNamespace && (isDuplicateName || slots.get(full) != null))
                .orElse(name);
    }

    /// Whether the recorded node belongs to another host than a claimant with this host part and
    /// source address. A plain EPMD registration has no host part, so the source addresses are
    /// compared instead. If the recorded node is local, a container could be using this host's name
    /// too, so it counts as another host only if its host part is its own IP address.
    private static boolean isOfAnotherHost(NodeRecord node, String host, InetAddress source) {
        Registration first = node.registration();
        if (first.host().isPresent()) {
            return !first.host().get().equals(host);
        }
        if (node.state() != RegistrationState.HELD
                && node.identity().host().equals(Optional.of(host))) {
            return false;
        }
        return node.isInOtherNamespace()
                ? !first.source().equals(source)
                : Addresses.parse(host).equals(Optional.of(source));
    }

    private Optional<Slot> slot(NodeName name) {
        return Optional.ofNullable(slots.get(name));
    }

    /// The record of a name, even if it is hidden from lookups.
    public Optional<NodeRecord> node(NodeName name) {
        return slot(name).map(it -> it.node());
    }

    /// The registration with which to answer a lookup; empty if the name is unknown or only
    /// reserved.
    public Optional<Registration> find(NodeName name) {
        Slot slot = slots.get(name);
        return slot != null && slot.node().isListed()
                ? Optional.of(slot.node().registration())
                : Optional.empty();
    }

    public Optional<RegistrationHolder> holder(NodeName name) {
        return slot(name).map(it -> it.holder());
    }

    /// The claims for a name that wait for the result of the running check of its current node.
    public List<Claim> underReview(NodeName name) {
        return slot(name).map(it -> it.waiting.underReview()).orElse(List.of());
    }

    /// The registrations that are visible to lookups, newest first.
    public List<Registration> active() {
        return slots.nodes().filter(NodeRecord::isListed).map(NodeRecord::registration).toList();
    }

    /// A counter that rises whenever the names or ports in [#active] change.
    public long changes() {
        return slots.changes();
    }

    /// The remembered names that are not registered, in the order in which they were freed.
    public List<FreedName> unused() {
        return creations.unused();
    }

    public boolean isEmpty() {
        return slots.nodes().noneMatch(NodeRecord::isListed);
    }

    /// Whether each slot is consistent. The randomized tests check this after each step.
    public boolean keepsInvariants() {
        return slots.keepInvariants();
    }
}
