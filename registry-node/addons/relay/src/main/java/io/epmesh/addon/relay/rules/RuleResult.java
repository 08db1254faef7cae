package io.epmesh.addon.relay.rules;

import io.epmesh.gossip.WriteOutcome;
import java.util.List;
import java.util.Optional;

/// The result of a request to add a fault rule, or to remove rules (a *fix*). Rules act on cables,
/// which are the relayed connections between nodes.
///
/// @param outcome whether the change was written, was refused, or has an unknown outcome
/// @param warnings warnings that the rule may not have its full effect; empty unless it was written
/// @param report which rules changed; [Report#NONE] unless the change was written
public record RuleResult(WriteOutcome outcome, List<RuleWarning> warnings, Report report) {
    public RuleResult {
        warnings = outcome instanceof WriteOutcome.Done ? List.copyOf(warnings) : List.of();
        report = outcome instanceof WriteOutcome.Done ? report : Report.NONE;
    }

    /// Which rules have changed.
    ///
    /// @param rule the new one, if one was made
    /// @param removed how many were ended, replaced or reduced
    /// @param remaining the wider rules that still apply between the sides of a fix
    public record Report(Optional<RuleId> rule, int removed, List<Remaining> remaining) {
        public static final Report NONE = new Report(Optional.empty(), 0, List.of());

        public Report {
            remaining = List.copyOf(remaining);
        }
    }

    /// A rule that a fix has left in force.
    ///
    /// @param text describes it for people
    public record Remaining(RuleId rule, String text) {}

    public static RuleResult refused(String reason) {
        return new RuleResult(new WriteOutcome.Refused(reason), List.of(), Report.NONE);
    }

    /// A warning that a rule may not have its full effect.
    ///
    /// @param one depending on the kind: one side of the rule, the cable's source, or the peer
    ///   concerned
    /// @param other depending on the kind: the rule's other side, the cable's target, or empty
    public record RuleWarning(Kind kind, String one, String other) {
        /// The cause of a warning.
        public enum Kind {
            /// There is no cable between the two sides now.
            NO_CABLE,
            /// A cable from an unknown source. It may be between the two sides, but the rule does
            /// not apply to it.
            UNATTRIBUTED,
            /// A peer did not report its cables.
            SILENT
        }
    }
}
