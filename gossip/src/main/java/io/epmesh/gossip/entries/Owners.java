package io.epmesh.gossip.entries;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.membership.Rings;
import io.epmesh.gossip.wire.Fingerprint;
import io.epmesh.gossip.wire.Message.Mark;
import io.epmesh.gossip.wire.Message.OwnerDelta;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Verdict;
import io.epmesh.gossip.wire.WireWriter;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.pcollections.HashTreePMap;

/// All other peers, and what this peer announces about itself. Owned by the gossip thread.
public final class Owners {
    private static final Logger LOG = System.getLogger(Owners.class.getName());

    /// Flags in a fingerprint.
    private static final int LIVING = 1;

    private static final int QUARANTINED = 2;

    private final PeerId self;
    private final OwnEntries own;
    private final Publisher publisher;

    /// Sorted by id.
    private final Map<PeerId, Owner> others;

    /// Of the owners' fingerprints.
    private long sum;

    /// This peer and the living ones.
    private Rings running;

    /// The living owners that speak version 1.
    private final Map<PeerId, Owner> old = new TreeMap<>();

    private long generation;

    /// Owners that announced newer entries than were known here then.
    private final Set<Owner> behind = new LinkedHashSet<>();

    /// How often there was no room for a new owner.
    private long notMet;

    /// Knows no others yet.
    public Owners(PeerId self, long incarnation) {
        this(
                self,
                new OwnEntries(incarnation),
                new Publisher(self, HashTreePMap.empty()),
                new TreeMap<>(),
                Rings.EMPTY.plus(self),
                0);
    }

    /// Starts with other peers that are known already.
    ///
    /// @param others sorted by id
    /// @param running this peer and the living ones
    /// @param sum of the others' fingerprints
    public Owners(
            PeerId self,
            OwnEntries own,
            Publisher publisher,
            Map<PeerId, Owner> others,
            Rings running,
            long sum) {
        this.self = self;
        this.own = own;
        this.publisher = publisher;
        this.others = others;
        this.running = running;
        this.sum = sum;
    }

    public PeerId self() {
        return self;
    }

    /// What this peer announces.
    public OwnEntries own() {
        return own;
    }

    public Publisher publisher() {
        return publisher;
    }

    public Optional<Owner> find(PeerId id) {
        return Optional.ofNullable(others.get(id));
    }

    /// The owner. It is added if there is room.
    ///
    /// @param at when it was last known to be running
    public Optional<Owner> meet(PeerId id, long at, long now) {
        Owner known = others.get(id);
        if (known != null) {
            return Optional.of(known);
        }
        if (now - at >= GonePeers.FORGOTTEN_NANOS) {
            return Optional.empty();
        }
        if (!makeRoom(at)) {
            if (Long.bitCount(++notMet) == 1) { // the 1st, 2nd, 4th, 8th …: no flood
                LOG.log(
                        Level.WARNING,
                        "ignoring peer {0}: the limit of {1} known peers is reached. Remove those"
                                + " that are gone for good with ''epmesh forget''",
                        id,
                        Limits.OWNERS);
            }
            return Optional.empty();
        }
        Owner met = new Owner(id, at, now);
        others.put(id, met);
        return Optional.of(met);
    }

    /// Whether there is room for a peer that was last known to be running at `at`. If not, the one
    /// without entries that has been silent longest gives way, so all peers drop the same ones.
    private boolean makeRoom(long at) {
        if (others.size() < Limits.OWNERS) {
            return true;
        }
        Optional<Owner> oldest =
                others.values().stream()
                        .filter(owner -> !owner.isLiving() && !owner.isOrphaned())
                        .min(Comparator.comparingLong(owner -> owner.runningAt() - at));
        oldest.filter(owner -> owner.runningAt() - at < 0).ifPresent(this::drop);
        return others.size() < Limits.OWNERS;
    }

    /// Removes an owner that has no entries.
    void drop(Owner owner) {
        others.remove(owner.id());
        behind.remove(owner);
        sum -= owner.print();
        publisher.ownerDropped(owner.id());
    }

    public Collection<Owner> all() {
        return others.values();
    }

    /// The other peers that are living, sorted by id.
    public List<Owner> living() {
        return others.values().stream().filter(Owner::isLiving).toList();
    }

    /// This peer and the living ones.
    public Rings running() {
        return running;
    }

    /// Whether no other peer is living.
    public boolean isAlone() {
        return running.size() == 1;
    }

    /// The living ones that speak version 1.
    List<Owner> old() {
        return List.copyOf(old.values());
    }

    /// Rises when [#running] or [#old] changes.
    long generation() {
        return generation;
    }

    /// Records a stamp that an owner announced, directly or through a witness.
    public void announce(Owner owner, Stamp heard) {
        owner.announce(heard);
        if (owner.isBehind()) {
            behind.add(owner);
        }
    }

    /// Owners that announced newer entries than are known here.
    public Collection<Owner> behind() {
        behind.removeIf(owner -> !owner.isBehind());
        return behind;
    }

    /// Records the protocol version of an owner.
    public void speaks(Owner owner, int version) {
        if (owner.speaks() != version) {
            owner.speaks(version);
            arrange(owner);
        }
    }

    private void arrange(Owner owner) {
        PeerId id = owner.id();
        boolean isLiving = owner.isLiving();
        boolean isOld = isLiving && owner.isOld();
        if (running.contains(id) != isLiving) {
            running = isLiving ? running.plus(id) : running.minus(id);
            generation++;
        }
        if (old.containsKey(id) != isOld) {
            generation++;
            if (isOld) {
                old.put(id, owner);
            } else {
                old.remove(id);
            }
        }
    }

    /// Updates what depends on an owner's state.
    private void changed(Owner owner) {
        arrange(owner);
        if (owner.stamp().isAfter(Stamp.NONE)) {
            int flags = owner.isLiving() || owner.stamp().isLeft() ? LIVING : 0;
            flags |= owner.isQuarantined() ? QUARANTINED : 0;
            sum -= owner.print();
            owner.print(fingerprint(owner.id(), owner.stamp(), flags, owner.verdict()));
            sum += owner.print();
        }
    }

    /// Lines of all owners whose entries are known, this peer's own first.
    public List<OwnerLine> lines(Beat ownBeat, long now) {
        List<OwnerLine> lines = new ArrayList<>(others.size() + 1);
        lines.add(ownLine(ownBeat));
        for (Owner owner : others.values()) {
            if (owner.stamp().isAfter(Stamp.NONE)) {
                lines.add(owner.line(now));
            }
        }
        return lines;
    }

    public OwnerState ownState(Beat ownBeat) {
        return new OwnerState(ownLine(ownBeat), own.entries(), Verdict.NONE);
    }

    public static OwnerState state(Owner owner, long now) {
        return new OwnerState(owner.line(now), owner.entries(), owner.verdict());
    }

    /// Covers everything that affects lookups; equal on peers that give the same answers.
    public long fingerprint() {
        return sum + fingerprint(self, own.stamp(), LIVING, Verdict.NONE);
    }

    /// Applies another peer's state of an owner, if it is newer.
    ///
    /// @return whether its entries were news
    public boolean take(Owner owner, OwnerState state) {
        Stamp newer = state.line().stamp();
        boolean isNews = newer.isAfter(owner.stamp());
        if (isNews) {
            boolean sameRun = newer.incarnation() == owner.stamp().incarnation();
            boolean wasLiving = owner.isLiving();
            boolean wasQuarantined = owner.isQuarantined();
            Set<Key> changed =
                    state.line().is(Mark.QUARANTINED)
                            ? owner.quarantine(newer)
                            : owner.replace(newer, state.entries());
            owner.revive();
            changed(owner);
            publisher.entriesChanged(owner.view(), changed);
            if (!sameRun || wasLiving != owner.isLiving() || newer.isLeft()) {
                publisher.ownerChanged(owner.view());
            }
            checkQuarantine(owner, wasQuarantined);
        }
        if (newer.equals(owner.stamp())) {
            judge(owner, state.verdict());
        }
        return isNews;
    }

    /// What became of a delta.
    public enum Arrival {
        APPLIED,
        KNOWN,
        /// Its base is not known here: pull.
        GAP
    }

    /// Applies an owner's delta.
    public Arrival take(Owner owner, OwnerDelta delta) {
        announce(owner, new Stamp(delta.incarnation(), delta.version()));
        Stamp held = owner.stamp();
        if (held.incarnation() != delta.incarnation() || held.version() < delta.base()) {
            return delta.incarnation() < held.incarnation() ? Arrival.KNOWN : Arrival.GAP;
        }
        if (held.version() < delta.version()) {
            if (owner.isQuarantined()) {
                return Arrival.GAP;
            }
            Set<Key> changed =
                    owner.apply(
                            new Stamp(delta.incarnation(), delta.version()),
                            delta.puts(),
                            delta.removed());
            changed(owner);
            publisher.entriesChanged(owner.view(), changed);
            revive(owner);
            checkQuarantine(owner, false);
            return Arrival.APPLIED;
        }
        return Arrival.KNOWN;
    }

    private void checkQuarantine(Owner owner, boolean before) {
        if (owner.isQuarantined() == before) {
            return;
        }
        publisher.ownerChanged(owner.view());
        if (owner.isQuarantined()) {
            LOG.log(
                    Level.WARNING,
                    "peer {0} has more than {1} entries or {2} bytes of entries; its names are"
                            + " hidden until it is within these limits",
                    owner.id(),
                    Limits.OWNER_ENTRIES,
                    Limits.OWNER_BYTES);
        } else {
            LOG.log(Level.INFO, "peer {0} is within its limits again", owner.id());
        }
    }

    boolean revive(Owner owner) {
        boolean revived = owner.revive();
        if (revived) {
            changed(owner);
            publisher.ownerChanged(owner.view());
        }
        return revived;
    }

    /// Publishes a newer beat of an orphan, since verdicts must name the last one.
    void heardButOrphaned(Owner owner) {
        if (owner.isOrphaned()) {
            publisher.ownerChanged(owner.view());
        }
    }

    void orphan(Owner owner, long now) {
        owner.orphan(now);
        changed(owner);
        publisher.ownerChanged(owner.view());
    }

    public boolean judge(Owner owner, Verdict verdict) {
        boolean taken = owner.judge(verdict);
        if (taken) {
            changed(owner);
            publisher.ownerChanged(owner.view());
        }
        return taken;
    }

    /// Removes an owner's entries for good, unless it returns with a new incarnation.
    public void forget(Owner owner) {
        Set<Key> changed = owner.replace(owner.stamp().left(), Map.of());
        changed(owner);
        publisher.entriesChanged(owner.view(), changed);
        publisher.ownerChanged(owner.view());
    }

    OwnerLine ownLine(Beat beat) {
        return new OwnerLine(
                self, own.stamp(), Set.of(), beat, own.stamp().version(), 0, Verdict.NONE);
    }

    private static long fingerprint(PeerId id, Stamp stamp, int flags, Verdict verdict) {
        return Fingerprint.of(
                new WireWriter()
                        .peer(id)
                        .i64(stamp.incarnation())
                        .i64(stamp.version())
                        .u8(flags)
                        .i64(verdict.at().incarnation())
                        .i64(verdict.at().number())
                        .i64(verdict.round())
                        .peer(verdict.verifier()));
    }

    /// When each other peer was last known to be running. Nobody reports on living peers, but a
    /// neighbour would have reported a silence of more than [Liveness#SILENT_NANOS].
    public Map<PeerId, Long> heardAt(long now) {
        Map<PeerId, Long> heardAt = new HashMap<>();
        for (Owner owner : all()) {
            long silent = owner.silentNanos(now);
            long most = owner.isLiving() ? Liveness.SILENT_NANOS : Long.MAX_VALUE;
            heardAt.put(owner.id(), now - Math.min(silent, most));
        }
        return heardAt;
    }

    /// Whether a peer is known to speak version 2.
    public boolean takesBundles(PeerId peer) {
        return find(peer).filter(owner -> owner.speaks() > 1).isPresent();
    }
}
