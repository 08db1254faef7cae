package io.epmesh.gossip.status;

/// Which peers a status query asks.
public enum Reach {
    /// Only this peer's neighbours, to which it is connected anyway. In a large mesh a peer has
    /// about six. If all peers agree with their neighbours, the whole mesh agrees.
    NEIGHBOURS,
    /// All living peers. Those that are not neighbours are asked by a broadcast first.
    MESH
}
