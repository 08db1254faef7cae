package io.epmesh.node.dns;

import io.epmesh.names.MeshState;
import io.epmesh.names.NameHistory;
import io.epmesh.names.NameTable;
import io.epmesh.names.PeerDescription;
import java.util.List;

/// The mesh as peer 1 sees it, set by a test.
final class FakeView implements PeerDns.View {
    final MeshState mesh = new MeshState();
    volatile boolean isJoined = true;
    volatile List<PeerDescription> absent = List.of();
    private volatile NameHistory names = NameHistory.begin(1, NameTable.empty(MeshState.id(1)));

    /// Shows what the test has changed in [#mesh].
    FakeView publish() {
        NameHistory before = names;
        names = before.next(mesh.publish(before.table(), 1));
        return this;
    }

    @Override
    public NameHistory history() {
        return names;
    }

    @Override
    public boolean hasJoined() {
        return isJoined;
    }

    @Override
    public List<PeerDescription> absentPeers() {
        return absent;
    }
}
