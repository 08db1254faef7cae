package io.epmesh.addon.dns.hosts;

import java.util.Optional;

/// The state of a question that is checked in the background.
enum Answer {
    YES,
    NO,
    PENDING;

    /// @param result empty while the check runs
    static Answer of(Optional<Boolean> result) {
        return result.map(it -> it ? YES : NO).orElse(PENDING);
    }
}
