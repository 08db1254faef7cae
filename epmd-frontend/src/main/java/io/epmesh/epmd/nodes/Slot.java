package io.epmesh.epmd.nodes;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The whole state of one name: its node's record, the claims that wait for the name, and the
/// running and scheduled probes. Times are [Now#nanos].
final class Slot {
    /// Marks that the holder's identity is unconfirmed. The holder registered with the recorded
    /// address and port, so it is either the recorded node or a new node with a fixed port. Probing
    /// it first would not help, since a new node answers only after it has registered. The holder
    /// therefore gets the record at once, and its first reply to a probe shows which node it is.
    record Doubt(Instant claimedAt) {}

    NodeRecord node;

    /// The counter from which this name's creations are derived; see [Creations].
    long counter;

    /// The connection that holds the name. Invariant: non-null exactly if the node's state is
    /// `HELD`.
    @Nullable RegistrationHolder holder;

    final WaitingClaims waiting;

    /// The probe in progress, if any. A name has at most one at a time.
    @Nullable NodeProbe probe;

    /// Invariant: null unless a connection holds the name.
    @Nullable Doubt doubt;

    long nameProbeAt = Now.NEVER;
    int retries;
    FirstProbe firstProbe = FirstProbe.AFTER_BOOT;
    boolean isMissed;

    /// When the next liveness check is due. Invariant: [Now#NEVER] while a connection holds the
    /// name.
    long checkAt = Now.NEVER;

    /// When a check last proved the node alive; before that, when this peer recovered the record.
    long provenAt;

    /// When the current series of inconclusive liveness checks began, or [Now#NEVER]. A check that
    /// finds the node alive or paused ends the series.
    long unclearSince = Now.NEVER;

    /// The time by which [Slots] sorts this slot in its queue of deadlines. Invariant: equal to
    /// [#nextDeadline] between steps of the [NodeTable].
    long wakeAt = Now.NEVER;

    Slot(NodeRecord node, long counter, WaitingClaims waiting) {
        this.node = node;
        this.counter = counter;
        this.waiting = waiting;
    }

    boolean isHeld() {
        return holder != null;
    }

    boolean isInDoubt() {
        return doubt != null;
    }

    boolean keepsInvariants() {
        return isHeld() == (node.state() == NodeRecord.RegistrationState.HELD)
                && (isHeld() ? checkAt == Now.NEVER : !isInDoubt())
                && wakeAt == nextDeadline();
    }

    long nextDeadline() {
        long grace = isHeld() ? waiting.nextEndOfGrace() : Now.NEVER;
        long ask = node.isListed() ? nameProbeAt : Now.NEVER;
        return probe == null ? Math.min(grace, Math.min(ask, checkAt)) : grace;
    }
}
