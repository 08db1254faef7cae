package io.epmesh.gossip.replica;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.gossip.Beat;
import io.epmesh.gossip.Finding;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Stamp;
import io.epmesh.gossip.WriteOutcome;
import io.epmesh.gossip.entries.Owner;
import io.epmesh.gossip.entries.Owners;
import io.epmesh.gossip.membership.MemberState.Dead;
import io.epmesh.gossip.wire.Message;
import io.epmesh.gossip.wire.Message.Judgement;
import io.epmesh.gossip.wire.Message.OwnerLine;
import io.epmesh.gossip.wire.Message.OwnerState;
import io.epmesh.gossip.wire.Verdict;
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
        Owners owners, OwnerLineMerger lines, Consumer<Message> announce, RandomGenerator random) {
    WriteOutcome forget(PeerId peer, long now) {
        Optional<Owner> known = owners.find(peer);
        if (known.isEmpty()) {
            return new WriteOutcome.Refused("peer %s is not known here".formatted(peer));
        }
        Owner owner = known.get();
        if (owners.members().state(peer).isUp()) {
            return new WriteOutcome.Refused(
                    "peer %s is running. To remove it, run 'epmesh leave' on its host"
                            .formatted(peer));
        }
        if (owner.isOrphaned()) {
            owners.forget(owner, now);
            announce.accept(lines.state(owner, now));
        }
        return new WriteOutcome.Done();
    }

    /// Marks an incarnation as left although its entries are unknown here, so that other peers
    /// forget it too.
    WriteOutcome forget(PeerId peer, long incarnation, Bytes description, long now) {
        Beat beat = new Beat(incarnation, 0);
        if (owners.members().state(peer).isUp()
                || owners.find(peer).filter(Owner::isKnown).isPresent()
                || !owners.members().admit(peer, new Dead(beat), now, now)) {
            return forget(peer, now);
        }
        Owner owner = owners.find(peer).orElseThrow();
        OwnerLine left = new OwnerLine(peer, new Stamp(incarnation, Stamp.LEFT), beat);
        owners.take(owner, new OwnerState(left, Map.of(), Verdict.NONE, description), now);
        announce.accept(lines.state(owner, now));
        return new WriteOutcome.Done();
    }

    void judge(PeerId peer, Beat seen, PMap<Key, Finding> findings) {
        owners.find(peer)
                .filter(owner -> owner.isOrphaned() && owner.beat().equals(seen))
                .ifPresent(owner -> {
                    Verdict last = owner.verdict();
                    if (last.at().equals(seen) && last.findings().equals(findings)) {
                        return; // nothing new
                    }
                    // Digests cover the round number but not the check results, so no round number
                    // may be used twice. A random increment avoids reuse after a restart, by a
                    // clone, and for an owner that was dropped and has come back.
                    long round = last.round() + random.nextInt(1, Integer.MAX_VALUE);
                    Verdict verdict = new Verdict(seen, round, owners.self(), findings);
                    if (owners.judge(owner, verdict)) {
                        announce.accept(new Judgement(peer, owner.stamp(), verdict));
                    }
                });
    }
}
