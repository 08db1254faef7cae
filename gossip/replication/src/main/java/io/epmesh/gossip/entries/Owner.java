package io.epmesh.gossip.entries;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.OwnerEntries;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.membership.PeerState;
import io.epmesh.gossip.wire.Fingerprint;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerDelta;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.pcollections.PMap;

/// This peer's copy of the entries of another peer, their owner. While the owner is down, the
/// entries are orphaned, and this class also holds the result of their last verification. Owned by
/// the gossip thread.
///
/// Invariants: the state version never decreases; the verification is [VerificationResult#NONE]
/// while the owner is living; `entries` are within the limits, and empty while the owner is
/// quarantined for exceeding them.
public final class Owner {
    /// Minimum time between two pulls of the same state.
    public static final long PULL_NANOS = 200_000_000L;

    /// A quarantined owner is pulled more rarely: its entries are large, and probably still too
    /// many.
    static final long QUARANTINE_PULL_NANOS = 5_000_000_000L;

    /// Flags in a fingerprint.
    static final int CURRENT = 1;

    private static final int QUARANTINED = 2;

    private final PeerId id;
    private StateVersion stateVersion = StateVersion.NONE;
    private OwnerEntries entries = OwnerEntries.EMPTY;

    /// Keeps the description available while the owner has no entries.
    private Bytes lastDescription = Bytes.EMPTY;

    /// Whether the current version of the entries exceeds the limits for one owner.
    private boolean quarantined;

    /// The newest state version that the owner announced, directly or through another peer.
    private StateVersion announced = StateVersion.NONE;

    private Heartbeat heartbeat = Heartbeat.NONE;

    /// Whether the owner's entries are shown as current; see [#follow].
    private boolean living;

    private VerificationResult verification = VerificationResult.NONE;

    private long pulledAt;

    Owner(PeerId id, long now) {
        this.id = id;
        this.pulledAt = now - QUARANTINE_PULL_NANOS;
    }

    /// A living owner with the same entries, for another simulated peer.
    public Owner copy(long now) {
        Owner copy = new Owner(id, now);
        copy.announce(stateVersion);
        copy.replace(new OwnerState(peerSummary(Set.of(), 0), entries(), VerificationResult.NONE));
        copy.follow(new PeerState.Alive(heartbeat));
        return copy;
    }

    public PeerId id() {
        return id;
    }

    public StateVersion stateVersion() {
        return stateVersion;
    }

    public PMap<Key, Bytes> entries() {
        return entries.byKey();
    }

    public Bytes description() {
        return entries().getOrDefault(Key.DESCRIPTION, lastDescription);
    }

    public long bytes() {
        return entries.bytes();
    }

    public Heartbeat heartbeat() {
        return heartbeat;
    }

    public VerificationResult verification() {
        return verification;
    }

    /// This owner's part of [Owners#fingerprint].
    public long fingerprint() {
        int flags =
                (living || stateVersion.isLeft() ? CURRENT : 0) | (quarantined ? QUARANTINED : 0);
        return isKnown() ? fingerprint(id, stateVersion, flags, verification) : 0;
    }

    static long fingerprint(
            PeerId id, StateVersion stateVersion, int flags, VerificationResult verification) {
        return Fingerprint.of(
                new FieldWriter()
                        .put(id)
                        .i64(stateVersion.incarnation())
                        .i64(stateVersion.version())
                        .u8(flags)
                        .i64(verification.at().incarnation())
                        .i64(verification.at().number())
                        .i64(verification.round())
                        .put(verification.verifier()));
    }

    /// Whether any version of the owner's entries has arrived.
    public boolean isKnown() {
        return stateVersion.isAfter(StateVersion.NONE);
    }

    public boolean isLiving() {
        return living;
    }

    /// Whether the owner's entries are known, but the owner is not living and has not left.
    public boolean isOrphaned() {
        return isKnown() && !living && !stateVersion.isLeft();
    }

    /// Whether the owner has announced newer entries than this peer holds.
    public boolean isBehind() {
        return announced.isAfter(stateVersion);
    }

    void announce(StateVersion heard) {
        if (heard.isAfter(announced)) {
            announced = heard;
        }
    }

    /// Whether the rate limit allows a pull of the owner's entries now. If so, records the pull.
    public boolean mayPull(long now) {
        if (now - pulledAt < (quarantined ? QUARANTINE_PULL_NANOS : PULL_NANOS)) {
            return false;
        }
        pulledAt = now;
        return true;
    }

    /// Replaces the entries with a newer version. Returns the changed keys.
    Set<Key> replace(OwnerState state) {
        PeerSummary peerSummary = state.peerSummary();
        boolean isEmpty = peerSummary.stateVersion().isLeft() || peerSummary.is(Mark.QUARANTINED);
        Set<Key> changed =
                advanceTo(
                        peerSummary.stateVersion(),
                        OwnerEntries.of(isEmpty ? Map.of() : state.entries()));
        quarantined |= isEmpty && !stateVersion.isLeft();
        lastDescription = state.description().length() > 0 ? state.description() : lastDescription;
        return changed;
    }

    boolean hasBaseOf(OwnerDelta delta) {
        boolean isSameIncarnation = stateVersion.incarnation() == delta.incarnation();
        return isSameIncarnation && stateVersion.version() >= delta.base() && !quarantined;
    }

    /// Applies a delta whose base is known here.
    Set<Key> apply(OwnerDelta delta) {
        OwnerEntries next = entries.with(delta.puts(), delta.removed());
        if (!next.areWithinLimits()) {
            return advanceTo(delta.stateVersion(), next);
        }
        stateVersion = delta.stateVersion();
        entries = next;
        return delta.keys();
    }

    private Set<Key> advanceTo(StateVersion newer, OwnerEntries wanted) {
        if (!newer.isAfter(stateVersion)) {
            throw new IllegalArgumentException(
                    "stamp: %s (expected: > %s)".formatted(newer, stateVersion));
        }
        lastDescription = description();
        quarantined = !wanted.areWithinLimits();
        OwnerEntries next = quarantined ? OwnerEntries.EMPTY : wanted;
        Set<Key> changed = new HashSet<>(entries().keySet());
        changed.addAll(next.byKey().keySet());
        changed.removeIf(key -> Objects.equals(entries().get(key), next.byKey().get(key)));
        if (newer.isLeft() || newer.incarnation() != stateVersion.incarnation()) {
            verification = VerificationResult.NONE;
            living = false; // until its newest entries have arrived
        }
        stateVersion = newer;
        entries = next;
        return changed;
    }

    /// Applies the owner's membership state. An orphaned owner becomes living only when its newest
    /// entries have arrived, so that names which it removed meanwhile never come back.
    void follow(PeerState state) {
        heartbeat = state.heartbeat();
        boolean isCurrent = !isBehind() && heartbeat.incarnation() == stateVersion.incarnation();
        living = state.isUp() && (living || (isOrphaned() && isCurrent));
        if (living) {
            verification = VerificationResult.NONE;
        }
    }

    boolean applyVerification(VerificationResult newer) {
        boolean isSameIncarnation = newer.at().incarnation() == stateVersion.incarnation();
        if (!isOrphaned() || !isSameIncarnation || !newer.isAfter(verification)) {
            return false;
        }
        verification = newer;
        return true;
    }

    /// The summary of this owner that is sent to other peers. Membership supplies the status marks
    /// and the time since the owner was last heard.
    public PeerSummary peerSummary(Set<Mark> marks, long ageNanos) {
        long age = Math.max(0, ageNanos / 1_000_000);
        VerificationResult brief = verification.withoutCheckResults();
        PeerSummary peerSummary =
                new PeerSummary(
                        id, stateVersion, marks, heartbeat, announced.version(), age, brief);
        return quarantined ? peerSummary.with(Mark.QUARANTINED) : peerSummary;
    }

    OwnerView view() {
        Phase phase = living ? Phase.LIVING : stateVersion.isLeft() ? Phase.LEFT : Phase.ORPHANED;
        return new OwnerView(
                id,
                stateVersion,
                heartbeat,
                phase,
                quarantined,
                entries(),
                verification.checkResults(),
                description());
    }
}
