package io.epmesh.doctor;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.doctor.report.CheckResult;
import io.epmesh.names.PeerEntry;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;

/// The relay of another peer that is up, which this host cannot reach.
///
/// @param reason the system's message
record ClosedRelayPort(PeerEntry peer, InetSocketAddress address, String reason) {
    /// Tries all peers at once, since each one behind a firewall takes seconds.
    static List<ClosedRelayPort> among(List<PeerEntry> peers, Inspector inspector) {
        return peers.stream()
                .filter(it -> !it.self() && it.state() == PeerEntry.State.UP && it.relayPort() != 0)
                .gather(Gatherers.mapConcurrent(peers.size() + 1, it -> attempt(it, inspector)))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<ClosedRelayPort> attempt(PeerEntry peer, Inspector inspector) {
        return HostPort.parseAddress(peer.gossipAddress())
                .map(it -> new InetSocketAddress(it.getAddress(), peer.relayPort()))
                .flatMap(
                        at -> inspector.connect(at).map(why -> new ClosedRelayPort(peer, at, why)));
    }

    /// Describes the unreachable port.
    ///
    /// @param isNeeded whether nodes of this host connect through the port; if not, the result is a
    ///   note instead of a failure
    CheckResult result(boolean isNeeded) {
        return new CheckResult(
                "relay-port of " + peer.name(),
                !isNeeded,
                "%s cannot be reached from here: %s".formatted(Addresses.text(address), reason),
                "open port %d of %s to this host, or publish it if that peer runs in a container;"
                                .formatted(address.getPort(), peer.name())
                        + " behind NAT, also set gossip-advertise there;"
                        + " until then, connections through this peer"
                        + " do not reach the nodes there");
    }
}
