package io.epmesh.chaos;

import io.epmesh.chaos.hosts.Host;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Everything that a peer answers over HTTP about names, mappings and peers, at one moment.
///
/// @param host the peer's host
/// @param whole one line with all fields for each name, mapping or peer, except those that belong
///   to the asked peer: `self`, and when it last heard from a peer
/// @param names lines `node port state` of registrations
/// @param mappings lines `key value`, winners and conflicting ones
/// @param states of the peers that have not left
record Dump(
        Host host,
        Set<String> whole,
        Set<String> names,
        Set<String> mappings,
        List<String> states) {
    private static final Set<String> OWN = Set.of("self", "lastHeardMs");

    static Dump of(Host host) {
        Set<String> whole = new TreeSet<>();
        Set<String> names = new TreeSet<>();
        Set<String> mappings = new TreeSet<>();
        List<String> states = new ArrayList<>();
        for (JsonNode peer : host.api("peers").findParents("id")) {
            whole.add(line("peer", peer));
            states.add(peer.path("state").asString());
        }
        states.removeIf("left"::equals);
        for (JsonNode name : host.api("names?scope=mesh").findParents("node")) {
            if (!name.path("source").asString().equals("mapping")) {
                whole.add(line("name", name));
                names.add(
                        "%s %s %s"
                                .formatted(
                                        name.path("node").asString(),
                                        name.path("port").asString(),
                                        name.path("state").asString()));
            }
        }
        for (JsonNode mapping : host.api("mappings").findParents("node")) {
            whole.add(line("mapping", mapping));
            for (JsonNode candidate : mapping.findParents("port")) {
                mappings.add(
                        "%s %s:%s"
                                .formatted(
                                        mapping.path("node").asString(),
                                        candidate.path("address").asString(),
                                        candidate.path("port").asString()));
            }
        }
        return new Dump(host, whole, names, mappings, states);
    }

    private static String line(String kind, JsonNode object) {
        return kind + " " + ((ObjectNode) object).deepCopy().remove(OWN);
    }

    /// How dumps differ from the first one, and their names from the living nodes, one line each.
    /// Empty if all are equal and right.
    static List<String> differences(List<Dump> dumps, Set<String> living) {
        List<String> differences = new ArrayList<>();
        Dump first = dumps.getFirst();
        for (Dump dump : dumps.subList(1, dumps.size())) {
            missing(first.whole, dump.whole)
                    .forEach(line -> differences.add("not on " + dump.host + ": " + line));
            missing(dump.whole, first.whole)
                    .forEach(line -> differences.add("not on " + first.host + ": " + line));
        }
        for (Dump dump : dumps) {
            if (!dump.states.equals(Collections.nCopies(dumps.size(), "up"))) {
                differences.add("not one living peer a host on " + dump.host + ": " + dump.states);
            }
            missing(living, dump.names)
                    .forEach(line ->
                            differences.add("alive but not listed on " + dump.host + ": " + line));
            missing(dump.names, living)
                    .forEach(line ->
                            differences.add("dead but listed on " + dump.host + ": " + line));
        }
        return differences;
    }

    private static Set<String> missing(Set<String> from, Set<String> in) {
        Set<String> missing = new TreeSet<>(from);
        missing.removeAll(in);
        return missing;
    }
}
