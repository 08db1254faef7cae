package io.epmesh.doctor;

import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.epmd.protocol.PortInfo;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// What the mesh and epmd list for the node b@h2 and for its peer.
final class Entries {
    private Entries() {}

    static PeerEntry self() {
        return new PeerEntry(
                "0".repeat(32),
                List.of("h2"),
                PeerEntry.State.UP,
                List.of("192.0.2.2"),
                4369,
                "192.0.2.2:4370",
                "1",
                1,
                0,
                Optional.of(Duration.ZERO),
                true,
                0,
                List.of(),
                List.of());
    }

    static EpmdResult.Found found(int port) {
        return new EpmdResult.Found(
                new io.epmesh.epmd.protocol.NodeName("b"), PortInfo.ofErlangNode(port));
    }

    static NodeEntry entry(int port, NodeEntry.State state) {
        return entry(port, state, Optional.empty());
    }

    static NodeEntry entry(
            NodeEntry.Source source, NodeEntry.Type type, NodeEntry.Protocol protocol) {
        NodeEntry entry = entry(9100, NodeEntry.State.UP);
        return new NodeEntry(
                entry.node(),
                entry.hostIs(),
                entry.address(),
                entry.port(),
                type,
                source,
                entry.state(),
                entry.peer(),
                entry.creation(),
                entry.since(),
                protocol,
                entry.rank());
    }

    static NodeEntry entry(int port, NodeEntry.State state, Optional<String> peer) {
        return new NodeEntry(
                FullName.parse("b@h2"),
                NodeEntry.HostIs.VERIFIED,
                InetAddress.ofLiteral("192.0.2.2").getHostAddress(),
                port,
                NodeEntry.Type.NORMAL,
                NodeEntry.Source.LIVE,
                state,
                peer,
                OptionalLong.empty(),
                Instant.EPOCH,
                NodeEntry.Protocol.MODERN,
                NodeEntry.EntryRank.SOLE);
    }
}
