package io.epmesh.names;

import io.epmesh.gossip.Mapping;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// One mapping: an entry that a person or program added.
///
/// @param host the host as it was given, if any
/// @param address where the node is reached now, from the host of the peer that lists it
/// @param port distribution port, 1..65535
/// @param writer canonical host name of the peer where it was added; empty if no longer known
/// @param when when it was added, by that peer's clock
/// @param conflicts concurrent puts of the same name that lost, in the order in which they would
///   win
/// @param override whether other hosts prefer it to the node's registration
/// @param target what it means on any host; empty from peers of version 0.4.0 and older
public record MappingEntry(
        FullName node,
        Optional<String> host,
        String address,
        int port,
        Optional<String> writer,
        Instant when,
        List<Rival> conflicts,
        boolean override,
        Optional<MappingTarget> target) {

    public MappingEntry {
        Ranges.check("port", port, 1, 0xffff);
        conflicts = List.copyOf(conflicts);
    }

    /// Creates an entry as older peers list it, without a target.
    public MappingEntry(
            FullName node,
            Optional<String> host,
            String address,
            int port,
            Optional<String> writer,
            Instant when,
            List<Rival> conflicts,
            boolean override) {
        this(node, host, address, port, writer, when, conflicts, override, Optional.empty());
    }

    /// Reads a replicated mapping; empty if this version cannot. Concurrent puts that agree with
    /// the winner are no conflicts.
    public static Optional<MappingEntry> of(Mapping mapping, PeerHosts hosts) {
        return NodeMapping.decode(mapping.key(), mapping.winner().value())
                .map(winner ->
                        new MappingEntry(
                                winner.node(),
                                winner.host(),
                                winner.addressAmong(hosts),
                                winner.port(),
                                writer(winner),
                                Instant.ofEpochMilli(mapping.winner().wallMillis()),
                                rivals(mapping, winner, hosts),
                                winner.override(),
                                Optional.of(winner.target().among(hosts))));
    }

    private static List<Rival> rivals(Mapping mapping, NodeMapping winner, PeerHosts hosts) {
        List<Rival> rivals = new ArrayList<>();
        for (Mapping.Candidate put : mapping.candidates().subList(1, mapping.candidates().size())) {
            Instant when = Instant.ofEpochMilli(put.wallMillis());
            NodeMapping.decode(mapping.key(), put.value())
                    .filter(it -> !it.agreesWith(winner, hosts))
                    .map(it -> new Rival(it.addressAmong(hosts), it.port(), writer(it), when))
                    .ifPresent(rivals::add);
        }
        return rivals;
    }

    private static Optional<String> writer(NodeMapping mapping) {
        return Optional.of(mapping.writer()).filter(writer -> !writer.isEmpty());
    }

    /// A concurrent put that lost.
    ///
    /// @param port distribution port, 1..65535
    /// @param writer canonical host name of the peer where it was added; empty if no longer known
    /// @param when when it was added, by that peer's clock
    public record Rival(String address, int port, Optional<String> writer, Instant when) {
        public Rival {
            Ranges.check("port", port, 1, 0xffff);
        }
    }
}
