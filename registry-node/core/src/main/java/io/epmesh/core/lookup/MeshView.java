package io.epmesh.core.lookup;

import io.epmesh.names.PeerDescription;
import io.epmesh.names.watch.NameHistory;
import java.util.List;

/// What the peer knows of the mesh, for DNS and the hosts file. Any thread may call; nothing
/// blocks.
public interface MeshView {
    /// {@return the current name table and its recent changes}
    NameHistory history();

    /// {@return whether the peer has joined, so that the names cover the whole mesh}
    boolean hasJoined();

    /// {@return the peers that were known before this peer restarted, and are not in the name
    /// table}
    List<PeerDescription> absentPeers();
}
