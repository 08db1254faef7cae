package io.epmesh.gossip.entries;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.Bytes;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.OwnerEntries;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Verdict;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pcollections.PMap;

/// What is known about another peer: its entries, when it was last heard of, and the findings about
/// its entries while it is silent. Owned by the gossip thread.
///
/// Invariants: `stamp` and `beat` never fall; `verdict` is [Verdict#NONE] while the owner is
/// living; `entries` are within the limits, and empty while it is quarantined.
public final class Owner {
    /// Pause between equal requests to one peer.
    public static final long PULL_NANOS = 200_000_000L;

    /// The same for a quarantined owner: its entries are large, and probably still too many.
    static final long QUARANTINE_PULL_NANOS = 5_000_000_000L;

    private final PeerId id;
    private Stamp stamp = Stamp.NONE;
    private OwnerEntries entries = OwnerEntries.EMPTY;

    /// Its entries at `stamp` exceed the limits of one owner.
    private boolean quarantined;

    /// The newest stamp that the owner announced, directly or through a witness.
    private Stamp announced = Stamp.NONE;

    private Phase phase = Phase.MET;
    private Beat beat = Beat.NONE;

    /// It was gone after `beat`, and no later beat was heard.
    private boolean ended;

    /// The mesh has agreed on that. Otherwise another peer has a doubt, and this one knows nothing
    /// better. It must not tell others that the owner is gone, or a doubt would become an
    /// accusation.
    private boolean agreed;

    /// Its host refused connections after `beat`.
    private boolean refused;

    /// When it was last known to be running.
    private long runningAt;

    /// Its protocol version; 0 if unknown.
    private int speaks;

    private Verdict verdict = Verdict.NONE;
    private long print;
    private final Contact contact;
    private long pulledAt;
    private long mappingsPulledAt;

    /// The state of an owner, as this peer sees it.
    ///
    /// ```
    /// MET ──► ORPHANED ◄──► LIVING        living: its newest entries are known, and nobody
    ///            │             │          found it gone after its last beat
    ///            └──► LEFT ◄───┘          left: until a later incarnation
    /// ```
    public enum Phase {
        /// None of its entries are known.
        MET,
        /// It is running, and its newest entries are known.
        LIVING,
        /// It is gone, or its newest entries are not known.
        ORPHANED,
        /// It left, or was forgotten: it has no entries.
        LEFT
    }

    /// @param at when it was last known to be running
    public Owner(PeerId id, long at, long now) {
        this.id = id;
        this.runningAt = at;
        this.contact = new Contact(now);
        this.pulledAt = now - QUARANTINE_PULL_NANOS;
        this.mappingsPulledAt = pulledAt;
    }

    public PeerId id() {
        return id;
    }

    public Stamp stamp() {
        return stamp;
    }

    public PMap<Key, Bytes> entries() {
        return entries.byKey();
    }

    /// Size of its entries.
    public long bytes() {
        return entries.bytes();
    }

    boolean isQuarantined() {
        return quarantined;
    }

    public Beat beat() {
        return beat;
    }

    public Verdict verdict() {
        return verdict;
    }

    /// Its part of [Owners#fingerprint].
    public long print() {
        return print;
    }

    public void print(long next) {
        print = next;
    }

    public Contact contact() {
        return contact;
    }

    public Phase phase() {
        return phase;
    }

    public boolean isLiving() {
        return phase == Phase.LIVING;
    }

    /// Whether its entries are known, but it is neither living nor gone for good.
    public boolean isOrphaned() {
        return phase == Phase.ORPHANED;
    }

    /// Whether it is neither living nor gone for good.
    boolean isMissing() {
        return !isLiving() && phase != Phase.LEFT;
    }

    /// Whether it is gone, as far as this peer knows.
    public boolean isEnded() {
        return ended;
    }

    /// Whether it announced newer entries than are known here.
    public boolean isBehind() {
        return announced.isAfter(stamp);
    }

    /// Its protocol version; 0 if unknown.
    public int speaks() {
        return speaks;
    }

    public void speaks(int version) {
        speaks = version;
    }

    boolean isOld() {
        return speaks == 1;
    }

    public long silentNanos(long now) {
        return now - runningAt;
    }

    /// When it was last known to be running.
    long runningAt() {
        return runningAt;
    }

    /// Records that it was running at `at`.
    void runs(long at) {
        runningAt = at - runningAt > 0 ? at : runningAt;
    }

    /// Records a beat. Returns whether it is newer than all before, or ends a mere doubt.
    public boolean hear(Beat heard) {
        boolean endsDoubt = ended && !agreed && heard.equals(beat);
        if (!heard.isAfter(beat) && !endsDoubt) {
            return false;
        }
        beat = heard;
        ended = false;
        refused = false;
        return true;
    }

    /// Records that it was gone after `last`. Returns whether that is news.
    boolean end(Beat last) {
        return end(last, true);
    }

    /// Records that another peer has not heard of it since `last`, and may be right. Returns
    /// whether that is news.
    boolean distrust(Beat last) {
        return !(ended && agreed) && end(last, false);
    }

    private boolean end(Beat last, boolean all) {
        if (beat.isAfter(last) || (ended && beat.equals(last) && (agreed || !all))) {
            return false;
        }
        refused &= last.equals(beat);
        beat = last;
        ended = true;
        agreed = all;
        return true;
    }

    /// Another peer says that its host refuses connections.
    void refuse() {
        refused = true;
    }

    public void announce(Stamp heard) {
        if (heard.isAfter(announced)) {
            announced = heard;
        }
    }

    /// Whether its entries may be requested now. If so, notes the request.
    public boolean mayPull(long now) {
        if (now - pulledAt < (quarantined ? QUARANTINE_PULL_NANOS : PULL_NANOS)) {
            return false;
        }
        pulledAt = now;
        return true;
    }

    /// The same for mappings.
    public boolean mayPullMappings(long now) {
        if (now - mappingsPulledAt < PULL_NANOS) {
            return false;
        }
        mappingsPulledAt = now;
        return true;
    }

    /// Replaces the entries with those of a newer stamp. Returns the changed keys.
    public Set<Key> replace(Stamp newer, Map<Key, Bytes> newEntries) {
        return become(newer, OwnerEntries.of(newEntries));
    }

    /// Another peer holds a newer stamp, whose entries exceed the limits.
    Set<Key> quarantine(Stamp newer) {
        Set<Key> changed = become(newer, OwnerEntries.EMPTY);
        quarantined = true;
        return changed;
    }

    /// Applies a delta whose base is known here.
    Set<Key> apply(Stamp newer, Map<Key, Bytes> puts, List<Key> removed) {
        OwnerEntries next = entries.with(puts, removed);
        if (!next.areWithinLimits()) {
            return become(newer, next);
        }
        stamp = newer;
        entries = next;
        Set<Key> changed = new HashSet<>(puts.keySet());
        changed.addAll(removed);
        return changed;
    }

    private Set<Key> become(Stamp newer, OwnerEntries wanted) {
        if (!newer.isAfter(stamp)) {
            throw new IllegalArgumentException(
                    "stamp: %s (expected: > %s)".formatted(newer, stamp));
        }
        quarantined = !wanted.areWithinLimits();
        OwnerEntries next = quarantined ? OwnerEntries.EMPTY : wanted;
        Set<Key> changed = difference(entries.byKey(), next.byKey());
        if (newer.incarnation() != stamp.incarnation()) {
            verdict = Verdict.NONE;
            phase = Phase.ORPHANED; // until its newest entries are known
        }
        stamp = newer;
        entries = next;
        if (newer.isLeft()) {
            phase = Phase.LEFT;
            verdict = Verdict.NONE;
        }
        return changed;
    }

    private static Set<Key> difference(PMap<Key, Bytes> before, PMap<Key, Bytes> after) {
        Set<Key> changed = new HashSet<>();
        after.forEach((key, value) -> {
            if (!value.equals(before.get(key))) {
                changed.add(key);
            }
        });
        for (Key key : before.keySet()) {
            if (!after.containsKey(key)) {
                changed.add(key);
            }
        }
        return changed;
    }

    /// Marks it as living if it is running and its newest entries are known.
    public boolean revive() {
        boolean revived =
                isOrphaned() && !ended && !isBehind() && beat.incarnation() == stamp.incarnation();
        if (revived) {
            phase = Phase.LIVING;
            verdict = Verdict.NONE;
            contact.clear();
        }
        return revived;
    }

    /// Marks it as gone. `runningAt` may be old, since nobody reports on living peers.
    void orphan(long now) {
        end(beat);
        refused |= contact.isDoubtedFor(Contact.Cause.REFUSAL);
        phase = Phase.ORPHANED;
        runs(now - Liveness.SILENT_NANOS);
        contact.clear();
    }

    boolean judge(Verdict newer) {
        if (!isOrphaned()
                || newer.at().incarnation() != stamp.incarnation()
                || !newer.isAfter(verdict)) {
            return false;
        }
        verdict = newer;
        return true;
    }

    public OwnerLine line(long now) {
        Set<Mark> marks = EnumSet.noneOf(Mark.class);
        if (quarantined) {
            marks.add(Mark.QUARANTINED);
        }
        if ((ended && agreed) || contact.isAccused()) {
            marks.add(Mark.GONE);
            if (refused) {
                marks.add(Mark.REFUSED);
            }
        }
        if (!isLiving() || contact.isUnsure(now)) {
            marks.add(Mark.DOUBTED);
        }
        if (isOld()) {
            marks.add(Mark.OLD);
        }
        return new OwnerLine(
                id,
                stamp,
                marks,
                beat,
                announced.version(),
                Math.max(0, silentNanos(now) / 1_000_000),
                verdict.withoutFindings());
    }

    OwnerView view() {
        Snapshot.Phase shown =
                switch (phase) {
                    case LIVING -> Snapshot.Phase.LIVING;
                    case MET, ORPHANED -> Snapshot.Phase.ORPHANED;
                    case LEFT -> Snapshot.Phase.LEFT;
                };
        return new OwnerView(
                id, stamp, beat, shown, quarantined, entries.byKey(), verdict.findings());
    }
}
