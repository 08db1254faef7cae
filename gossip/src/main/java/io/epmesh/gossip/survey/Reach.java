package io.epmesh.gossip.survey;

/// Which peers a survey asks.
public enum Reach {
    /// The neighbours, which are connected anyway. A large mesh gives a peer about six. If all
    /// peers agree with their neighbours, the whole mesh agrees.
    NEIGHBOURS,
    /// All living peers. Most of them need a new connection.
    MESH
}
