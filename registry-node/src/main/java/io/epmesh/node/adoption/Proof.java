package io.epmesh.node.adoption;

/// Whether a remembered node is still the one that registered.
public enum Proof {
    /// It is: its socket still listens, or it gave the same name and creation.
    PROVEN,
    /// Something is there but does not say who it is: a suspended or busy node, TLS, another
    /// program.
    UNIDENTIFIED,
    /// Neither the system nor the node could be asked: this process is out of descriptors.
    UNCHECKED,
    /// It is not: nothing listens, or something else does.
    NONE
}
