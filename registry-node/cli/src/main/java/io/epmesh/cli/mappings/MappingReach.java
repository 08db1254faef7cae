package io.epmesh.cli.mappings;

import io.epmesh.api.config.ConfigurationKey;
import io.epmesh.api.config.Setting;
import io.epmesh.api.report.Words;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.doctor.inspection.EpmdResolution;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Determines what a user must still do so that nodes can use a mapping. It does not dial the node,
/// which may not run yet.
///
/// @param settings of this host's peer
record MappingReach(List<Setting> settings, List<PeerEntry> peers, EpmdResolution.Probes probes) {
    static final String USE_CLIENT = "To reach it, " + Words.USE_CLIENT;

    private static final String USE_FORWARD =
            "Nodes that cannot load the client need this instead: " + Words.FORWARD_LINE;

    /// One line for each thing to do; none if any node can use the mapping as it is.
    ///
    /// @param mapping the entry that lookups return
    /// @param findsOthers whether the node is known to be registered, or a member
    List<String> advice(NodeEntry mapping, boolean findsOthers) {
        FullName node = mapping.node();
        int epmdPort = peers.stream().filter(PeerEntry::self).findFirst().orElseThrow().epmdPort();
        EpmdResolution resolution = new EpmdResolution(node, epmdPort, probes);
        Optional<InetAddress> host = resolution.hosts().stream().findFirst();
        List<String> lines = new ArrayList<>();
        if (!isMeshHost(node.host()) && host.filter(it -> hasPeerFor(mapping, it)).isEmpty()) {
            if (host.filter(it -> it.getHostAddress().equals(mapping.address()))
                    .flatMap(resolution::byEpmd)
                    .filter(it -> it.getPort() == mapping.port())
                    .isPresent()) {
                // DNS and a plain epmd already lead to the node. It can presumably find other nodes
                // the same way, so no advice is needed.
                return List.of();
            }
            lines.add(USE_CLIENT);
            if (host.isEmpty()
                    && peers.stream().noneMatch(it -> it.hosts().contains(node.host()))) {
                lines.add(USE_FORWARD);
            }
        }
        if (!findsOthers) {
            lines.add(hiddenNote(node));
        }
        return List.copyOf(lines);
    }

    /// The note for a node that is not known to be registered.
    static String hiddenNote(FullName node) {
        return ("note: start %s with '-hidden' unless it can find all other"
                        + " nodes, or Erlang disconnects them from each other")
                .formatted(node.name());
    }

    /// Whether a running peer answers for the mapping at the address to which its host resolves.
    private boolean hasPeerFor(NodeEntry mapping, InetAddress resolved) {
        return peers.stream()
                .filter(it ->
                        it.state() == PeerEntry.State.UP
                                && it.hosts().contains(mapping.node().host()))
                .anyMatch(it -> isAt(it, mapping.address()) && isAt(it, resolved.getHostAddress()));
    }

    private static boolean isAt(PeerEntry peer, String address) {
        return peer.advertise().contains(address)
                || peer.hosts().contains(address)
                || (peer.self() && OwnAddresses.containsLiteral(address));
    }

    private boolean isMeshHost(String host) {
        return settings.stream()
                .filter(it -> it.key().equals(ConfigurationKey.MESH_HOST.key()))
                .anyMatch(it -> List.of(it.value().split("[,\\s]+")).contains(host));
    }
}
