package io.epmesh.doctor;

import io.epmesh.doctor.inspection.EpmdResolution;
import io.epmesh.doctor.inspection.Inspector;
import io.epmesh.epmd.client.EpmdResult;
import io.epmesh.names.NodeEntry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the entry that a node with the Erlang client would call from this host. If the mesh cannot
/// tell which node a name means, this host's resolver decides, as in the client's `epmesh_doubt`.
///
/// @param known has the entry that lookups return
record MeantNode(MeshKnowledge known, EpmdResolution ordinary, Inspector inspector) {
    /// Empty if the name means no entry, but whatever the epmd at its address has.
    Optional<NodeEntry> entry() {
        Optional<NodeEntry> listed = known.entry();
        Optional<InetAddress> resolved =
                listed.filter(it -> !it.hostAddresses().isEmpty()).stream()
                        .flatMap(_ -> ordinary.hosts().stream())
                        .min(Comparator.comparing(RouteProber::isIpv6));
        if (resolved.isEmpty()) {
            return listed;
        }
        InetAddress address = resolved.get();
        Optional<NodeEntry> listedThere = listed.filter(it -> isAt(address, it));
        if (address.isLoopbackAddress()) {
            return listedThere;
        }
        Stream<NodeEntry> losers = listed.orElseThrow().conflicting() ? all() : Stream.empty();
        List<NodeEntry> there =
                Stream.concat(
                                listedThere.stream(),
                                losers.filter(it -> !it.winner() && runsAt(address, it)))
                        .toList();
        // Several hosts list a floating address that has moved, so the epmd there decides.
        Optional<InetSocketAddress> byEpmd =
                there.size() > 1 ? ordinary.byEpmd(address) : Optional.empty();
        return there.stream()
                .filter(it -> byEpmd.filter(at -> at.getPort() != it.port()).isEmpty())
                .findFirst()
                .or(() -> listed.filter(it -> !hasAnotherNode(address, it)));
    }

    private boolean runsAt(InetAddress address, NodeEntry entry) {
        return isAt(address, entry)
                && (entry.state() == NodeEntry.State.UP
                        || inspector
                                .probePort(new InetSocketAddress(address, entry.port()))
                                .isEmpty());
    }

    /// All entries of the name, including those that lose.
    Stream<NodeEntry> all() {
        List<NodeEntry> nodes =
                known.peer().isPresent() ? inspector.nodesNamed(known.node().name()) : List.of();
        return nodes.stream().filter(it -> it.node().equals(known.node()));
    }

    private boolean isAt(InetAddress address, NodeEntry entry) {
        if (address.isLoopbackAddress() || inspector.isOwn(address)) {
            boolean isAtOwnPeer = known.with(Optional.of(entry)).owner().anyMatch(it -> it.self());
            return (isAtOwnPeer && !inspector.hasRemotePeer())
                    || inspector.resolve(entry.address()).stream().anyMatch(inspector::isOwn);
        }
        String literal = address.getHostAddress();
        return entry.hostAddresses().isEmpty()
                ? entry.address().equals(literal)
                : entry.hostAddresses().contains(literal);
    }

    /// Whether the epmd at an address has a node of that name which is not the listed one.
    private boolean hasAnotherNode(InetAddress address, NodeEntry listed) {
        Optional<InetSocketAddress> there = ordinary.byEpmd(address);
        if (there.isEmpty()) {
            return false;
        }
        boolean isListedEndpoint =
                there.get().getPort() == listed.port()
                        && listed.address().equals(address.getHostAddress());
        return !isListedEndpoint && (listed.conflicting() || !confirms(address, listed));
    }

    /// Whether a peer at an address finds the full name with the listed port.
    private boolean confirms(InetAddress address, NodeEntry listed) {
        var epmd = new InetSocketAddress(address, inspector.epmdPort());
        return inspector.port(epmd, listed.node().toString()) instanceof EpmdResult.Found(_, var it)
                && it.port() == listed.port();
    }
}
