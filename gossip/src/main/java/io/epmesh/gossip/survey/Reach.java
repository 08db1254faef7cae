package io.epmesh.gossip.survey;

/// Whom a question about everybody's state goes to.
public enum Reach {
    /// Peers that this one is in touch with anyway. In a large mesh these are about six. If all
    /// peers agree with their neighbours, the whole mesh agrees.
    NEIGHBOURS,
    /// All living peers. Most of them need a new connection.
    MESH
}
