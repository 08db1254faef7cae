package io.epmesh.gossip.entries;

import static java.util.Objects.requireNonNull;

import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.membership.KnownPeers;
import io.epmesh.gossip.membership.PeerState.Left;
import io.epmesh.gossip.wire.Arrival;
import io.epmesh.gossip.wire.Message.OwnerDelta;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.VerificationResult;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/// The entries of this peer and of every other. Owned by the gossip thread.
public final class Owners {
    private static final Logger LOG = System.getLogger(Owners.class.getName());

    private final KnownPeers knownPeers;
    private final OwnEntries own;
    private final Publisher publisher;

    /// Invariant: has one owner for each peer, sorted by id.
    private final Map<PeerId, Owner> others;

    /// Invariant: the sum of the fingerprints of the owners in `others`.
    private long othersFingerprint;

    /// Owners whose announced entries had not arrived. [#behind()] removes those that have caught
    /// up.
    private final Set<Owner> behind = new LinkedHashSet<>();

    public Owners(PeerId self, long incarnation) {
        this(new KnownPeers(self), incarnation, HashTreePMap.empty(), new TreeMap<>(), 0);
    }

    /// Starts with other peers that are known already, as in a simulation.
    ///
    /// @param published the view of each owner that readers have seen
    /// @param others one owner for each peer, sorted by id
    /// @param othersFingerprint the sum of their fingerprints
    public Owners(
            KnownPeers knownPeers,
            long incarnation,
            PMap<PeerId, Snapshot.OwnerView> published,
            Map<PeerId, Owner> others,
            long othersFingerprint) {
        this.knownPeers = knownPeers;
        this.own = new OwnEntries(incarnation);
        this.publisher = new Publisher(knownPeers.self(), published);
        this.others = others;
        this.othersFingerprint = othersFingerprint;
        knownPeers.listen((id, _, now) -> follow(id, now));
    }

    public KnownPeers knownPeers() {
        return knownPeers;
    }

    public PeerId self() {
        return knownPeers.self();
    }

    public OwnEntries own() {
        return own;
    }

    public Publisher publisher() {
        return publisher;
    }

    public Optional<Owner> find(PeerId id) {
        return Optional.ofNullable(others.get(id));
    }

    public Collection<Owner> all() {
        return others.values();
    }

    /// Records a state version that an owner announced, directly or through another peer.
    public void announce(PeerId id, StateVersion heard) {
        Owner owner = find(id).orElseThrow();
        owner.announce(heard);
        if (owner.isBehind()) {
            behind.add(owner);
        }
    }

    /// Owners that are up, and announced newer entries than are known here.
    public Collection<Owner> behind() {
        behind.removeIf(owner -> !owner.isBehind() || !knownPeers.state(owner.id()).isUp());
        return behind;
    }

    /// A hash of all owner state that affects lookups. It is equal on peers that give the same
    /// answers.
    public long fingerprint() {
        return othersFingerprint
                + Owner.fingerprint(
                        self(), own.stateVersion(), Owner.CURRENT, VerificationResult.NONE);
    }

    /// Applies another peer's state of an owner, if it is newer.
    ///
    /// @return whether its entries were newer
    public boolean take(Owner owner, OwnerState state, long now) {
        StateVersion newer = state.peerSummary().stateVersion();
        boolean isNewer = newer.isAfter(owner.stateVersion());
        if (isNewer) {
            update(owner, () -> owner.replace(state));
        }
        if (isNewer && newer.isLeft()) {
            knownPeers.merge(owner.id(), new Left(new Heartbeat(newer.incarnation(), 0)), now);
        }
        if (newer.equals(owner.stateVersion())) {
            applyVerification(owner, state.verification());
        }
        return isNewer;
    }

    /// Applies an owner's delta.
    public Arrival take(Owner owner, OwnerDelta delta) {
        announce(owner.id(), delta.stateVersion());
        if (!delta.stateVersion().isAfter(owner.stateVersion())) {
            return Arrival.KNOWN;
        }
        if (!owner.hasBaseOf(delta)) {
            return Arrival.GAP;
        }
        update(owner, () -> owner.apply(delta));
        return Arrival.APPLIED;
    }

    /// Applies a verification of an orphaned owner's entries. Returns whether it replaced the
    /// current verification.
    public boolean applyVerification(Owner owner, VerificationResult verification) {
        long before = owner.fingerprint();
        boolean applied = owner.applyVerification(verification);
        if (applied) {
            othersFingerprint += owner.fingerprint() - before;
            publisher.ownerChanged(owner.view());
        }
        return applied;
    }

    /// Removes an owner's entries for good, unless it returns with a new incarnation.
    public void forget(Owner owner, long now) {
        PeerSummary left =
                new PeerSummary(owner.id(), owner.stateVersion().left(), owner.heartbeat());
        take(owner, new OwnerState(left, Map.of(), VerificationResult.NONE), now);
    }

    /// Runs `change`, which returns the changed keys, and updates the fingerprint and the snapshot.
    private void update(Owner owner, Supplier<Set<Key>> change) {
        OwnerView before = owner.view();
        othersFingerprint -= owner.fingerprint();
        Set<Key> keys = change.get();
        owner.follow(knownPeers.state(owner.id()));
        othersFingerprint += owner.fingerprint();
        OwnerView after = owner.view();
        if (!after.stateVersion().equals(before.stateVersion())) {
            publisher.entriesChanged(after, keys);
        }
        // The last condition publishes a new heartbeat of an orphaned owner, since a verification
        // of its entries must refer to its latest heartbeat.
        if (after.phase() != before.phase()
                || after.quarantined() != before.quarantined()
                || after.stateVersion().incarnation() != before.stateVersion().incarnation()
                || (owner.isOrphaned() && after.stateVersion().equals(before.stateVersion()))) {
            publisher.ownerChanged(after);
        }
        if (after.quarantined() && !before.quarantined()) {
            LOG.log(
                    Level.WARNING,
                    "peer {0} has more than {1} entries or {2} bytes of entries; its names are"
                            + " hidden until it is within these limits",
                    owner.id(),
                    Limits.OWNER_ENTRIES,
                    Limits.OWNER_BYTES);
        } else if (before.quarantined() && !after.quarantined()) {
            LOG.log(Level.INFO, "peer {0} is within its limits again", owner.id());
        }
    }

    private void follow(PeerId id, long now) {
        if (knownPeers.find(id).isPresent()) {
            update(others.computeIfAbsent(id, _ -> new Owner(id, now)), Set::of);
        } else {
            Owner reaped = requireNonNull(others.remove(id));
            behind.remove(reaped);
            othersFingerprint -= reaped.fingerprint();
            publisher.ownerDropped(id);
        }
    }
}
