package io.epmesh.gossip.discovery;

import java.util.List;
import java.util.Optional;

/// The state of a peer's network, for an operator.
///
/// @param problems what keeps the peer from finding others
/// @param otherKeys the addresses of the hosts that have recently used a different mesh key
/// @param stack the custom JGroups stack; empty if the default stack is used
public record NetworkReport(
        List<JoinProblem> problems, List<String> otherKeys, Optional<Stack> stack) {
    /// The report of the default stack when nothing is wrong.
    public static final NetworkReport EMPTY = of(List.of());

    public NetworkReport {
        problems = List.copyOf(problems);
        otherKeys = List.copyOf(otherKeys);
    }

    /// A report that has only these problems.
    public static NetworkReport of(List<JoinProblem> problems) {
        return new NetworkReport(problems, List.of(), Optional.empty());
    }

    /// A JGroups stack that runs.
    ///
    /// @param protocols their names, the transport first
    /// @param view the peer ids in JGroups' view, the coordinator first; empty before the first
    /// @param ignored the settings and protocols that have no effect
    public record Stack(List<String> protocols, List<String> view, List<JoinProblem> ignored) {
        public Stack {
            protocols = List.copyOf(protocols);
            view = List.copyOf(view);
            ignored = List.copyOf(ignored);
        }
    }
}
