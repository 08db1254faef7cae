package io.epmesh.epmd.nodes;

import io.epmesh.base.system.ListeningSockets.Listener;
import io.epmesh.epmd.nodes.NodeProbe.Purpose;
import io.epmesh.epmd.nodes.NodeRecord.Naming;
import io.epmesh.epmd.protocol.Registration;
import java.net.InetAddress;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The rules for probing the Erlang nodes of this host. A [NodeProbe] has one of two purposes: to
/// learn the `@host` of a node's name, which EPMD does not carry (`NAME`), or to find out whether a
/// node that has no connection to this peer still runs (`CHECK`). Effects do the I/O:
///
/// 1. [#beginIfDue] emits [NodeEffect.ReadSockets], which lists the sockets at the node's port.
/// 2. [#socketsRead] gets the list, which may be enough to finish a `CHECK`. Otherwise it emits
///    [NodeEffect.Dial], which begins a distribution handshake with the node.
/// 3. [#replied] gets the reply, and either finishes the probe or dials the next address.
///
/// A method that finishes a `CHECK` returns it, and [ClaimRules] decides whether the node keeps its
/// name.
final class ProbeRules {
    /// The limit on concurrent probe connections. Further probes are queued, unless a request to
    /// register the name is waiting for the result.
    static final int MAX_DIALS = 64;

    private final Slots slots;
    private final Predicate<Registration> mayProbe;
    private final LinkedHashSet<Slot> queue = new LinkedHashSet<>();
    private int dials;
    private long lastNumber;

    ProbeRules(Slots slots, Predicate<Registration> mayProbe) {
        this.slots = slots;
        this.mayProbe = mayProbe;
    }

    /// Schedules the first `NAME` probe of a node that has just registered or become visible,
    /// unless its full name is known or it must not be probed. The caller must publish the changed
    /// record.
    void plan(Slot slot, Now now) {
        Naming naming = slot.node().naming();
        if (naming == Naming.NAMED || naming == Naming.DECLINED) {
            slot.stopNameProbes();
        } else if (!mayProbe.test(slot.node().registration())) {
            slot.revise(slot.node().with(Naming.UNANSWERED));
        } else if (naming != Naming.BEING_ASKED) {
            slot.revise(slot.node().with(Naming.UNASKED));
            slot.planNameProbes(now);
        }
    }

    void inspected(Slot slot, NodeEvent.Inspected result, Now now) {
        NodeRecord node = slot.node();
        List<Listener> listeners = result.listeners();
        List<InetAddress> bound =
                listeners.stream()
                        .map(Listener::address)
                        .filter(it -> !it.isAnyLocalAddress())
                        .toList();
        if (listeners.size() == 1) {
            if (slot.isHeld() && node.socket().isEmpty()) {
                node = node.withSocket(OptionalLong.of(listeners.getFirst().inode()));
            }
            slots.update(slot, bound.isEmpty() ? node : node.at(bound.getFirst()));
        } else if (!bound.stream().allMatch(node.registration().source()::equals)
                && node.boundTo().isEmpty()
                && node.naming() == Naming.NAMED
                && mayProbe.test(node.registration())) {
            slot.askNameAt(now.plus(NodeTimes.BOOT));
        }
        slot.allowFirstProbe(result.when());
        if (result.when() == FirstProbe.AT_ONCE || slot.isNameInDemand()) {
            probeNow(slot, now);
        }
    }

    /// Handles a failed lookup that may have been for this node, whose full name is not known yet.
    /// Probes the node early if its [FirstProbe] allows that.
    void missed(Slot slot, Now now) {
        slot.missed();
        if (slot.isNameInDemand()) {
            probeNow(slot, now);
        }
    }

    void probeNow(Slot slot, Now now) {
        if (slot.node().naming() == Naming.UNASKED) {
            slot.askNameAt(now.nanos());
        }
    }

    void beginIfDue(Slot slot, Now now) {
        boolean isContested = !slot.isHeld() && slot.waiting.hasQueued();
        if (isContested) {
            cancelQueued(slot);
        }
        if (slot.probe() != null) {
            return;
        }
        if (isContested || slot.isCheckDue(now)) {
            while (slot.waiting.hasQueued()) {
                var _ = slot.waiting.beginNextReview();
            }
            slots.emit(new NodeEffect.ReadSockets(slot.node(), open(slot, Purpose.CHECK, now)));
        } else if (slot.isNameProbeDue(now)) {
            if (slot.node().naming() == Naming.UNASKED) {
                slots.update(slot, slot.node().with(Naming.BEING_ASKED));
            }
            slots.emit(new NodeEffect.ReadSockets(slot.node(), open(slot, Purpose.NAME, now)));
        }
    }

    /// {@return the number of the new probe}
    long open(Slot slot, Purpose purpose, Now now) {
        slot.beginProbe(new NodeProbe(++lastNumber, purpose, now.nanos()));
        return lastNumber;
    }

    /// Cancels the slot's probe if that probe is still queued for a connection.
    void cancelQueued(Slot slot) {
        if (queue.remove(slot)) {
            slot.endProbe();
        }
    }

    Optional<NodeProbe> socketsRead(Slot slot, long number, Optional<List<Listener>> listeners) {
        NodeProbe probe = current(slot, number);
        if (probe == null) {
            return Optional.empty();
        }
        if (probe.purpose == Purpose.CHECK ? slot.isHeld() : !slot.plansNameProbe()) {
            // A node has registered since the probe began, which makes the probe unnecessary.
            slot.endProbe();
            return Optional.empty();
        }
        probe.chooseAddresses(slot.node(), listeners);
        Optional<ProbeOutcome> found =
                probe.purpose == Purpose.CHECK
                        ? bySockets(slot.node(), probe, listeners)
                        : Optional.empty();
        if (found.isPresent()) {
            probe.outcomes.add(found.get());
            slot.endProbe();
            return Optional.of(probe);
        }
        if (dials < MAX_DIALS || (!slot.isHeld() && !slot.waiting.underReview().isEmpty())) {
            dial(slot, probe);
        } else {
            queue.add(slot);
        }
        return Optional.empty();
    }

    /// The slot's running probe if it has this number. Returns null for a stale number, such as
    /// that of a probe of an earlier node with the same name.
    private static @Nullable NodeProbe current(Slot slot, long number) {
        NodeProbe probe = slot.probe();
        return probe != null && probe.number == number ? probe : null;
    }

    /// Tries to decide a liveness check from the list of listening sockets alone. Returns empty if
    /// the probe should go on to connect to the node.
    private Optional<ProbeOutcome> bySockets(
            NodeRecord node, NodeProbe check, Optional<List<Listener>> listeners) {
        boolean mayDial = mayProbe.test(node.registration()) && node.canRegisterAgain();
        if (check.addresses.isEmpty()) {
            return Optional.of(ProbeOutcome.GONE);
        }
        if (node.socket().isEmpty()) {
            return mayDial
                    ? Optional.empty()
                    : Optional.of(
                            node.canRegisterAgain() ? ProbeOutcome.UNKNOWN : ProbeOutcome.GONE);
        }
        long inode = node.socket().getAsLong();
        if (listeners.orElse(List.of()).stream().anyMatch(it -> it.inode() == inode)) {
            return Optional.of(ProbeOutcome.PROVEN);
        }
        // The recorded socket was not found. It may have belonged to a proxy in front of the node,
        // so the node can still prove that it is alive by replying with its name.
        check.hasLostSocket = listeners.isPresent();
        return mayDial && node.naming() == Naming.NAMED
                ? Optional.empty()
                : Optional.of(ProbeOutcome.UNCHECKED);
    }

    private void dial(Slot slot, NodeProbe probe) {
        dials++;
        boolean asksName = slot.node().naming() != Naming.DECLINED;
        slots.emit(
                new NodeEffect.Dial(
                        slot.node(), probe.number, probe.addresses.getFirst(), asksName));
    }

    /// Starts the next queued probe. Called whenever a probe connection ends, even if the probed
    /// node has been removed from the table.
    void dialEnded() {
        dials--;
        if (dials < MAX_DIALS && !queue.isEmpty()) {
            Slot next = queue.removeFirst();
            dial(next, Objects.requireNonNull(next.probe()));
        }
    }

    /// Handles the reply from one address. The first matching case applies:
    ///
    /// 1. The expected node has given its name, which is recorded.
    /// 2. Another address is worth trying, and is dialled.
    /// 3. The node has refused the probe, and is not asked for its name again.
    /// 4. A `NAME` probe got no answer, and may be retried later.
    /// 5. The port was closed, so the recorded node has exited. A node that has taken over the
    ///    record since the check began is therefore a new node.
    ///
    /// Returns a finished `CHECK`, unless it is *overtaken*: a node has registered the name
    /// meanwhile, so there is nothing left to decide.
    Optional<NodeProbe> replied(Slot slot, long number, ProbeReply reply, Now now) {
        NodeProbe probe = current(slot, number);
        if (probe == null) {
            return Optional.empty();
        }
        InetAddress address = probe.addresses.removeFirst();
        boolean isCheck = probe.purpose == Purpose.CHECK;
        boolean isOvertaken = isCheck && slot.isHeld();
        probe.isDeclined |= reply == ProbeReply.Unnamed.DECLINED;
        probe.outcomes.add(ProbeOutcome.of(reply, slot.node()));
        boolean hasReached =
                reply != ProbeReply.Unnamed.CLOSED && reply != ProbeReply.Unnamed.UNREACHABLE;
        if (reply instanceof ProbeReply.Named named && isOwn(slot, probe, named)) {
            named(slot, probe, named, address);
        } else if (!isOvertaken && !probe.addresses.isEmpty() && (probe.isShared || !hasReached)) {
            dial(slot, probe);
            return Optional.empty();
        } else if (probe.isDeclined) {
            slot.stopNameProbes();
            slots.update(slot, slot.node().with(Naming.DECLINED));
        } else if (!isCheck) {
            unanswered(slot, now);
        } else if (reply == ProbeReply.Unnamed.CLOSED && slot.isInDoubt()) {
            slot.revise(successor(slot));
            plan(slot, now);
            slots.update(slot, slot.node());
        }
        slot.endProbe();
        return isCheck && !isOvertaken ? Optional.of(probe) : Optional.empty();
    }

    private static boolean isOwn(Slot slot, NodeProbe probe, ProbeReply.Named reply) {
        return switch (probe.purpose) {
            // If a node has registered the name during the check, the reply may still be from the
            // previous node. Accept it then only with the newly assigned creation.
            case CHECK ->
                    probe.outcome() == ProbeOutcome.PROVEN
                            && (!slot.isHeld() || hasStarted(slot.node(), reply));
            case NAME -> reply.name().equals(slot.node().name().withoutHost().value());
        };
    }

    /// Whether the reply is from a node that started with the latest registration. A starting node
    /// uses the creation that we assign, while a node that registers again keeps its old creation.
    private static boolean hasStarted(NodeRecord node, ProbeReply.Named reply) {
        return reply.creation().equals(OptionalLong.of(node.registration().creation()));
    }

    private void named(Slot slot, NodeProbe probe, ProbeReply.Named reply, InetAddress address) {
        NodeRecord node = slot.node();
        NodeIdentity known = node.identity();
        long creation = reply.creation().orElse(known.creation());
        boolean isNew =
                hasStarted(node, reply) || (known.isVerified() && creation != known.creation());
        if (isNew && slot.isInDoubt()) {
            node = successor(slot);
        }
        if (probe.hasLostSocket) {
            node = node.withSocket(OptionalLong.empty());
        }
        if (!address.equals(node.registration().source())) {
            node = node.at(address);
        }
        slot.confirmHolder();
        slot.stopNameProbes();
        NodeIdentity identity =
                new NodeIdentity(Optional.of(reply.host()), creation, reply.creation().isPresent());
        node = node.with(identity).with(Naming.NAMED);
        if (!node.equals(slot.node())) {
            slots.update(slot, node);
        }
    }

    /// Builds a fresh record once the name's holder has turned out to be a new node at the old
    /// node's port (see [Slot#doubtHolder]). The node gets a new id, and the time of its own
    /// registration.
    private NodeRecord successor(Slot slot) {
        Instant since = slot.holderIsNew();
        Registration own = slot.node().registration().asNode(slots.nextId(), since);
        return slot.node().with(own).with(NodeIdentity.of(own)).with(Naming.UNASKED);
    }

    private void unanswered(Slot slot, Now now) {
        slot.retryNameProbe(now);
        if (slot.node().isPending()) {
            slots.update(slot, slot.node().with(Naming.UNANSWERED));
        }
    }
}
