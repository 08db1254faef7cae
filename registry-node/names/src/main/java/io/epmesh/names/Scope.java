package io.epmesh.names;

/// Selects which node names a listing includes.
public enum Scope {
    /// The names from all hosts of the mesh.
    MESH,
    /// Only the names on this peer's host.
    LOCAL
}
