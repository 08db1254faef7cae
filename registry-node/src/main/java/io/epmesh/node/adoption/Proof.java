package io.epmesh.node.adoption;

/// Whether a recorded node is still the one that registered.
public enum Proof {
    /// The same node: its socket still listens, or it reported the same name and creation.
    PROVEN,
    /// Something listens but does not identify itself: a suspended or busy node, TLS, or another
    /// program.
    UNIDENTIFIED,
    /// No check was possible, because this process is out of descriptors.
    UNCHECKED,
    /// Not the same node: nothing listens, or something else does.
    NONE
}
