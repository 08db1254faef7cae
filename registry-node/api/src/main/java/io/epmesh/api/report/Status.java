package io.epmesh.api.report;

import io.epmesh.gossip.discovery.JoinProblem;
import io.epmesh.gossip.discovery.NetworkReport;
import io.epmesh.names.PeerEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Whether all peers have the same data: those that answered, grouped by its digest.
///
/// @param self id of the peer that asked
/// @param converged whether there is one group, and every living peer has answered
/// @param groups peers of equal digest, the group of the asking peer first
/// @param silent peers believed alive that did not answer in time
/// @param divergence how long peers have differed, as the asking peer has seen it
/// @param network what the network of the asking peer reports
public record Status(
        String self,
        boolean converged,
        List<Group> groups,
        List<PeerRef> silent,
        DivergenceTimes.Summary divergence,
        NetworkReport network) {
    public Status {
        groups = List.copyOf(groups);
        silent = List.copyOf(silent);
    }

    /// {@return what keeps the asking peer from finding others}
    public List<JoinProblem> joinProblems() {
        return network.problems();
    }

    /// The status of a peer that has no problems with `join`.
    public Status(
            String self,
            boolean converged,
            List<Group> groups,
            List<PeerRef> silent,
            DivergenceTimes.Summary divergence) {
        this(self, converged, groups, silent, divergence, NetworkReport.EMPTY);
    }

    /// {@return the dead peers} A status query skips dead peers, so a [Status] does not list them.
    public static List<PeerRef> orphaned(Iterator<PeerEntry> peers) {
        List<PeerRef> orphaned = new ArrayList<>();
        peers.forEachRemaining(peer -> {
            if (peer.state() == PeerEntry.State.ORPHANED) {
                orphaned.add(ref(peer));
            }
        });
        return orphaned;
    }

    /// Returns a copy in which the peers that have come up since the status query count as
    /// `silent`. Pass the same list to [#orphaned]; otherwise a peer that changes state in between
    /// may appear in neither result.
    public Status withUnasked(List<PeerEntry> peers) {
        Set<String> asked = new HashSet<>();
        groups.forEach(group -> group.peers().forEach(it -> asked.add(it.id())));
        silent.forEach(it -> asked.add(it.id()));
        List<PeerRef> all = new ArrayList<>(silent);
        for (PeerEntry peer : peers) {
            if (peer.state() == PeerEntry.State.UP && !peer.self() && !asked.contains(peer.id())) {
                all.add(ref(peer));
            }
        }
        return new Status(self, converged && all.isEmpty(), groups, all, divergence, network);
    }

    private static PeerRef ref(PeerEntry peer) {
        return new PeerRef(peer.id(), peer.hosts().stream().findFirst().orElse(""));
    }

    public Status with(NetworkReport report) {
        return new Status(self, converged, groups, silent, divergence, report);
    }

    /// Peers with equal digests.
    ///
    /// @param digest their digest, hexadecimal
    public record Group(String digest, List<PeerRef> peers) {
        public Group {
            peers = List.copyOf(peers);
        }
    }

    /// A short description of a peer.
    ///
    /// @param id 32 lower-case hexadecimal digits
    /// @param host canonical host name; empty while unknown
    /// @param measurement the figures from the peer's answer, if any
    /// @param lags how the peer's data differs from the asking peer's, largest first; truncated if
    ///   there are very many
    public record PeerRef(
            String id, String host, Optional<Measurement> measurement, List<Lag> lags) {
        public PeerRef {
            lags = List.copyOf(lags);
        }

        /// A peer that has not answered.
        public PeerRef(String id, String host) {
            this(id, host, Optional.empty(), List.of());
        }

        /// {@return its host, or its id while that is not known}
        public String name() {
            return host.isEmpty() ? id : host;
        }
    }

    /// The figures obtained from a peer's answer to a status query.
    ///
    /// @param uptime the time since the peer's process started
    /// @param residentBytes the peer's resident memory; 0 if its system does not report it
    /// @param roundTrip the time from request to answer, including queueing in both peers
    /// @param clockAhead how far the peer's clock is ahead of the asking peer's, negative if
    ///   behind; accurate to half the round trip plus a millisecond
    public record Measurement(
            Duration uptime, long residentBytes, Duration roundTrip, Duration clockAhead) {}

    /// A difference between the data of a peer and of the asking peer. If both counts are 0, the
    /// two disagree on whether the owner is dead, or on which of its nodes still run.
    ///
    /// @param owner the id of the peer whose registrations differ; empty if the difference is in
    ///   the mappings and cuts, which have no owner
    /// @param host the owner's host; empty while unknown
    /// @param missing how many changes the peer lacks
    /// @param ahead how many changes the asking peer lacks
    public record Lag(String owner, String host, long missing, long ahead) {
        /// {@return the owner's host, or its id while that is not known}
        public String name() {
            return host.isEmpty() ? owner : host;
        }
    }
}
