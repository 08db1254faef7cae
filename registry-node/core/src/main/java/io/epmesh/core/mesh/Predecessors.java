package io.epmesh.core.mesh;

import io.epmesh.gossip.Changes;
import io.epmesh.gossip.EntryCheckResult;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.Snapshot;
import io.epmesh.gossip.Snapshot.OwnerView;
import io.epmesh.gossip.Snapshot.Phase;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.PublishedNode;
import io.epmesh.names.table.NameTable;
import java.util.List;
import java.util.Set;

/// Finds this peer's predecessors: orphaned peers that are former identities of the same host. A
/// host that loses its data directory, as a container does, comes back under a new id. Its old id
/// would stay for a day, and each of its nodes would conflict with its own old entry.
///
/// An orphaned peer with this peer's host name and gossip address is a predecessor. If only one of
/// the two is equal, it may be another host behind a partition. It then counts only if it started
/// earlier and all its nodes were withdrawn, so that a wrong guess only forces it to take a new id.
/// A peer that has reported this peer as a duplicate of its host name ran at the same time, so it
/// is on another host.
final class Predecessors {
    private Predecessors() {}

    /// The predecessors among the owners that have changed.
    static List<PeerId> find(NameTable table, Changes changes) {
        PeerId self = table.snapshot().self();
        boolean hasMoved =
                changes.entries().getOrDefault(self, Set.of()).contains(PeerDescription.KEY);
        Set<PeerId> changed = hasMoved ? table.descriptions().keySet() : changes.owners();
        return changed.stream().filter(id -> isPredecessor(id, table)).toList();
    }

    private static boolean isPredecessor(PeerId id, NameTable table) {
        Snapshot snapshot = table.snapshot();
        OwnerView self = snapshot.owners().get(snapshot.self());
        OwnerView other = snapshot.owners().get(id);
        PeerDescription ours = table.descriptions().get(snapshot.self());
        PeerDescription theirs = table.descriptions().get(id);
        if (self == null
                || other == null
                || ours == null
                || theirs == null
                || other.phase() != Phase.ORPHANED) {
            return false;
        }
        boolean sameName =
                ours.hosts().getFirst().equals(theirs.hosts().getFirst())
                        && ours.epmdPort() == theirs.epmdPort();
        boolean sameAddress = ours.gossipAddress().equals(theirs.gossipAddress());
        if (sameName && sameAddress) {
            return true;
        }
        return (sameName || sameAddress)
                && !theirs.sameNamePeers().contains(snapshot.self())
                && other.heartbeat().incarnation() < self.heartbeat().incarnation()
                && hasNoNodeLeft(other);
    }

    private static boolean hasNoNodeLeft(OwnerView orphan) {
        return orphan.entries().keySet().stream()
                .filter(key -> key.kind() == PublishedNode.KIND)
                .allMatch(key -> orphan.checkResults().get(key) == EntryCheckResult.GONE);
    }
}
