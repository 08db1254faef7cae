package io.epmesh.chaos.scenes;

import java.time.Duration;
import java.util.Optional;

/// The result of one call.
///
/// @param network the network of its connection; empty for `pang`
record Outcome(Optional<Network> network, Duration time) {
    boolean isConnected() {
        return network.isPresent();
    }

    @Override
    public String toString() {
        String result = network.map(it -> "connects over " + it).orElse("gets pang");
        return "%s after %d ms".formatted(result, time.toMillis());
    }
}
