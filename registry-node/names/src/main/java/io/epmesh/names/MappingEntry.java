package io.epmesh.names;

import io.epmesh.gossip.Mapping;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A mapping as shown in listings. A mapping is a node's address and port, added by a user or a
/// program instead of being registered by the node.
///
/// @param address the node's current address, as seen from the peer that produced the listing
/// @param writer canonical host name of the peer where the mapping was added; empty if no longer
///   known
/// @param when when the mapping was added, by that peer's clock
/// @param conflicts concurrent writes for the same name that lost, highest precedence first
/// @param target the destination in a form that is valid on any host
public record MappingEntry(
        FullName node,
        MappingValue value,
        String address,
        Optional<String> writer,
        Instant when,
        List<LosingWrite> conflicts,
        MappingTarget target)
        implements MappingValue.Holder {

    public MappingEntry {
        Ranges.check("port", value.port(), 1, 0xffff);
        conflicts = List.copyOf(conflicts);
    }

    /// Decodes a replicated mapping; empty if this release cannot decode it. Concurrent writes with
    /// the same address and port as the winning write are not listed as conflicts.
    public static Optional<MappingEntry> of(Mapping mapping, PeerHosts hosts) {
        return NodeMapping.decode(mapping.key(), mapping.winner().value())
                .map(winner -> of(mapping, winner, hosts));
    }

    /// {@return the entry of a replicated mapping whose winning value is decoded already}
    public static MappingEntry of(Mapping mapping, NodeMapping winner, PeerHosts hosts) {
        MappingTarget target = winner.target();
        return new MappingEntry(
                winner.node(),
                winner.value(),
                target.addressHere(hosts),
                writer(winner),
                Instant.ofEpochMilli(mapping.winner().wallMillis()),
                losingWrites(mapping, winner, hosts),
                target.among(hosts));
    }

    /// Whether this mapping leads where a request does.
    ///
    /// @param decided the target that was found for the request
    public boolean hasTarget(MappingRequest request, MappingTarget decided) {
        return target.equals(decided) || request.target().equals(Optional.of(target));
    }

    /// Whether this mapping has the given port, and no conflicts that a write would resolve.
    public boolean hasOnlyPort(int wanted) {
        return port() == wanted && conflicts.isEmpty();
    }

    /// Whether this mapping agrees with a request in everything but its target.
    public boolean hasSettingsOf(MappingRequest request) {
        return conflicts.isEmpty() && value.equals(request.value());
    }

    private static List<LosingWrite> losingWrites(
            Mapping mapping, NodeMapping winner, PeerHosts hosts) {
        List<LosingWrite> losingWrites = new ArrayList<>();
        for (Mapping.Candidate put : mapping.candidates().subList(1, mapping.candidates().size())) {
            Instant when = Instant.ofEpochMilli(put.wallMillis());
            NodeMapping.decode(mapping.key(), put.value())
                    .filter(it -> !it.agreesWith(winner, hosts))
                    .map(it -> new LosingWrite(it.addressAmong(hosts), it.port(), writer(it), when))
                    .ifPresent(losingWrites::add);
        }
        return losingWrites;
    }

    private static Optional<String> writer(NodeMapping mapping) {
        return Optional.of(mapping.writer()).filter(writer -> !writer.isEmpty());
    }

    /// A concurrent put that lost.
    ///
    /// @param port distribution port, 1..65535
    /// @param writer canonical host name of the peer where it was added; empty if no longer known
    /// @param when when it was added, by that peer's clock
    public record LosingWrite(String address, int port, Optional<String> writer, Instant when) {
        public LosingWrite {
            Ranges.check("port", port, 1, 0xffff);
        }
    }
}
