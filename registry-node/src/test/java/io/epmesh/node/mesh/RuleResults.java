package io.epmesh.node.mesh;

import io.epmesh.gossip.WriteOutcome;
import io.epmesh.names.rules.RuleResult;
import java.util.List;
import java.util.Optional;

/// Results without a report, for a [FakeMesh] to return.
public final class RuleResults {
    private RuleResults() {}

    public static RuleResult done(List<RuleResult.RuleWarning> warnings) {
        return new RuleResult(new WriteOutcome.Done(), warnings, Optional.empty());
    }

    public static RuleResult unknown(String reason) {
        return new RuleResult(new WriteOutcome.Unknown(reason), List.of(), Optional.empty());
    }
}
