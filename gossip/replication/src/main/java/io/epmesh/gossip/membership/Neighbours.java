package io.epmesh.gossip.membership;

import io.epmesh.gossip.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The peers that this peer probes and broadcasts to: those next to it on the [Rings]. Owned by the
/// gossip thread.
///
/// Where firewalls make one of those unreachable, this peer finds substitutes. It skips unreachable
/// peers on the rings, and adds the peers that let it into the mesh, since these may be the only
/// way to the rest. Others cannot compute that choice, so each probe and its answer say whether the
/// sender relies on the receiver, which then counts the sender as a neighbour too.
public final class Neighbours {
    private static final int MAX_ENTRY_POINTS = 4;

    private final KnownPeers knownPeers;
    private final RandomGenerator random;
    private final Set<PeerId> unreachable = new LinkedHashSet<>();

    /// Peers that have chosen this peer as a substitute neighbour, or as their entry point to the
    /// mesh.
    private final Set<PeerId> dependents = new HashSet<>();

    /// The last peers that answered this peer's search for the mesh.
    private final LinkedHashSet<PeerId> entryPoints = new LinkedHashSet<>();

    /// Whether this peer has just joined. It does not know yet which peers it can reach, so it
    /// keeps its entry points as neighbours.
    private boolean isEntering;

    /// The cached selection of neighbours. Null after a change of the rings or of the fields above.
    private @Nullable Choice choice;

    /// @param adjacent the peers next to this peer on the rings, reachable or not
    /// @param reliedOn the neighbours that are substitutes or entry points
    /// @param fanOut the neighbours that get a broadcast
    record Choice(
            Rings rings,
            Set<PeerId> adjacent,
            Set<PeerId> reliedOn,
            Set<PeerId> all,
            Set<PeerId> fanOut) {}

    Neighbours(KnownPeers knownPeers, RandomGenerator random) {
        this.knownPeers = knownPeers;
        this.random = random;
    }

    /// All neighbours. They are up, and not known to be unreachable.
    public Set<PeerId> all() {
        return choice().all();
    }

    /// Up to `count` of some peers, in random order.
    public List<PeerId> sample(int count, Collection<PeerId> some) {
        List<PeerId> shuffled = new ArrayList<>(some);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, Math.min(count, shuffled.size()));
    }

    /// The peers that get a broadcast from `sender` itself, as far as this peer can tell.
    Set<PeerId> coveredBy(PeerId sender) {
        return dependents.isEmpty() && choice().reliedOn().isEmpty()
                ? choice().rings().linked(sender)
                : Set.of();
    }

    public Set<PeerId> unreachable() {
        return Collections.unmodifiableSet(unreachable);
    }

    void setUnreachable(PeerId id, boolean is) {
        set(unreachable, id, is);
    }

    boolean reliesOn(PeerId id) {
        return choice().reliedOn().contains(id);
    }

    boolean hasDependents() {
        return !dependents.isEmpty();
    }

    void setDependent(PeerId id, boolean is) {
        set(dependents, id, is);
    }

    private void set(Set<PeerId> set, PeerId id, boolean isIn) {
        if (isIn ? set.add(id) : set.remove(id)) {
            choice = null;
        }
    }

    void enteredThrough(PeerId id) {
        entryPoints.addLast(id);
        if (entryPoints.size() > MAX_ENTRY_POINTS) {
            entryPoints.removeFirst();
        }
        isEntering = true;
        choice = null;
    }

    /// Ends the joining phase, once this peer has had time to probe all its neighbours.
    void settled() {
        choice = isEntering ? null : choice;
        isEntering = false;
    }

    /// Discards what is known about reaching a peer, after it came up, went down, restarted or was
    /// removed from the table.
    void reset(PeerId id) {
        unreachable.remove(id);
        dependents.remove(id);
        choice = null;
    }

    Choice choice() {
        if (choice == null) {
            choice = choose();
        }
        return choice;
    }

    private Choice choose() {
        PeerId self = knownPeers.self();
        Rings rings = knownPeers.rings();
        Set<PeerId> adjacent = rings.adjacent(self);
        Set<PeerId> reliedOn =
                Collections.disjoint(adjacent, unreachable)
                        ? usable(List.of(isEntering ? entryPoints : Set.of()))
                        : usable(List.of(entryPoints, rings.minus(unreachable).adjacent(self)));
        Set<PeerId> fanOut = usable(List.of(rings.linked(self), reliedOn, dependents));
        return new Choice(rings, adjacent, reliedOn, usable(List.of(adjacent, fanOut)), fanOut);
    }

    private Set<PeerId> usable(List<Set<PeerId>> sets) {
        Set<PeerId> union = new TreeSet<>();
        sets.forEach(union::addAll);
        union.removeIf(id -> unreachable.contains(id) || !knownPeers.state(id).isUp());
        return union;
    }
}
