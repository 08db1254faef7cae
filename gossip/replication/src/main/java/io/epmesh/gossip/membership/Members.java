package io.epmesh.gossip.membership;

import static java.util.Objects.requireNonNull;

import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.membership.MemberState.Dead;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/// The table of all other members. Owned by the gossip thread.
public final class Members {
    /// The state of a member that nothing is known about. Every report overrides it.
    public static final MemberState UNKNOWN = new Dead(Heartbeat.NONE);

    private static final Logger LOG = System.getLogger(Members.class.getName());

    private final PeerId self;
    private final List<Listener> listeners = new ArrayList<>();
    private PMap<PeerId, Member> table;

    /// Invariant: has this peer and exactly the members that are up.
    private Rings rings;

    private long ignored;

    /// Is notified of changes of the member table.
    public interface Listener {
        /// A member was added, has changed its state, or was reaped. The table shows that already.
        void changed(PeerId id, MemberState before, long now);
    }

    /// Creates an empty table.
    public Members(PeerId self) {
        this(self, TreePMap.empty(), Rings.EMPTY.plus(self));
    }

    private Members(PeerId self, PMap<PeerId, Member> table, Rings rings) {
        this.self = self;
        this.table = table;
        this.rings = rings;
    }

    /// Returns a copy of this table from the point of view of `member`, in which this peer does not
    /// appear. Both tables share their memory, so that a simulation can start many peers that
    /// already know each other.
    public Members asKnownBy(PeerId member) {
        return new Members(member, table.minus(member), rings.minus(Set.of(self)));
    }

    public PeerId self() {
        return self;
    }

    public void listen(Listener listener) {
        listeners.add(listener);
    }

    public Optional<Member> find(PeerId id) {
        return Optional.ofNullable(table.get(id));
    }

    public MemberState state(PeerId id) {
        return find(id).map(Member::state).orElse(UNKNOWN);
    }

    /// The members at this moment. Immutable.
    public PMap<PeerId, Member> table() {
        return table;
    }

    public boolean isAlone() {
        return rings.size() == 1;
    }

    /// How many members are up, this peer included.
    public int upCount() {
        return rings.size();
    }

    Rings rings() {
        return rings;
    }

    /// Adds a member that is not in the table, unless it has been down for too long or there is no
    /// room.
    ///
    /// @param reported the member's reported state, used only to decide whether to add it; the
    ///   member starts as [#UNKNOWN]
    /// @return whether the member is in the table
    public boolean admit(PeerId id, MemberState reported, long heardAt, long now) {
        long since = reported.isUp() ? now : heardAt;
        long downAt = Member.reportedDownAt(heardAt, now);
        Member candidate = new Member(id, reported, since, heardAt, downAt);
        if (!table.containsKey(id) && !candidate.isExpired(now) && makeRoom(candidate, now)) {
            change(id, table.plus(id, new Member(id, UNKNOWN, since, heardAt, downAt)), now);
        }
        return table.containsKey(id);
    }

    /// Records that a member was running at `at`.
    void heard(PeerId id, long at) {
        Member known = table.get(id);
        if (known != null && at - known.heardAt() > 0) {
            table =
                    table.plus(
                            id, new Member(id, known.state(), known.since(), at, known.downAt()));
        }
    }

    /// Merges a report into the state of a member of the table.
    public void merge(PeerId id, MemberState report, long now) {
        Member known = requireNonNull(table.get(id));
        MemberState next = known.state().merge(report);
        if (!next.equals(known.state())) {
            long since = next.isUp() == known.isUp() ? known.since() : now;
            Member changed = new Member(id, next, since, known.heardAt(), downAt(known, now));
            change(id, table.plus(id, changed), now);
        }
    }

    /// When a member went down, if it is down after a change of its state. A member that was down
    /// already may have run again in between, which only other peers have seen.
    private static long downAt(Member before, long now) {
        long latest = before.isUp() ? now : Member.reportedDownAt(before.heardAt(), now);
        return latest - before.downAt() > 0 ? latest : before.downAt();
    }

    private void change(PeerId id, PMap<PeerId, Member> next, long now) {
        MemberState before = state(id);
        table = next;
        if (state(id).isUp() != before.isUp()) {
            rings = before.isUp() ? rings.minus(Set.of(id)) : rings.plus(id);
        }
        boolean isNewHeartbeatOnly = before.getClass() == state(id).getClass();
        Level level = isNewHeartbeatOnly ? Level.TRACE : Level.DEBUG;
        LOG.log(level, "member {0}: {1} -> {2}", id, before, state(id));
        listeners.forEach(listener -> listener.changed(id, before, now));
    }

    /// Drops the members that have been down for too long. A dead member leaves no tombstone,
    /// because a tombstone would keep it from rejoining if it was only partitioned.
    void reap(long now) {
        table.values().stream()
                .filter(member -> member.isExpired(now))
                .forEach(member -> change(member.id(), table.minus(member.id()), now));
    }

    /// Returns whether the table has room for `candidate`. A full table drops the member that has
    /// been down longest, so that all peers keep the same members.
    private boolean makeRoom(Member candidate, long now) {
        if (table.size() >= Limits.OWNERS) {
            table.values().stream()
                    .filter(member -> !member.isUp())
                    .max(Comparator.comparingLong(member -> member.age(now)))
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
