package io.epmesh.simulator;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.mappings.Mappings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Records the mappings of all running peers at one moment, and checks a later answer of one peer
/// against them: see [Invariant#WARNS_IF_BEHIND].
final class WarningOracle {
    private final List<SimulatedPeer> peers;
    private final List<Copy> copies;

    private record Copy(SimulatedPeer holder, long run, Mappings mappings) {}

    WarningOracle(List<SimulatedPeer> peers) {
        this.peers = peers;
        this.copies =
                peers.stream()
                        .filter(SimulatedPeer::isRunning)
                        .map(it -> new Copy(it, it.run(), mappings(it)))
                        .toList();
    }

    /// @param warned the peers that the caller was warned about
    void check(SimulatedPeer asked, Set<PeerId> warned) {
        for (Copy copy : copies) {
            SimulatedPeer holder = copy.holder();
            long lacking = mappings(asked).difference(copy.mappings().versionVector()).ahead();
            if (lacking > 0
                    && holder.run() == copy.run()
                    && isMember(holder, asked)
                    && !warned.contains(holder.id())) {
                throw new Violation(
                        Invariant.WARNS_IF_BEHIND,
                        "%s lacks %d writes that %s had, and does not warn",
                        asked,
                        lacking,
                        holder);
            }
        }
    }

    /// Whether `asked` knows `holder` as a peer, and no other host shares its id. A clone and its
    /// original count as one peer until they notice each other, and either of them may answer.
    private boolean isMember(SimulatedPeer holder, SimulatedPeer asked) {
        return Optional.ofNullable(asked.shown().owners().get(holder.id()))
                        .filter(it -> it.phase() != Snapshot.Phase.LEFT)
                        .isPresent()
                && peers.stream()
                        .filter(it -> it != holder)
                        .flatMap(it ->
                                Stream.concat(
                                        Stream.of(it.id()),
                                        it.previousIdentity().stream().map(run -> run.peer())))
                        .noneMatch(holder.id()::equals);
    }

    private static Mappings mappings(SimulatedPeer peer) {
        return peer.running().orElseThrow().mappings();
    }
}
