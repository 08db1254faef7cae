package io.epmesh.core.lookup;

import io.epmesh.names.MeshState;
import io.epmesh.names.PeerDescription;
import io.epmesh.names.table.NameTable;
import io.epmesh.names.watch.NameHistory;
import java.util.List;

/// The mesh as peer 1 sees it, set by a test.
public final class FakeView implements MeshView {
    public final MeshState mesh = new MeshState();
    public volatile boolean isJoined = true;
    public volatile List<PeerDescription> absent = List.of();
    private volatile NameHistory names = NameHistory.begin(1, NameTable.empty(MeshState.id(1)));

    /// Makes the test's changes to [#mesh] visible through [#history].
    public FakeView publish() {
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
