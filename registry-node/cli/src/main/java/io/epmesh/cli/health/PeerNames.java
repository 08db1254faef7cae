package io.epmesh.cli.health;

import io.epmesh.api.report.Status;
import io.epmesh.api.report.Status.Lag;
import io.epmesh.api.report.Status.PeerRef;
import io.epmesh.api.report.Words;
import io.epmesh.names.NaturalOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Names the peers of a status. Peers that share a name also get the id that `epmesh peers` shows.
final class PeerNames {
    private final Map<String, Set<String>> idsByName = new HashMap<>();

    PeerNames(Status status, List<PeerRef> orphaned) {
        List<PeerRef> all = new ArrayList<>(orphaned);
        all.addAll(status.silent());
        status.groups().forEach(group -> all.addAll(group.peers()));
        all.forEach(it -> idsByName.computeIfAbsent(it.name(), _ -> new HashSet<>()).add(it.id()));
    }

    String of(PeerRef peer) {
        return unique(peer.name(), peer.id());
    }

    String of(List<PeerRef> peers) {
        return String.join(" ", sorted(peers));
    }

    /// Names the first few peers, and counts the rest.
    String firstOf(List<PeerRef> peers) {
        return Words.first(sorted(peers));
    }

    private List<String> sorted(List<PeerRef> peers) {
        return peers.stream().map(this::of).sorted(NaturalOrder.TEXTS).toList();
    }

    String ofOwner(Lag lag) {
        return unique(lag.name(), lag.owner());
    }

    private String unique(String name, String id) {
        boolean isShared = idsByName.getOrDefault(name, Set.of()).size() > 1;
        return isShared ? "%s(%.8s)".formatted(name, id) : name;
    }
}
