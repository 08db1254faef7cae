package io.epmesh.testkit;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The rules in force, and the connections through the relays of the mesh.
///
/// @param rules has an element for each pair of each rule
/// @param cables has a connection twice if it passes two relays
/// @param silent the peers that do not answer, so that their cables are missing
public record Cables(List<Rule> rules, List<Cable> cables, List<String> silent) {
    /// Copies the lists.
    public Cables {
        rules = List.copyOf(rules);
        cables = List.copyOf(cables);
        silent = List.copyOf(silent);
    }

    /// What a rule does between two nodes or patterns, which are sorted as plain text.
    ///
    /// @param id as [Cut#id]
    /// @param remaining empty if the rule lasts until it is fixed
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
    public record Effect(Kind kind, Duration latency, Duration jitter) {
        /// From the mildest to the most severe.
        public enum Kind {
            /// The data passes.
            OPEN,
            /// The data is delayed.
            SLOW,
            /// The data is held back.
            STALL,
            /// The connection is reset.
            RESET
        }
    }
}
