package io.epmesh.names;

/// Selects the names of a listing.
public enum Scope {
    /// All names.
    MESH,
    /// Only those of this peer's host.
    LOCAL
}
