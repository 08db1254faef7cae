package io.epmesh.cli.health;

import io.epmesh.api.report.Words;
import io.epmesh.names.PeerEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Finds the hosts that are at different steps of a change of the key.
final class KeyDifferences {
    private KeyDifferences() {}

    /// Says which hosts have which keys; empty if all that tell have the same. A peer that is down
    /// counts with the keys that it had last, because it is the likeliest to miss a step.
    static Optional<String> of(List<PeerEntry> peers) {
        Map<List<String>, List<String>> hosts = new LinkedHashMap<>();
        peers.stream()
                .filter(it -> it.state() != PeerEntry.State.LEFT && !it.keys().isEmpty())
                .sorted(Comparator.comparing(PeerEntry::name))
                .forEach(it ->
                        hosts.computeIfAbsent(it.keys(), _ -> new ArrayList<>()).add(name(it)));
        if (hosts.size() < 2) {
            return Optional.empty();
        }
        return Optional.of(
                hosts.entrySet().stream()
                        .map(it -> Words.first(it.getValue()) + ": " + describe(it.getKey()))
                        .collect(
                                Collectors.joining(
                                        "; ",
                                        "the peers' keys differ. ",
                                        ". Give all hosts the same key file before the next step")));
    }

    private static String name(PeerEntry peer) {
        return peer.name() + (peer.state() == PeerEntry.State.ORPHANED ? " (down)" : "");
    }

    private static String describe(List<String> keys) {
        String others = String.join(" ", keys.subList(1, keys.size()));
        return "presents " + keys.getFirst() + (others.isEmpty() ? "" : ", also trusts " + others);
    }
}
