package io.epmesh.epmd.nodes;

import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The whole state of one name: its node's record, the claims that wait for the name, and the
/// running and scheduled probes. Times are [Now#nanos]. [ClaimRules] and [ProbeRules] decide which
/// transition to make.
final class Slot {
    /// Marks that the holder's identity is unconfirmed. The holder registered with the recorded
    /// address and port, so it is either the recorded node or a new node with a fixed port. Probing
    /// it first would not help, since a new node answers only after it has registered. The holder
    /// therefore gets the record at once, and its first reply to a probe shows which node it is.
    private record Doubt(Instant claimedAt) {}

    final WaitingClaims waiting;

    private NodeRecord node;

    /// The counter from which this name's creations are derived; see [Creations].
    private long counter;

    /// The connection that holds the name. Invariant: non-null exactly if the node's state is
    /// `HELD`.
    private @Nullable RegistrationHolder holder;

    /// Invariant: null unless a connection holds the name.
    private @Nullable Doubt doubt;

    /// The probe in progress, if any. A name has at most one at a time.
    private @Nullable NodeProbe probe;

    private long nameProbeAt = Now.NEVER;
    private int retries;
    private FirstProbe firstProbe = FirstProbe.AFTER_BOOT;
    private boolean isMissed;

    /// When the next liveness check is due. Invariant: [Now#NEVER] while a connection holds the
    /// name.
    private long checkAt = Now.NEVER;

    /// When a check last proved the node alive; before that, when this peer recovered the record.
    private long provenAt;

    /// When the current series of inconclusive liveness checks began, or [Now#NEVER]. A check that
    /// finds the node alive or paused ends the series.
    private long unclearSince = Now.NEVER;

    /// The time by which [Slots] sorts this slot in its queue of deadlines. Invariant: equal to
    /// [#nextDeadline] between steps of the [NodeTable].
    private long wakeAt = Now.NEVER;

    Slot(NodeRecord node, long counter, WaitingClaims waiting) {
        this.node = node;
        this.counter = counter;
        this.waiting = waiting;
    }

    /// A name that is known from before a restart, and has no connection.
    static Slot recovered(NodeRecord node, long counter, Now now) {
        Slot slot = new Slot(node, counter, new WaitingClaims());
        slot.provenAt = now.nanos();
        return slot;
    }

    NodeRecord node() {
        return node;
    }

    /// Replaces the record without publishing it, which [Slots#update] does.
    void revise(NodeRecord revised) {
        node = revised;
    }

    // Who holds the name

    long counter() {
        return counter;
    }

    /// {@return the counter for the node's next registration}
    long advanceCounter() {
        counter = Creations.after(counter);
        return counter;
    }

    @Nullable RegistrationHolder holder() {
        return holder;
    }

    /// Gives the name to a connection, which is proof enough that the node lives.
    void grantTo(RegistrationHolder connection) {
        holder = connection;
        checkAt = Now.NEVER;
        waiting.remove(connection);
        waiting.reopen();
    }

    /// Begins a [Doubt]. The holder may be a new node, which must boot before it is probed.
    void doubtHolder(Now now) {
        doubt = new Doubt(now.wall());
        firstProbe = FirstProbe.AFTER_BOOT;
    }

    /// Ends a [Doubt], if there is one, because the holder has told its identity.
    void confirmHolder() {
        doubt = null;
    }

    /// Ends a [Doubt] because the holder is a new node, and returns when that node registered.
    Instant holderIsNew() {
        Instant claimedAt = Objects.requireNonNull(doubt).claimedAt();
        doubt = null;
        return claimedAt;
    }

    // The probe in progress

    @Nullable NodeProbe probe() {
        return probe;
    }

    void beginProbe(NodeProbe begun) {
        probe = begun;
    }

    void endProbe() {
        probe = null;
    }

    // Probes for the node's full name

    /// Begins a new series of attempts, once the node has had time to boot.
    void planNameProbes(Now now) {
        askNameAt(now.plus(NodeTimes.BOOT));
        retries = 0;
    }

    void askNameAt(long nanos) {
        nameProbeAt = nanos;
    }

    /// Schedules the next attempt, unless the name is known or no attempt is left.
    void retryNameProbe(Now now) {
        boolean triesAgain =
                node.naming() != NodeRecord.Naming.NAMED && retries < NodeTimes.RETRIES.size();
        nameProbeAt = triesAgain ? now.plus(NodeTimes.RETRIES.get(retries++)) : Now.NEVER;
    }

    void stopNameProbes() {
        nameProbeAt = Now.NEVER;
    }

    boolean plansNameProbe() {
        return nameProbeAt != Now.NEVER;
    }

    boolean isNameProbeDue(Now now) {
        return node.isListed() && nameProbeAt <= now.nanos();
    }

    void allowFirstProbe(FirstProbe when) {
        firstProbe = when;
    }

    /// Notes a failed lookup that may have been for this node.
    void missed() {
        isMissed = true;
    }

    /// Whether a lookup waits for the name, and the node can answer before its boot is over.
    boolean isNameInDemand() {
        return isMissed && firstProbe == FirstProbe.ON_DEMAND;
    }

    // Liveness checks of a node without a connection

    void checked(ProbeOutcome outcome, Now now) {
        boolean isClear = outcome == ProbeOutcome.PROVEN || outcome == ProbeOutcome.SILENT;
        unclearSince = isClear ? Now.NEVER : Math.min(unclearSince, now.nanos());
        if (outcome == ProbeOutcome.PROVEN) {
            provenAt = now.nanos();
        }
    }

    void scheduleCheck(Now now) {
        checkAt =
                node.isListed()
                        ? NodeTimes.nextCheck(now.nanos())
                        : NodeTimes.nextCheck(now.nanos(), provenAt);
    }

    boolean isCheckDue(Now now) {
        return checkAt <= now.nanos();
    }

    /// Whether the last proof of life is too old for the node to stay listed.
    boolean hasStaleProof(Now now) {
        return now.nanos() - provenAt > NodeTimes.LISTED.toNanos();
    }

    /// Whether an unlisted node's checks had been inconclusive for too long when `check` began.
    boolean isOverdue(NodeProbe check) {
        return !node.isListed() && check.begunAt - unclearSince >= NodeTimes.RESERVED.toNanos();
    }

    // The queue of deadlines

    long wakeAt() {
        return wakeAt;
    }

    /// Call this only while the slot is not in the queue, which is sorted by the result.
    void reschedule() {
        wakeAt = nextDeadline();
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

    private long nextDeadline() {
        long grace = isHeld() ? waiting.nextEndOfGrace() : Now.NEVER;
        long ask = node.isListed() ? nameProbeAt : Now.NEVER;
        return probe == null ? Math.min(grace, Math.min(ask, checkAt)) : grace;
    }
}
