package io.epmesh.gossip.entries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.Limits;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.membership.PeerState.Alive;
import io.epmesh.gossip.membership.PeerState.Dead;
import io.epmesh.gossip.wire.Arrival;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.OwnerDelta;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;

class OwnersTest {
    private static final PeerId SELF = new PeerId(0, 1);
    private static final PeerId OTHER = new PeerId(0, 2);
    private static final Key X = new Key(1, Bytes.utf8("x"));
    private static final Key Y = new Key(1, Bytes.utf8("y"));
    private static final Bytes V = Bytes.utf8("v");
    private static final long NOW = 1_000_000_000_000L;

    private final Owners owners = owners(SELF);

    @Test
    void take_deltaOnTheCurrentVersion_isApplied() {
        Owner owner = living(owners, new StateVersion(5, 2), Map.of(X, V));
        assertThat(owners.take(owner, delta(5, 2, 3, Map.of(Y, V), List.of(X))))
                .isEqualTo(Arrival.APPLIED);
        assertThat(owner.stateVersion()).isEqualTo(new StateVersion(5, 3));
        assertThat(owner.entries()).isEqualTo(HashTreePMap.singleton(Y, V));
    }

    @Test
    void take_deltaWithAnOlderBase_isApplied() {
        Owner owner = living(owners, new StateVersion(5, 4), Map.of(X, V));
        assertThat(owners.take(owner, delta(5, 2, 6, Map.of(Y, V), List.of())))
                .isEqualTo(Arrival.APPLIED);
        assertThat(owner.stateVersion()).isEqualTo(new StateVersion(5, 6));
    }

    @Test
    void take_deltaOnAnUnknownBase_wantsAPull() {
        Owner owner = living(owners, new StateVersion(5, 2), Map.of(X, V));
        assertThat(owners.take(owner, delta(5, 3, 4, Map.of(Y, V), List.of())))
                .isEqualTo(Arrival.GAP);
        assertThat(owners.take(owner, delta(6, 1, 2, Map.of(Y, V), List.of())))
                .isEqualTo(Arrival.GAP);
        assertThat(owner.stateVersion()).isEqualTo(new StateVersion(5, 2));
        assertThat(owner.entries()).isEqualTo(HashTreePMap.singleton(X, V));
    }

    @Test
    void take_deltaThatIsOld_isIgnored() {
        Owner owner = living(owners, new StateVersion(5, 9), Map.of(X, V));
        assertThat(owners.take(owner, delta(5, 7, 9, Map.of(Y, V), List.of())))
                .isEqualTo(Arrival.KNOWN);
        assertThat(owners.take(owner, delta(4, 9, 99, Map.of(Y, V), List.of())))
                .isEqualTo(Arrival.KNOWN);
        assertThat(owner.stateVersion()).isEqualTo(new StateVersion(5, 9));
        assertThat(owner.entries()).isEqualTo(HashTreePMap.singleton(X, V));
    }

    @Test
    void take_stateOfALowerVersion_isIgnoredForever() {
        Owner owner = living(owners, new StateVersion(5, 9), Map.of(X, V));
        for (StateVersion lower :
                List.of(new StateVersion(5, 9), new StateVersion(5, 8), new StateVersion(4, 99))) {
            owners.take(owner, state(lower, Map.of(Y, V), VerificationResult.NONE), NOW);
            assertThat(owner.entries()).isEqualTo(HashTreePMap.singleton(X, V));
        }
    }

    @Test
    void take_stateOfALaterIncarnation_isNotLivingUntilItIsHeard() {
        Owner owner = living(owners, new StateVersion(5, 9), Map.of(X, V));
        owners.take(
                owner, state(new StateVersion(6, 1), Map.of(Y, V), VerificationResult.NONE), NOW);
        assertThat(owner.isLiving()).isFalse();
        hear(owners, owner, new Heartbeat(6, 1));
        assertThat(owner.isLiving()).isTrue();
    }

    /// A clone starts with the entries of its original, one of which was verified as gone. The new
    /// incarnation discards that verification. This change must be published, or lookups would
    /// still miss the name.
    @Test
    void take_laterIncarnation_discardsVerificationAndPublishesTheChange() {
        Owners all = new Owners(SELF, 7);
        Publisher publisher = all.publisher();
        Owner owner = orphan(all, new StateVersion(5, 2), Map.of(X, V));
        all.applyVerification(owner, verification(5, 1, 1, SELF));
        publisher.publish(HashTreePMap.empty());

        all.take(owner, state(new StateVersion(6, 1), Map.of(X, V), VerificationResult.NONE), NOW);

        assertThat(owner.view().checkResults()).isEmpty();
        assertThat(publisher.publish(HashTreePMap.empty()).orElseThrow().changes().owners())
                .containsExactly(OTHER);
    }

    @Test
    void forget_orphan_leavesNothingUntilALaterIncarnation() {
        Owner owner = orphan(owners, new StateVersion(5, 9), Map.of(X, V));
        owners.forget(owner, NOW);
        assertThat(owner.stateVersion()).isEqualTo(new StateVersion(5, StateVersion.LEFT));
        assertThat(owner.view().phase()).isEqualTo(Phase.LEFT);
        assertThat(owner.entries()).isEmpty();
        owners.take(
                owner, state(new StateVersion(5, 10), Map.of(X, V), VerificationResult.NONE), NOW);
        assertThat(owners.take(owner, delta(5, 9, 10, Map.of(X, V), List.of())))
                .isEqualTo(Arrival.KNOWN);
        hear(owners, owner, new Heartbeat(5, 99));
        assertThat(owner.isLiving()).isFalse();
        assertThat(owner.entries()).isEmpty();
        owners.take(
                owner, state(new StateVersion(6, 1), Map.of(X, V), VerificationResult.NONE), NOW);
        assertThat(owner.view().phase()).isEqualTo(Phase.ORPHANED);
        assertThat(owner.entries()).containsOnlyKeys(X);
    }

    @Test
    void applyVerification_living_isRefused() {
        Owner owner = living(owners, new StateVersion(5, 2), Map.of(X, V));
        assertThat(owners.applyVerification(owner, verification(5, 1, 1, SELF))).isFalse();
    }

    @Test
    void applyVerification_orphan_takesTheHighestVerificationOnly() {
        Owner owner = orphan(owners, new StateVersion(5, 2), Map.of(X, V));
        PeerId higher = new PeerId(0, 9);
        assertThat(owners.applyVerification(owner, verification(5, 1, 2, SELF))).isTrue();
        assertThat(owners.applyVerification(owner, verification(5, 1, 2, SELF)))
                .as("the same")
                .isFalse();
        assertThat(owners.applyVerification(owner, verification(5, 1, 1, higher)))
                .as("lower round")
                .isFalse();
        assertThat(owners.applyVerification(owner, verification(5, 1, 2, higher)))
                .as("higher verifier")
                .isTrue();
        assertThat(owners.applyVerification(owner, verification(5, 2, 1, SELF)))
                .as("later heartbeat")
                .isTrue();
        assertThat(owners.applyVerification(owner, verification(5, 1, 9, higher)))
                .as("earlier heartbeat")
                .isFalse();
        assertThat(owner.verification()).isEqualTo(verification(5, 2, 1, SELF));
    }

    @Test
    void applyVerification_ofAnotherIncarnation_isRefused() {
        Owner owner = orphan(owners, new StateVersion(5, 2), Map.of(X, V));
        assertThat(owners.applyVerification(owner, verification(4, 1, 2, SELF))).isFalse();
        assertThat(owners.applyVerification(owner, verification(6, 1, 2, SELF))).isFalse();
    }

    @Test
    void verification_ofOwnerHeardAgain_isVoid() {
        Owner owner = orphan(owners, new StateVersion(5, 2), Map.of(X, V));
        owners.applyVerification(owner, verification(5, 1, 1, SELF));
        hear(owners, owner, new Heartbeat(5, 1_000));
        assertThat(owner.isLiving()).isTrue();
        assertThat(owner.verification()).isEqualTo(VerificationResult.NONE);
        assertThat(owner.view().checkResults()).isEmpty();
    }

    @Test
    void verification_inAStateOfEqualVersion_isApplied() {
        Owner owner = orphan(owners, new StateVersion(5, 2), Map.of(X, V));
        owners.take(
                owner, state(owner.stateVersion(), Map.of(X, V), verification(5, 1, 3, SELF)), NOW);
        assertThat(owner.view().checkResults())
                .isEqualTo(HashTreePMap.singleton(X, EntryCheckResult.GONE));
    }

    @Test
    void revive_withNewerEntriesAnnounced_waitsForThem() {
        Owner owner = orphan(owners, new StateVersion(5, 2), Map.of(X, V));
        owner.announce(new StateVersion(5, 3));
        hear(owners, owner, new Heartbeat(5, 1_000));
        assertThat(owner.isLiving()).isFalse();
        assertThat(owners.take(owner, delta(5, 2, 3, Map.of(), List.of())))
                .isEqualTo(Arrival.APPLIED);
        assertThat(owner.isLiving()).isTrue();
    }

    @Test
    void replace_byALowerVersion_throws() {
        Owner owner = orphan(owners, new StateVersion(5, 2), Map.of(X, V));
        assertThatThrownBy(() ->
                        owner.replace(
                                state(new StateVersion(5, 2), Map.of(), VerificationResult.NONE)))
                .hasMessageContaining("stamp: ");
    }

    @Test
    void take_stateBeyondTheLimits_isQuarantinedWholeAndComesBack() {
        Owner owner = living(owners, new StateVersion(5, 2), Map.of(X, V));
        owners.take(owner, state(new StateVersion(5, 3), tooMany(), VerificationResult.NONE), NOW);
        assertThat(owner.view())
                .returns(true, OwnerView::quarantined)
                .returns(Phase.LIVING, OwnerView::phase)
                .returns(new StateVersion(5, 3), OwnerView::stateVersion);
        assertThat(owner.entries()).isEmpty();
        assertThat(owner.peerSummary(Set.of(), 0).is(Message.Mark.QUARANTINED)).isTrue();
        owners.take(
                owner, state(new StateVersion(5, 4), Map.of(Y, V), VerificationResult.NONE), NOW);
        assertThat(owner.view().quarantined()).isFalse();
        assertThat(owner.entries()).containsOnlyKeys(Y);
    }

    @Test
    void take_stateOfTooManyBytes_isQuarantined() {
        Map<Key, Bytes> entries = new HashMap<>();
        Bytes large = Bytes.copyOf(new byte[Limits.VALUE_BYTES]);
        while ((long) entries.size() * Limits.VALUE_BYTES <= Limits.OWNER_BYTES) {
            entries.put(new Key(1, Bytes.utf8("n" + entries.size())), large);
        }
        Owner owner = orphan(owners, new StateVersion(5, 2), entries);
        assertThat(owner.view().quarantined()).isTrue();
        assertThat(owner.entries()).isEmpty();
    }

    @Test
    void take_deltaBeyondTheLimits_quarantinesAndNoDeltaBringsItBack() {
        Owner owner = living(owners, new StateVersion(5, 2), Map.of(X, V));
        assertThat(owners.take(owner, delta(5, 2, 3, tooMany(), List.of())))
                .isEqualTo(Arrival.APPLIED);
        assertThat(owner.view().quarantined()).isTrue();
        assertThat(owner.entries()).isEmpty();
        OwnerDelta fewer = delta(5, 3, 4, Map.of(), List.copyOf(tooMany().keySet()));
        assertThat(owners.take(owner, fewer)).as("a pull is wanted").isEqualTo(Arrival.GAP);
        assertThat(owner.view().quarantined()).isTrue();
    }

    @Test
    void take_ownerQuarantinedByTheSender_isQuarantinedHereToo() {
        Owner owner = living(owners, new StateVersion(5, 2), Map.of(X, V));
        Owners others = owners(SELF);
        Owner seen = orphan(others, new StateVersion(5, 3), tooMany());
        owners.take(
                owner,
                new OwnerState(
                        seen.peerSummary(Set.of(), 0), seen.entries(), VerificationResult.NONE),
                NOW);
        assertThat(owner.view().quarantined()).isTrue();
        assertThat(owner.stateVersion()).isEqualTo(new StateVersion(5, 3));
        assertThat(owner.entries()).isEmpty();
    }

    @Test
    void fingerprint_ofPeersThatHoldTheSame_isEqual() {
        Owners others = new Owners(OTHER, 7);
        living(owners, OTHER, new StateVersion(7, 1), Map.of());
        living(others, SELF, new StateVersion(7, 1), Map.of());
        assertThat(owners.fingerprint()).isEqualTo(others.fingerprint());
    }

    @Test
    void fingerprint_ofPhaseVersionAndVerification_tellsThemApart() {
        Owner owner = living(owners, new StateVersion(5, 2), Map.of(X, V));
        Map<Long, String> seen = new HashMap<>();
        seen.put(owners.fingerprint(), "living");
        owners.knownPeers().merge(OTHER, new Dead(owner.heartbeat()), NOW);
        seen.put(owners.fingerprint(), "orphaned");
        owners.applyVerification(owner, verification(5, 1, 1, SELF));
        seen.put(owners.fingerprint(), "judged");
        owners.take(
                owner, state(new StateVersion(5, 3), Map.of(X, V), VerificationResult.NONE), NOW);
        seen.put(owners.fingerprint(), "newer");
        owners.take(owner, state(new StateVersion(5, 4), tooMany(), VerificationResult.NONE), NOW);
        seen.put(owners.fingerprint(), "quarantined");
        owners.forget(owner, NOW);
        seen.put(owners.fingerprint(), "left");
        assertThat(seen).hasSize(6);
    }

    private static Map<Key, Bytes> tooMany() {
        Map<Key, Bytes> entries = new HashMap<>();
        for (int i = 0; i <= Limits.OWNER_ENTRIES; i++) {
            entries.put(new Key(1, Bytes.utf8("n" + i)), Bytes.EMPTY);
        }
        return entries;
    }

    private static Owners owners(PeerId self) {
        return new Owners(self, 7);
    }

    private static Owner living(Owners owners, StateVersion stateVersion, Map<Key, Bytes> entries) {
        return living(owners, OTHER, stateVersion, entries);
    }

    private static Owner living(
            Owners owners, PeerId id, StateVersion stateVersion, Map<Key, Bytes> entries) {
        Owner owner = orphan(owners, id, stateVersion, entries);
        hear(owners, owner, new Heartbeat(stateVersion.incarnation(), 11));
        assertThat(owner.isLiving()).isTrue();
        return owner;
    }

    private static Owner orphan(Owners owners, StateVersion stateVersion, Map<Key, Bytes> entries) {
        return orphan(owners, OTHER, stateVersion, entries);
    }

    private static Owner orphan(
            Owners owners, PeerId id, StateVersion stateVersion, Map<Key, Bytes> entries) {
        Dead dead = new Dead(new Heartbeat(stateVersion.incarnation(), 10));
        owners.knownPeers().admit(id, dead, NOW, NOW);
        owners.knownPeers().merge(id, dead, NOW);
        Owner owner = owners.find(id).orElseThrow();
        owners.take(owner, state(stateVersion, entries, VerificationResult.NONE), NOW);
        assertThat(owner.isOrphaned()).isTrue();
        return owner;
    }

    private static OwnerDelta delta(
            long incarnation, long base, long version, Map<Key, Bytes> puts, List<Key> removed) {
        return new OwnerDelta(incarnation, base, version, puts, removed);
    }

    private static OwnerState state(
            StateVersion stateVersion, Map<Key, Bytes> entries, VerificationResult verification) {
        PeerSummary peerSummary =
                new PeerSummary(
                        OTHER,
                        stateVersion,
                        Set.of(),
                        new Heartbeat(stateVersion.incarnation(), 10),
                        stateVersion.version(),
                        0,
                        verification.withoutCheckResults());
        return new OwnerState(peerSummary, entries, verification);
    }

    private static VerificationResult verification(
            long incarnation, long heartbeat, long round, PeerId verifier) {
        return new VerificationResult(
                new Heartbeat(incarnation, heartbeat),
                round,
                verifier,
                HashTreePMap.singleton(X, EntryCheckResult.GONE));
    }

    private static void hear(Owners owners, Owner owner, Heartbeat heartbeat) {
        owners.knownPeers().merge(owner.id(), new Alive(heartbeat), NOW);
    }
}
