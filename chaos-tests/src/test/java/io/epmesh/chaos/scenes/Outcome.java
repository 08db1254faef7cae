package io.epmesh.chaos.scenes;

import java.time.Duration;
import java.util.Optional;

/// The result of one call.
///
/// @param network the network of its connection; empty for `pang`
/// @param host the name of the host on which the answering node runs; empty for `pang`
record Outcome(Optional<Network> network, Optional<String> host, Duration time) {
    boolean isConnected() {
        return network.isPresent();
    }

    /// Whether the target has answered, and not a copy with the same name on the other host.
    boolean isAnswerOf(Target target) {
        return host.equals(Optional.of("h" + target.host()));
    }

    boolean isAt(Place place) {
        return host.equals(Optional.of("h" + place.host()))
                && network.equals(Optional.of(place.network()));
    }

    @Override
    public String toString() {
        String result =
                network.map(it ->
                                "connects to a node on %s over %s"
                                        .formatted(host.orElseThrow(), it))
                        .orElse("gets pang");
        return "%s after %d ms".formatted(result, time.toMillis());
    }
}
