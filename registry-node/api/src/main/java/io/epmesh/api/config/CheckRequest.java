package io.epmesh.api.config;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/// What the rehearsal of a start needs to know besides the start's own flags and environment.
///
/// @param draft replaces the content of the configuration file
/// @param overrides take precedence over all other sources
/// @param ownPorts the ports of the running peer, which a restart frees
/// @param hasSocket whether systemd passes the EPMD port to the peer
/// @param unitSockets where the service's socket unit listens; empty for any other peer
public record CheckRequest(
        Optional<Draft> draft,
        List<Setting> overrides,
        List<ListenCheck.Port> ownPorts,
        boolean hasSocket,
        List<InetSocketAddress> unitSockets) {
    public CheckRequest {
        overrides = List.copyOf(overrides);
        ownPorts = List.copyOf(ownPorts);
        unitSockets = List.copyOf(unitSockets);
    }

    /// A request that only reads a configuration.
    public static CheckRequest of(Optional<Draft> draft) {
        return new CheckRequest(draft, List.of(), List.of(), false, List.of());
    }
}
