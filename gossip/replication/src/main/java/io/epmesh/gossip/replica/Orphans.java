package io.epmesh.gossip.replica;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.Heartbeat;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.StateVersion;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.membership.PeerState.Dead;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Message.PeerSummary;
import io.epmesh.gossip.wire.Message.VerificationReport;
import io.epmesh.gossip.wire.VerificationResult;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.pcollections.PMap;

/// Handles orphaned entries, whose owning peer is down: publishes the results of their
/// verification, and removes dead owners on request. Owned by the gossip thread.
///
/// @param announce broadcasts a message to all other peers
record Orphans(
        Owners owners,
        PeerSummaryMerger summaries,
        Consumer<Message> announce,
        RandomGenerator random) {
    WriteOutcome forget(PeerId peer, long now) {
        Optional<Owner> known = owners.find(peer);
        if (known.isEmpty()) {
            return new WriteOutcome.Refused("peer %s is not known here".formatted(peer));
        }
        Owner owner = known.get();
        WriteOutcome allowed = checkForget(peer);
        if (allowed instanceof WriteOutcome.Refused) {
            return allowed;
        }
        if (owner.isOrphaned()) {
            owners.forget(owner, now);
            announce.accept(summaries.state(owner, now));
        }
        return new WriteOutcome.Done();
    }

    /// Whether a peer that is known here, or remembered from before a restart, may be forgotten.
    WriteOutcome checkForget(PeerId peer) {
        return owners.knownPeers().state(peer).isUp()
                ? new WriteOutcome.Refused(
                        "peer %s is running. To remove it, run 'epmesh leave' on its host"
                                .formatted(peer))
                : new WriteOutcome.Done();
    }

    /// Marks an incarnation as left although its entries are unknown here, so that other peers
    /// forget it too.
    WriteOutcome forget(PeerId peer, long incarnation, Bytes description, long now) {
        Heartbeat heartbeat = new Heartbeat(incarnation, 0);
        if (owners.knownPeers().state(peer).isUp()
                || owners.find(peer).filter(Owner::isKnown).isPresent()
                || !owners.knownPeers().admit(peer, new Dead(heartbeat), now, now)) {
            return forget(peer, now);
        }
        Owner owner = owners.find(peer).orElseThrow();
        PeerSummary left =
                new PeerSummary(peer, new StateVersion(incarnation, StateVersion.LEFT), heartbeat);
        owners.take(
                owner, new OwnerState(left, Map.of(), VerificationResult.NONE, description), now);
        announce.accept(summaries.state(owner, now));
        return new WriteOutcome.Done();
    }

    void publishVerification(
            PeerId peer, Heartbeat seen, PMap<Key, EntryCheckResult> checkResults) {
        owners.find(peer)
                .filter(owner -> owner.isOrphaned() && owner.heartbeat().equals(seen))
                .ifPresent(owner -> {
                    VerificationResult last = owner.verification();
                    if (last.at().equals(seen) && last.checkResults().equals(checkResults)) {
                        return; // nothing new
                    }
                    // Digests cover the round number but not the check results, so no round number
                    // may be used twice. A random increment avoids reuse after a restart, by a
                    // clone, and for an owner that was dropped and has come back.
                    long round = last.round() + random.nextInt(1, Integer.MAX_VALUE);
                    VerificationResult verification =
                            new VerificationResult(seen, round, owners.self(), checkResults);
                    if (owners.applyVerification(owner, verification)) {
                        announce.accept(
                                new VerificationReport(peer, owner.stateVersion(), verification));
                    }
                });
    }
}
