package io.epmesh.gossip.status;

import java.time.Duration;

/// Process statistics that a peer sends, with its digest, in answer to a status query.
///
/// @param uptimeMillis since the peer's process was started
/// @param residentBytes resident memory; 0 if the system does not report it
/// @param wallMillis the peer's wall clock, since 1970
public record Vitals(long uptimeMillis, long residentBytes, long wallMillis) {
    public Duration uptime() {
        return Duration.ofMillis(uptimeMillis);
    }
}
