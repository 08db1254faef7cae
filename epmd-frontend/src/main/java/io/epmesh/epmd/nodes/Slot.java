package io.epmesh.epmd.nodes;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The whole state of one name: its node's record, and what is under way. Times are [Now#nanos].
final class Slot {
    /// The holder has claimed the name from the recorded address and port, so it is the recorded
    /// node, or a new one at a fixed port. Waiting cannot tell, since a new node answers only after
    /// it has registered. So it gets the record at once, and its first reply to a probe settles the
    /// doubt.
    record Doubt(Instant claimedAt) {}

    NodeRecord node;

    /// See [Creations].
    long counter;

    /// Invariant: set exactly if the node is held.
    @Nullable RegistrationHolder holder;

    final WaitingClaims waiting;

    /// The one open probe.
    @Nullable NodeProbe probe;

    /// Invariant: set only if the node is held.
    @Nullable Doubt doubt;

    long askAt = Now.NEVER;
    int retries;
    FirstProbe firstProbe = FirstProbe.AFTER_BOOT;
    boolean isMissed;

    /// Invariant: never, if the node is held.
    long checkAt = Now.NEVER;

    /// The last proof, or the start of this peer.
    long provenAt;

    /// The first of the latest checks that have found neither a proof nor a paused node.
    long unclearSince = Now.NEVER;

    /// Its place in the agenda of [Slots]. Invariant: the [#nextDeadline], between steps.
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
        return isHeld() == (node.tenure() == NodeRecord.Tenure.HELD)
                && (isHeld() ? checkAt == Now.NEVER : !isInDoubt())
                && wakeAt == nextDeadline();
    }

    long nextDeadline() {
        long grace = isHeld() ? waiting.nextEndOfGrace() : Now.NEVER;
        long ask = node.isListed() ? askAt : Now.NEVER;
        return probe == null ? Math.min(grace, Math.min(ask, checkAt)) : grace;
    }
}
