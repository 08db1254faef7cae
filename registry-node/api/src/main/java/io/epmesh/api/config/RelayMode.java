package io.epmesh.api.config;

/// Selects which node lookups are answered with a port of the relay instead of the node's own port.
/// Lookups for the virtual host of `mesh-host` are always relayed.
public enum RelayMode {
    OFF,
    /// Lookups by nodes that use `epmesh_epmd`.
    MODULE,
    /// Lookups by all nodes, on any host.
    ALL
}
