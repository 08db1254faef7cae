package io.epmesh.node.report;

import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.node.disk.UnwrittenFile;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Whether a peer knows enough of the mesh for nodes to rely on its answers.
///
/// @param joined whether the peer holds another one's state, or has nobody to wait for
/// @param problems what keeps it from finding others
/// @param hostsPending whether the hosts file may still lack the hosts that were requested
/// @param hostsOmitted how many hosts the file has no room for
/// @param unwritten the files that it cannot write; older peers name none
/// @param refused the nodes that it has just refused; older peers name none
/// @param hostIsNew whether the nodes of other hosts may not resolve this host yet: see
///   `Introduction`. Older peers say no
/// @param mistakes what keeps its nodes from connecting; older peers name none
public record Readiness(
        boolean joined,
        List<JoinProblem> problems,
        boolean hostsPending,
        int hostsOmitted,
        List<UnwrittenFile> unwritten,
        List<RefusedNode> refused,
        boolean hostIsNew,
        List<Mistake> mistakes) {
    public Readiness {
        problems = List.copyOf(problems);
        unwritten = List.copyOf(unwritten);
        refused = List.copyOf(refused);
        mistakes = List.copyOf(mistakes);
    }

    /// The readiness of a peer on a known host that names no refused node.
    public Readiness(
            boolean joined,
            List<JoinProblem> problems,
            boolean hostsPending,
            int hostsOmitted,
            List<UnwrittenFile> unwritten) {
        this(joined, problems, hostsPending, hostsOmitted, unwritten, List.of(), false, List.of());
    }

    /// The readiness of a peer that names no unwritten file.
    public Readiness(
            boolean joined, List<JoinProblem> problems, boolean hostsPending, int hostsOmitted) {
        this(joined, problems, hostsPending, hostsOmitted, List.of());
    }

    /// {@return this readiness with these refused nodes}
    public Readiness with(List<RefusedNode> nodes) {
        return new Readiness(
                joined,
                problems,
                hostsPending,
                hostsOmitted,
                unwritten,
                nodes,
                hostIsNew,
                mistakes);
    }

    /// {@return this readiness with these mistakes}
    public Readiness withMistakes(List<Mistake> reported) {
        return new Readiness(
                joined,
                problems,
                hostsPending,
                hostsOmitted,
                unwritten,
                refused,
                hostIsNew,
                reported);
    }

    /// {@return this readiness, for a host that is new to the mesh}
    public Readiness onNewHost() {
        return new Readiness(
                joined, problems, hostsPending, hostsOmitted, unwritten, refused, true, mistakes);
    }

    /// {@return whether the peer has joined, and the nodes of other hosts can resolve its host}
    public boolean isReachable() {
        return joined && !hostIsNew;
    }

    /// {@return the hosts file, if it is pending because it cannot be written}
    public Optional<UnwrittenFile> unwrittenHosts() {
        return unwritten.stream()
                .filter(it -> hostsPending && it.is(UnwrittenFile.Kind.HOSTS))
                .findFirst();
    }

    /// {@return why the peer has not joined, and what to do, in one line}
    public String reason() {
        return problems.isEmpty()
                ? "no other peer has answered yet"
                : problems.stream().map(JoinProblem::sentence).collect(Collectors.joining("; "));
    }
}
