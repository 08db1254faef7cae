package io.epmesh.api.report;

import io.epmesh.api.disk.UnwrittenFile;
import io.epmesh.gossip.discovery.JoinProblem;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Whether a peer knows enough of the mesh for nodes to rely on its answers.
///
/// @param joined whether the peer has received another peer's state, or has no peer to wait for
/// @param problems what keeps the peer from finding other peers
/// @param hostsPending whether the hosts file may still lack the hosts that were requested
/// @param hostsOmitted how many hosts were left out of the hosts file because of its size limit
/// @param unwritten the files that the peer cannot write
/// @param refused the nodes whose registration the peer recently refused
/// @param hostIsNew whether this host joined so recently that nodes on other hosts may not resolve
///   its name yet
/// @param configurationProblems the configuration problems that keep the peer's nodes from
///   connecting
/// @param writerIds how many writer ids the mesh has used
/// @param setAside the files with the mappings of meshes that the peer is no longer in
public record Readiness(
        boolean joined,
        List<JoinProblem> problems,
        boolean hostsPending,
        int hostsOmitted,
        List<UnwrittenFile> unwritten,
        List<RefusedNode> refused,
        boolean hostIsNew,
        List<ConfigurationProblem> configurationProblems,
        int writerIds,
        List<String> setAside) {
    public Readiness {
        problems = List.copyOf(problems);
        unwritten = List.copyOf(unwritten);
        refused = List.copyOf(refused);
        setAside = List.copyOf(setAside);
        configurationProblems = List.copyOf(configurationProblems);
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
                configurationProblems,
                writerIds,
                setAside);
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
