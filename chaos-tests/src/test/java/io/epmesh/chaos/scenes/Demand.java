package io.epmesh.chaos.scenes;

import java.util.Optional;
import java.util.Set;

/// That a call must connect.
///
/// @param networks those that it may take
/// @param reason for the message of a failure
record Demand(Set<Network> networks, String reason) {
    boolean isMetBy(Optional<Network> connection) {
        return connection.filter(networks::contains).isPresent();
    }
}
