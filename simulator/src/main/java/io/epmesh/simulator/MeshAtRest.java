package io.epmesh.simulator;

import static java.util.Objects.requireNonNull;

import io.epmesh.gossip.Beat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.membership.MemberState.Alive;
import io.epmesh.gossip.replica.Replica;
import io.epmesh.gossip.survey.Vitals;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Verdict;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/// Makes peers that know each other from the start. They share what they know until it changes.
/// Otherwise the memory of a simulation would grow with the square of its peers, and the time until
/// they have met with the cube.
public final class MeshAtRest {
    /// Looks at the mesh from outside.
    private static final PeerId NOBODY = new PeerId(0, 0);

    private final Owners all = new Owners(NOBODY, 1);
    private final TreePMap<PeerId, Owner> owners;
    private final PMap<PeerId, Snapshot.OwnerView> views;
    private final long sum;
    private final long now;

    /// Lets all peers meet.
    ///
    /// @param peers all that are in the mesh, with their runs
    /// @param now by the clock that all of them have
    public MeshAtRest(Collection<Identity> peers, long now) {
        this.now = now;
        Map<PeerId, Owner> sorted = new TreeMap<>();
        peers.forEach(peer -> sorted.put(peer.peer(), meet(peer)));
        this.owners = TreePMap.from(sorted);
        this.views =
                all.publisher().publish(Mappings.EMPTY.byKey()).orElseThrow().snapshot().owners();
        this.sum = sorted.values().stream().mapToLong(Owner::fingerprint).sum();
    }

    private Owner meet(Identity peer) {

        Stamp stamp = new Stamp(peer.incarnation(), 1);
        Beat beat = new Beat(peer.incarnation(), 1);
        all.members().admit(peer.peer(), new Alive(beat), now, now);
        all.announce(peer.peer(), stamp);
        all.members().merge(peer.peer(), new Alive(beat), now);
        Owner owner = all.find(peer.peer()).orElseThrow();
        OwnerLine line = new OwnerLine(owner.id(), stamp, beat);
        all.take(owner, new OwnerState(line, Map.of(), Verdict.NONE), now);
        return owner;
    }

    /// {@return one of the peers}
    ///
    /// @param identity of the peer
    /// @param random as in [Replica]
    /// @param delay until its first probe, so that the peers do not probe in step
    public Replica replica(Identity identity, RandomGenerator random, long delay) {
        PeerId self = identity.peer();
        return new Replica(
                new Owners(
                        all.members().asKnownBy(self),
                        identity.incarnation(),
                        views,
                        new Others(owners.minus(self)),
                        sum - requireNonNull(owners.get(self)).fingerprint()),
                Mappings.EMPTY,
                random,
                now + delay,
                () -> new Vitals(0, 0, 0));
    }

    /// What one peer knows of the others. It gets its own copy of those that it looks up, since it
    /// may change them; it only reads the others.
    private final class Others extends AbstractMap<PeerId, Owner> {
        private TreePMap<PeerId, Owner> known;

        Others(TreePMap<PeerId, Owner> known) {
            this.known = known;
        }

        @Override
        public @Nullable Owner get(Object id) {
            Owner owner = known.get(id);
            if (owner != null && owner == owners.get(id)) {
                owner = owner.copy(now);
                known = known.plus(owner.id(), owner);
            }
            return owner;
        }

        @Override
        public @Nullable Owner put(PeerId id, Owner owner) {
            Owner before = known.get(id);
            known = known.plus(id, owner);
            return before;
        }

        @Override
        public @Nullable Owner remove(Object id) {
            Owner before = known.get(id);
            known = known.minus(id);
            return before;
        }

        @Override
        public int size() {
            return known.size();
        }

        @Override
        public Set<Entry<PeerId, Owner>> entrySet() {
            return known.entrySet();
        }
    }
}
