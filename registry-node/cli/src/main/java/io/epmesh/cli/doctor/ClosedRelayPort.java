package io.epmesh.cli.doctor;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import io.epmesh.cli.doctor.inspection.Inspector;
import io.epmesh.cli.doctor.report.CheckResult;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The relay of another peer that is up, which this host cannot reach.
///
/// @param reason the system's message
record ClosedRelayPort(PeerEntry peer, InetSocketAddress address, String reason) {
    /// Tries all peers at once, since each one behind a firewall takes seconds.
    static List<ClosedRelayPort> among(List<PeerEntry> peers, Inspector inspector) {
        List<CompletableFuture<Optional<ClosedRelayPort>>> attempts =
                peers.stream()
                        .filter(it ->
                                !it.self()
                                        && it.state() == PeerEntry.State.UP
                                        && it.relayPort() != 0)
                        .map(it ->
                                CompletableFuture.supplyAsync(
                                        () -> attempt(it, inspector), Thread::startVirtualThread))
                        .toList();
        return attempts.stream().flatMap(it -> it.join().stream()).toList();
    }

    /// Tries the relay port of the peer with which `node` is registered. Returns that port if it is
    /// unreachable and this host's relay needs it to reach the node.
    static Optional<ClosedRelayPort> onRouteTo(
            NodeEntry node, List<PeerEntry> peers, Inspector inspector) {
        List<PeerEntry> owner =
                peers.stream().filter(it -> node.peer().equals(Optional.of(it.id()))).toList();
        return among(owner, inspector).stream().filter(it -> !it.isBypassedFor(node)).findAny();
    }

    private static Optional<ClosedRelayPort> attempt(PeerEntry peer, Inspector inspector) {
        return HostPort.parseAddress(peer.gossipAddress())
                .map(it -> new InetSocketAddress(it.getAddress(), peer.relayPort()))
                .flatMap(
                        at -> inspector.connect(at).map(why -> new ClosedRelayPort(peer, at, why)));
    }

    /// Whether this host's relay connects to the node directly. It does so if the node's name
    /// contains an address of the remote host other than the remote relay's address.
    private boolean isBypassedFor(NodeEntry node) {
        return Addresses.parse(node.node().host())
                .filter(named -> !named.equals(address.getAddress()))
                .filter(named ->
                        Stream.concat(peer.hosts().stream(), peer.advertise().stream())
                                .flatMap(it -> Addresses.parseRemote(it).stream())
                                .anyMatch(named::equals))
                .isPresent();
    }

    /// Describes the unreachable port.
    ///
    /// @param isNeeded whether nodes of this host connect through the port; if not, the result is a
    ///   note instead of a failure
    CheckResult result(boolean isNeeded) {
        String host = peer.hosts().isEmpty() ? peer.id() : peer.hosts().getFirst();
        return new CheckResult(
                "relay-port of " + host,
                !isNeeded,
                "%s cannot be reached from here: %s".formatted(Addresses.text(address), reason),
                "open port %d of %s to this host, or publish it if that peer runs in a container;"
                                .formatted(address.getPort(), host)
                        + " behind NAT, also set gossip-advertise there;"
                        + " until then, connections through this peer"
                        + " do not reach the nodes there");
    }
}
