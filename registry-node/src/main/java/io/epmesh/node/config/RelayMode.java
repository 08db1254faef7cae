package io.epmesh.node.config;

/// Which lookups lead through the relay. Lookups of the mesh host always do.
public enum RelayMode {
    OFF,
    /// Lookups by nodes that use `epmesh_epmd`.
    MODULE,
    /// Lookups by all nodes, on any host.
    ALL
}
