package io.epmesh.testkit;

/// A warning that a new rule did not take effect on some connection or peer.
///
/// @param one a node, or a peer for [Kind#SILENT]
/// @param other the second node, or empty if `one` is a peer
public record Remark(Kind kind, String one, String other) {
    /// The cause of the warning.
    public enum Kind {
        /// The two nodes have no connection through a relay now.
        NO_CABLE,
        /// The relay cannot tell which node opened the cable from `one` to `other`.
        UNATTRIBUTED,
        /// The peer did not confirm the rule.
        SILENT,
        /// A kind of warning from a peer that is newer than this testkit. The log has its JSON.
        UNKNOWN
    }
}
