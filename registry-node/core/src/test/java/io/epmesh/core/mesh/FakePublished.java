package io.epmesh.core.mesh;

import io.epmesh.names.MeshState;
import io.epmesh.names.watch.NameHistory;
import java.util.List;

/// Shows the mesh as peer 1 sees it. A test calls the listeners itself.
record FakePublished(MeshState mesh, List<SavedPeer> absentSavedPeers, List<Runnable> listeners)
        implements ReplicatedMesh.Published {
    @Override
    public NameHistory history() {
        return NameHistory.begin(1, mesh.table(1));
    }

    @Override
    public Runnable onChange(Runnable changed) {
        listeners.add(changed);
        return () -> listeners.remove(changed);
    }
}
