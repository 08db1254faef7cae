package io.epmesh.gossip.membership;

import static java.util.Objects.requireNonNull;

import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.PeerState.Dead;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/// The table of all other peers. Owned by the gossip thread.
public final class KnownPeers {
    /// The state of a peer that nothing is known about. Every report overrides it.
    public static final PeerState UNKNOWN = new Dead(Heartbeat.NONE);

    private static final Logger LOG = System.getLogger(KnownPeers.class.getName());

    private final PeerId self;
    private final List<Listener> listeners = new ArrayList<>();
    private PMap<PeerId, KnownPeer> table;

    /// Invariant: has this peer and exactly the peers that are up.
    private Rings rings;

    private long ignored;

    /// Is notified of changes of the peer table.
    public interface Listener {
        /// A peer was added, has changed its state, or was reaped. The table shows that already.
        void changed(PeerId id, PeerState before, long now);
    }

    /// Creates an empty table.
    public KnownPeers(PeerId self) {
        this(self, TreePMap.empty(), Rings.EMPTY.plus(self));
    }

    private KnownPeers(PeerId self, PMap<PeerId, KnownPeer> table, Rings rings) {
        this.self = self;
        this.table = table;
        this.rings = rings;
    }

    /// Returns a copy of this table from the point of view of `knownPeer`, in which this peer does
    /// not appear. Both tables share their memory, so that a simulation can start many peers that
    /// already know each other.
    public KnownPeers asKnownBy(PeerId knownPeer) {
        return new KnownPeers(knownPeer, table.minus(knownPeer), rings.minus(Set.of(self)));
    }

    public PeerId self() {
        return self;
    }

    public void listen(Listener listener) {
        listeners.add(listener);
    }

    public Optional<KnownPeer> find(PeerId id) {
        return Optional.ofNullable(table.get(id));
    }

    public PeerState state(PeerId id) {
        return find(id).map(KnownPeer::state).orElse(UNKNOWN);
    }

    /// The peers at this moment. Immutable.
    public PMap<PeerId, KnownPeer> table() {
        return table;
    }

    public boolean isAlone() {
        return rings.size() == 1;
    }

    /// How many peers are up, this peer included.
    public int upCount() {
        return rings.size();
    }

    Rings rings() {
        return rings;
    }

    /// Adds a peer that is not in the table, unless it has been down for too long or there is no
    /// room.
    ///
    /// @param reported the peer's reported state, used only to decide whether to add it; the peer
    ///   starts as [#UNKNOWN]
    /// @return whether the peer is in the table
    public boolean admit(PeerId id, PeerState reported, long heardAt, long now) {
        long since = reported.isUp() ? now : heardAt;
        long downAt = KnownPeer.reportedDownAt(heardAt, now);
        KnownPeer candidate = new KnownPeer(id, reported, since, heardAt, downAt);
        if (!table.containsKey(id) && !candidate.isExpired(now) && makeRoom(candidate, now)) {
            change(id, table.plus(id, new KnownPeer(id, UNKNOWN, since, heardAt, downAt)), now);
        }
        return table.containsKey(id);
    }

    /// Records that a peer was running at `at`.
    void heard(PeerId id, long at) {
        KnownPeer known = table.get(id);
        if (known != null && at - known.heardAt() > 0) {
            table =
                    table.plus(
                            id,
                            new KnownPeer(id, known.state(), known.since(), at, known.downAt()));
        }
    }

    /// Merges a report into the state of a peer of the table.
    public void merge(PeerId id, PeerState report, long now) {
        KnownPeer known = requireNonNull(table.get(id));
        PeerState next = known.state().merge(report);
        if (!next.equals(known.state())) {
            long since = next.isUp() == known.isUp() ? known.since() : now;
            KnownPeer changed = new KnownPeer(id, next, since, known.heardAt(), downAt(known, now));
            change(id, table.plus(id, changed), now);
        }
    }

    /// When a peer went down, if it is down after a change of its state. A peer that was down
    /// already may have run again in between, which only other peers have seen.
    private static long downAt(KnownPeer before, long now) {
        long latest = before.isUp() ? now : KnownPeer.reportedDownAt(before.heardAt(), now);
        return latest - before.downAt() > 0 ? latest : before.downAt();
    }

    private void change(PeerId id, PMap<PeerId, KnownPeer> next, long now) {
        PeerState before = state(id);
        table = next;
        if (state(id).isUp() != before.isUp()) {
            rings = before.isUp() ? rings.minus(Set.of(id)) : rings.plus(id);
        }
        boolean isNewHeartbeatOnly = before.getClass() == state(id).getClass();
        Level level = isNewHeartbeatOnly ? Level.TRACE : Level.DEBUG;
        LOG.log(level, "peer {0}: {1} -> {2}", id, before, state(id));
        listeners.forEach(listener -> listener.changed(id, before, now));
    }

    /// Drops the peers that have been down for too long. A dead peer leaves no tombstone, because a
    /// tombstone would keep it from rejoining if it was only partitioned.
    void reap(long now) {
        table.values().stream()
                .filter(knownPeer -> knownPeer.isExpired(now))
                .forEach(knownPeer -> change(knownPeer.id(), table.minus(knownPeer.id()), now));
    }

    /// Returns whether the table has room for `candidate`. A full table drops the peer that has
    /// been down longest, so that all peers keep the same ones.
    private boolean makeRoom(KnownPeer candidate, long now) {
        if (table.size() >= Limits.OWNERS) {
            table.values().stream()
                    .filter(knownPeer -> !knownPeer.isUp())
                    .max(Comparator.comparingLong(knownPeer -> knownPeer.age(now)))
                    .filter(oldest -> candidate.isUp() || oldest.age(now) > candidate.age(now))
                    .ifPresent(oldest -> change(oldest.id(), table.minus(oldest.id()), now));
        }
        boolean hasRoom = table.size() < Limits.OWNERS;
        if (!hasRoom && Long.bitCount(++ignored) == 1) { // logs only the 1st, 2nd, 4th, …
            LOG.log(
                    Level.WARNING,
                    "ignoring peer {0}: the limit of {1} known peers is reached",
                    candidate.id(),
                    Limits.OWNERS);
        }
        return hasRoom;
    }
}
