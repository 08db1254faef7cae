package io.epmesh.node.lookup;

import io.epmesh.names.PeerDescription;
import io.epmesh.names.watch.NameHistory;
import java.util.List;

/// What the peer knows of the mesh, for DNS and the hosts file. Any thread may call; nothing
/// blocks.
public interface MeshView {
    /// {@return the newest names}
    NameHistory history();

    /// {@return whether the peer has joined, so that the names cover the whole mesh}
    boolean hasJoined();

    /// {@return the peers that an earlier run knew, and that the names lack}
    List<PeerDescription> absentPeers();
}
