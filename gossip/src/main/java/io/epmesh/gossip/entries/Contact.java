package io.epmesh.gossip.entries;

import java.util.Optional;

/// This peer's contact with another one: when it heard from it and asked it, and why it doubts that
/// the other is running. Owned by the gossip thread.
public final class Contact {
    /// Why a peer may be gone.
    enum Cause {
        /// It did not answer.
        SILENCE,
        /// Its host refuses connections: the process has ended, or a packet filter is in the way.
        REFUSAL,
        /// Others say so.
        ACCUSATION
    }

    /// A suspicion that the peer is gone.
    ///
    /// @param endsAt when it counts as gone, unless it sends a new beat
    /// @param told whether other peers know of the doubt, and so must hear of its end
    private record Doubt(Cause cause, long since, long endsAt, boolean told) {}

    private long heardAt;
    private long askedAt;
    private boolean waits;

    /// When one last asked the other.
    private long questionAt;

    private long pingedAt;

    /// When one last asked others for it.
    private long askedOthersAt;

    /// When this peer last resumed after a stall.
    private long forgivenAt;

    private Optional<Doubt> doubt = Optional.empty();

    Contact(long now) {
        this.heardAt = now;
        this.askedAt = now;
        this.questionAt = now;
        this.pingedAt = now - Liveness.SILENT_NANOS;
        this.askedOthersAt = pingedAt;
        this.forgivenAt = pingedAt;
    }

    /// The peer has sent a message. That ends a doubt that only this peer has.
    void heard(long now) {
        heardAt = now;
        waits = false;
        doubt = doubt.filter(Doubt::told);
    }

    /// Starts to wait for an answer, unless this peer waits already.
    void ask(long now) {
        if (!waits) {
            askedAt = now;
            questionAt = now;
            waits = true;
        }
    }

    /// The peer has asked this one.
    public void questioned(long now) {
        questionAt = now;
    }

    long questionAt() {
        return questionAt;
    }

    long askedAt() {
        return askedAt;
    }

    boolean isOverdue(long answerNanos, long now) {
        return waits && now - askedAt >= answerNanos;
    }

    boolean isWaitedFor() {
        return waits;
    }

    /// Whether the peer is neither waited for nor in doubt.
    boolean isCalm() {
        return !waits && doubt.isEmpty();
    }

    boolean isDoubted() {
        return doubt.isPresent();
    }

    /// Whether this peer cannot vouch for the other one.
    boolean isUnsure(long now) {
        return isDoubted()
                || (now - forgivenAt < Liveness.SILENT_NANOS && heardAt - forgivenAt < 0);
    }

    boolean isAccused() {
        return doubt.filter(Doubt::told).isPresent();
    }

    boolean isDoubtedFor(Cause cause) {
        return doubt.filter(it -> it.cause() == cause).isPresent();
    }

    /// Starts a doubt, or gives it a more urgent cause. Its end never moves to a later time.
    ///
    /// @param nanos until the peer counts as gone
    void doubt(Cause cause, long nanos, long now) {
        long endsAt = now + nanos;
        if (cause == Cause.SILENCE && doubt.isEmpty()) {
            askedOthersAt = now; // its answer may only be late
        }
        boolean told = cause == Cause.ACCUSATION || isAccused();
        if (doubt.isPresent() && doubt.get().endsAt() - endsAt <= 0) {
            doubt =
                    Optional.of(
                            new Doubt(
                                    doubt.get().cause(),
                                    doubt.get().since(),
                                    doubt.get().endsAt(),
                                    told));
        } else {
            doubt =
                    Optional.of(
                            new Doubt(cause, doubt.map(Doubt::since).orElse(now), endsAt, told));
        }
    }

    /// Time until the peer counts as gone.
    long leftNanos(long now) {
        return doubt.map(it -> it.endsAt() - now).orElse(Long.MAX_VALUE);
    }

    /// Other peers learn of the doubt.
    void accuse() {
        doubt = doubt.map(it -> new Doubt(it.cause(), it.since(), it.endsAt(), true));
    }

    /// The peer was running at `at`. Returns whether that ends a doubt that others have too.
    boolean absolve(long at) {
        boolean ends = doubt.filter(it -> at - it.since() >= 0).isPresent();
        boolean told = ends && isAccused();
        if (ends) {
            clear();
        }
        return told;
    }

    void clear() {
        waits = false;
        doubt = Optional.empty();
    }

    /// This peer itself stood still for `nanos`, so all deadlines are extended by that time.
    void forgive(long nanos, long now) {
        forgivenAt = now;
        postpone(nanos, now);
    }

    /// Time that does not count.
    void postpone(long nanos, long now) {
        askedAt += Math.min(nanos, now - askedAt);
        pingedAt += Math.min(nanos, now - pingedAt);
        askedOthersAt += Math.min(nanos, now - askedOthersAt);
        doubt =
                doubt.map(it -> {
                    long late = Math.min(nanos, now - it.since());
                    return new Doubt(it.cause(), it.since() + late, it.endsAt() + late, it.told());
                });
    }

    boolean mayAskOthers(long now, long pause) {
        if (now - askedOthersAt < pause) {
            return false;
        }
        askedOthersAt = now;
        return true;
    }

    long pingedAt() {
        return pingedAt;
    }

    boolean mayPing(long now, long pause) {
        if (now - pingedAt < pause) {
            return false;
        }
        pingedAt = now;
        return true;
    }
}
