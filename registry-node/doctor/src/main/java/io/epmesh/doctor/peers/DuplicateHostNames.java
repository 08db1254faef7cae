package io.epmesh.doctor.peers;

import io.epmesh.doctor.report.CheckResults;
import io.epmesh.names.NaturalOrder;
import io.epmesh.names.PeerEntry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Finds hosts of the mesh that have the same name, as clones do.
final class DuplicateHostNames {
    private DuplicateHostNames() {}

    /// Compares only each host's first name, since hosts may share others, such as a bridge's
    /// address. Peers with the same address count as one host.
    static void check(List<PeerEntry> peers, CheckResults results) {
        Map<String, Set<String>> addresses = new TreeMap<>(NaturalOrder.TEXTS);
        for (PeerEntry peer : peers) {
            if (peer.state() == PeerEntry.State.UP && !peer.hosts().isEmpty()) {
                addresses
                        .computeIfAbsent(
                                peer.hosts().getFirst(), _ -> new TreeSet<>(NaturalOrder.TEXTS))
                        .addAll(peer.advertise().stream().limit(1).toList());
            }
        }
        addresses.forEach((name, at) -> {
            if (at.size() > 1) {
                results.wrong(
                        "host-name",
                        "%d hosts are named %s (%s), so their nodes' names can conflict"
                                .formatted(at.size(), name, String.join(", ", at)),
                        "rename all but one, or set host-name on each, and restart their peers");
            }
        });
    }
}
