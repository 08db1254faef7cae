package io.epmesh.cli.doctor.report;

import java.util.List;
import java.util.Optional;

/// What `doctor` has found.
///
/// @param callers for a node, one sentence that says which nodes can connect to it
public record Report(List<CheckResult> results, Optional<String> callers) {
    /// A report that is not about a node.
    public static Report of(List<CheckResult> results) {
        return new Report(results, Optional.empty());
    }
}
