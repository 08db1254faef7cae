package io.epmesh.chaos.scenes;

import java.util.Optional;
import java.util.Set;

/// The requirement that a call connects.
///
/// @param networks the networks that the connection may use
/// @param reason why the call must connect, for the failure message
record Demand(Set<Network> networks, String reason) {
    boolean isMetBy(Optional<Network> connection) {
        return connection.filter(networks::contains).isPresent();
    }
}
