package io.epmesh.epmd.nodes;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The whole state of one name: its node's record, and what is under way. Times are [Now#nanos].
final class Slot {
    NodeRecord node;

    /// See [Creations].
    long counter;

    /// Invariant: set exactly if the node is held.
    @Nullable RegistrationHolder holder;

    final WaitingClaims waiting;

    /// The one open probe.
    @Nullable NodeProbe probe;

    /// When the holder took over, as long as it may be a successor at the recorded node's port.
    @Nullable Instant doubtedSince;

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

    /// Its place in the agenda of [Slots].
    long wakeAt = Now.NEVER;

    Slot(NodeRecord node, long counter, WaitingClaims waiting) {
        this.node = node;
        this.counter = counter;
        this.waiting = waiting;
    }

    boolean isHeld() {
        return holder != null;
    }

    long nextDeadline() {
        long grace = isHeld() ? waiting.nextEndOfGrace() : Now.NEVER;
        long ask = node.isListed() ? askAt : Now.NEVER;
        return probe == null ? Math.min(grace, Math.min(ask, checkAt)) : grace;
    }
}
