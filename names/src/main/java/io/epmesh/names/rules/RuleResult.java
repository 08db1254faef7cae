package io.epmesh.names.rules;

import io.epmesh.gossip.WriteOutcome;
import java.util.List;
import java.util.Optional;

/// The result of a request for a rule, or of a fix.
///
/// @param outcome whether the rule was written, was not, or may have been
/// @param remarks what a written rule does not do yet; empty for the other outcomes
/// @param report empty for the other outcomes, and from older peers
public record RuleResult(WriteOutcome outcome, List<Remark> remarks, Optional<Report> report) {
    public RuleResult {
        remarks = outcome instanceof WriteOutcome.Done ? List.copyOf(remarks) : List.of();
        report = outcome instanceof WriteOutcome.Done ? report : Optional.empty();
    }

    /// Which rules have changed.
    ///
    /// @param rule the new one, if one was made
    /// @param removed how many were ended, replaced or reduced
    /// @param remaining the wider rules that still apply between the sides of a fix
    public record Report(Optional<RuleId> rule, int removed, List<Remaining> remaining) {
        public Report {
            remaining = List.copyOf(remaining);
        }
    }

    /// A rule that a fix has left in force.
    ///
    /// @param text describes it for people
    public record Remaining(RuleId rule, String text) {}

    public static RuleResult done(List<Remark> remarks) {
        return new RuleResult(new WriteOutcome.Done(), remarks, Optional.empty());
    }

    public static RuleResult refused(String reason) {
        return new RuleResult(new WriteOutcome.Refused(reason), List.of(), Optional.empty());
    }

    public static RuleResult unknown(String reason) {
        return new RuleResult(new WriteOutcome.Unknown(reason), List.of(), Optional.empty());
    }

    /// What the rule does not do yet.
    ///
    /// @param one a side, the cable's source or the peer that did not answer, depending on the kind
    /// @param other the other side; or the cable's target, or empty
    public record Remark(Kind kind, String one, String other) {
        /// What a remark is about.
        public enum Kind {
            /// There is no cable between the two sides now.
            NO_CABLE,
            /// A cable from an unknown source. It may be between the two sides, but the rule does
            /// not apply to it.
            UNATTRIBUTED,
            /// A peer did not report its cables.
            SILENT,
            /// The relay of a peer is too old to follow the rule exactly.
            OLD_RELAY
        }
    }
}
