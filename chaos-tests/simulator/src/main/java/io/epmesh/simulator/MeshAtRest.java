package io.epmesh.simulator;

import static java.util.Objects.requireNonNull;

import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.journal.Identity;
import io.epmesh.gossip.mappings.Mappings;
import io.epmesh.gossip.membership.PeerState.Alive;
import io.epmesh.gossip.replica.Replica;
import io.epmesh.gossip.status.Vitals;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/// Creates peers that already know each other, and share that state copy-on-write. Otherwise a
/// simulation's memory would grow with the square of the number of peers, and its startup time with
/// the cube.
public final class MeshAtRest {
    /// The id of a dummy peer outside the mesh, from whose point of view the shared state is built.
    private static final PeerId NOBODY = new PeerId(0, 0);

    private final Owners all = new Owners(NOBODY, 1);
    private final TreePMap<PeerId, Owner> owners;
    private final PMap<PeerId, Snapshot.OwnerView> views;
    private final long sum;
    private final long now;

    /// Builds the state in which all peers know each other.
    ///
    /// @param peers the ids and incarnations of all peers
    /// @param now the time on the peers' common clock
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

        StateVersion stateVersion = new StateVersion(peer.incarnation(), 1);
        Heartbeat heartbeat = new Heartbeat(peer.incarnation(), 1);
        all.knownPeers().admit(peer.peer(), new Alive(heartbeat), now, now);
        all.announce(peer.peer(), stateVersion);
        all.knownPeers().merge(peer.peer(), new Alive(heartbeat), now);
        Owner owner = all.find(peer.peer()).orElseThrow();
        PeerSummary line = new PeerSummary(owner.id(), stateVersion, heartbeat);
        all.take(owner, new OwnerState(line, Map.of(), VerificationResult.NONE), now);
        return owner;
    }

    /// {@return the replica of one peer}
    ///
    /// @param identity the peer's id and incarnation
    /// @param random the replica's source of randomness
    /// @param delay the time until its first probe, so that the peers do not all probe at once
    public Replica replica(Identity identity, RandomGenerator random, long delay) {
        PeerId self = identity.peer();
        return new Replica(
                new Owners(
                        all.knownPeers().asKnownBy(self),
                        identity.incarnation(),
                        views,
                        new Others(owners.minus(self)),
                        sum - requireNonNull(owners.get(self)).fingerprint()),
                Mappings.EMPTY,
                random,
                now + delay,
                () -> new Vitals(0, 0, 0));
    }

    /// One peer's map of the other owners. `get` replaces a shared entry with a private copy, since
    /// the caller may change it. Iteration returns the shared entries, which must only be read.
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
