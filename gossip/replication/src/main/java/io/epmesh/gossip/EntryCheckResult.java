package io.epmesh.gossip;

/// The result of checking an orphaned entry, which is an entry whose owning peer is down.
public enum EntryCheckResult {
    /// The entry proved to be correct.
    PROVEN,
    /// Something accepts connections at the entry's address, but its identity is unknown.
    ACCEPTS,
    /// The entry could not be confirmed, and is withdrawn.
    GONE
}
