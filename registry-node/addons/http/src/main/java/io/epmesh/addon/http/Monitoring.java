package io.epmesh.addon.http;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// The health of the peer itself. Called on the threads `http` and `metrics`; must not block.
public interface Monitoring {
    /// {@return whether the EPMD port answers a new connection, within about a second}
    CompletionStage<Boolean> isReady();

    /// {@return the metrics in Prometheus' text format, within about a second}
    CompletionStage<String> metrics();

    /// {@return the `address:port` of the name server; empty if it does not run}
    Optional<String> dns();

    String meshName();
}
