package io.epmesh.api.report;

import java.util.List;

/// Why a peer may lack changes that were made on other hosts. It comes with the answer to a write
/// or a listing, as a warning.
///
/// @param caughtUp whether the peer has received another one's state since its start
/// @param unreached the hosts of the members whose changes it may lack; if it knows no member, the
///   items of `join` that fail
public record Staleness(boolean caughtUp, List<String> unreached) {
    private static final int MAX_NAMED = 8;

    public Staleness {
        unreached = List.copyOf(unreached);
    }

    /// {@return the warning, in one line}
    public String sentence() {
        if (caughtUp) {
            return ("this peer cannot reach %s. Changes made there may be missing here, and may"
                            + " still win. If a host is gone for good, run 'epmesh forget HOST'.")
                    .formatted(hosts());
        }
        return ("this peer has not caught up since it started%s. Changes made on other hosts may"
                        + " be missing here, and may still win. See 'epmesh doctor'.")
                .formatted(unreached.isEmpty() ? "" : ", and cannot reach " + hosts());
    }

    private String hosts() {
        int more = unreached.size() - MAX_NAMED;
        return more > 0
                ? "%s and %d more"
                        .formatted(String.join(", ", unreached.subList(0, MAX_NAMED)), more)
                : String.join(", ", unreached);
    }
}
