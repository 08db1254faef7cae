package io.epmesh.testkit;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// The active fault rules, and the cables: the node connections that pass through the mesh's
/// relays.
///
/// @param rules one element for each pair of nodes or patterns in each rule
/// @param cables the connections; a connection that passes through two relays is listed twice
/// @param silent the peers that did not answer, whose cables are therefore missing
public record Cables(List<Rule> rules, List<Cable> cables, List<String> silent) {
    /// Copies the lists.
    public Cables {
        rules = List.copyOf(rules);
        cables = List.copyOf(cables);
        silent = List.copyOf(silent);
    }

    /// The effect of a rule on one pair of nodes or patterns. `low` sorts before `high` as plain
    /// text.
    ///
    /// @param id the rule's id, as in [Cut#id]
    /// @param remaining the time until the rule expires; empty if it lasts until it is removed
    public record Rule(
            Optional<String> id,
            String low,
            String high,
            Effect lowToHigh,
            Effect highToLow,
            Optional<Duration> remaining) {}

    /// A connection that the node `source` opened to the node `target`.
    ///
    /// @param relay the host whose relay carries it
    public record Cable(
            String relay,
            String source,
            String target,
            State state,
            Effect toTarget,
            Effect toSource,
            Duration age,
            long bytesToTarget,
            long bytesToSource) {}

    /// Which ends of a cable are connected.
    public enum State {
        /// The target is not connected yet.
        WAITING,
        /// Both ends are connected.
        JOINED,
        /// One end has closed, and the other does not know it yet.
        BROKEN
    }

    /// What happens to the data in one direction. The times are zero except for [Kind#SLOW].
    ///
    /// @param bytesPerSecond the bandwidth limit, if there is one
    public record Effect(
            Kind kind, Duration latency, Duration jitter, OptionalLong bytesPerSecond) {
        /// An effect without a bandwidth limit.
        public Effect(Kind kind, Duration latency, Duration jitter) {
            this(kind, latency, jitter, OptionalLong.empty());
        }

        /// The kinds of effect, from the mildest to the most severe.
        public enum Kind {
            /// The data passes.
            OPEN,
            /// The data is delayed, or its bandwidth is limited.
            SLOW,
            /// The data is held back.
            STALL,
            /// The connection is reset.
            RESET
        }
    }
}
