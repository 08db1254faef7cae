package io.epmesh.gossip;

/// The result of verifying an orphaned entry.
public enum Finding {
    /// The entry proved to be correct.
    PROVEN,
    /// Something answers there, but its identity is unknown.
    ACCEPTS,
    /// The entry could not be confirmed, and is withdrawn.
    GONE
}
