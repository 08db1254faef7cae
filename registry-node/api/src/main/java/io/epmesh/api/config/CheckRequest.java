package io.epmesh.api.config;

import java.util.List;
import java.util.Optional;

/// What the rehearsal of a start needs to know besides the start's own flags and environment.
///
/// @param draft replaces the content of the configuration file
/// @param overrides take precedence over all other sources
/// @param ownPorts the ports of the running peer, which a restart frees
/// @param hasSocket whether systemd passes the EPMD port to the peer
public record CheckRequest(
        Optional<Draft> draft,
        List<Setting> overrides,
        List<ListenCheck.Port> ownPorts,
        boolean hasSocket) {
    public CheckRequest {
        overrides = List.copyOf(overrides);
        ownPorts = List.copyOf(ownPorts);
    }

    /// A request that only reads a configuration.
    public static CheckRequest of(Optional<Draft> draft) {
        return new CheckRequest(draft, List.of(), List.of(), false);
    }
}
