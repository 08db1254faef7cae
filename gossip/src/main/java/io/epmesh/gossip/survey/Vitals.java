package io.epmesh.gossip.survey;

import java.time.Duration;

/// A peer's report about itself. It answers a survey with this and its digest.
///
/// @param uptimeMillis since its process was started
/// @param residentBytes of memory; 0 if the system does not report it
/// @param wallMillis its wall clock, since 1970
public record Vitals(long uptimeMillis, long residentBytes, long wallMillis) {
    public Duration uptime() {
        return Duration.ofMillis(uptimeMillis);
    }
}
