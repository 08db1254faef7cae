package io.epmesh.names.cuts;

import io.epmesh.gossip.WriteOutcome;
import java.util.List;

/// The result of an order for cables.
///
/// @param outcome whether the order was written, was not, or may have been
/// @param remarks what a written order does not do yet; empty for the other outcomes
public record CutResult(WriteOutcome outcome, List<Remark> remarks) {
    public CutResult {
        remarks = outcome instanceof WriteOutcome.Done ? List.copyOf(remarks) : List.of();
    }

    public static CutResult done(List<Remark> remarks) {
        return new CutResult(new WriteOutcome.Done(), remarks);
    }

    public static CutResult refused(String reason) {
        return new CutResult(new WriteOutcome.Refused(reason), List.of());
    }

    public static CutResult unknown(String reason) {
        return new CutResult(new WriteOutcome.Unknown(reason), List.of());
    }

    /// What the order does not do yet.
    ///
    /// @param one a side, the cable's source or the peer that did not answer, depending on the kind
    /// @param other the other side; or the cable's target, or empty
    public record Remark(Kind kind, String one, String other) {
        /// What a remark is about.
        public enum Kind {
            /// There is no cable between the two sides now.
            NO_CABLE,
            /// A cable from an unknown source. It may be between the two sides, but the order does
            /// not apply to it.
            UNATTRIBUTED,
            /// A peer did not report its cables.
            SILENT
        }
    }
}
