package io.epmesh.cli.mappings;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.system.OwnAddresses;
import io.epmesh.cli.way.OrdinaryWay;
import io.epmesh.names.FullName;
import io.epmesh.names.NodeEntry;
import io.epmesh.names.PeerEntry;
import io.epmesh.node.config.ConfigurationKey;
import io.epmesh.node.config.Setting;
import io.epmesh.node.session.MeshClientException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Determines what a user must still do so that nodes can use a mapping. It reports the
/// [OrdinaryWay], and does not dial the node, which may not run yet. For a host that only mappings
/// name, it predicts the peer's choice, which may not have been made yet.
///
/// @param settings of this host's peer
record MappingReach(List<Setting> settings, List<PeerEntry> peers, Surroundings surroundings) {
    private static final String CLIENT_ONLY = "only nodes with -epmd_module epmesh_epmd can use it";

    /// Facts that take time to find, so they are asked for only when they decide something.
    interface Surroundings extends OrdinaryWay.Probes {
        int epmdPort();

        /// The mapped nodes that have a host part.
        List<NodeEntry> mappedOn(String host) throws MeshClientException;

        /// Whether one epmd lists all of these nodes, at their mapped address and ports.
        boolean hasEpmd(List<NodeEntry> nodes);
    }

    /// One sentence for each thing to do; none if the mapping works as it is.
    ///
    /// @param mapping the entry that lookups return
    /// @param overrides whether it stands for a node that is registered
    List<String> notes(NodeEntry mapping, boolean overrides) throws MeshClientException {
        FullName node = mapping.node();
        Optional<PeerEntry> peer = peerOf(node.host());
        List<String> notes = new ArrayList<>();
        if (!isMeshHost(node.host()) && peer.filter(it -> isAt(it, mapping.address())).isEmpty()) {
            OrdinaryWay way = new OrdinaryWay(node, surroundings.epmdPort(), surroundings);
            Optional<String> resolved =
                    peer.flatMap(it -> it.advertise().stream().findFirst())
                            .or(() ->
                                    way.hosts().stream()
                                            .findFirst()
                                            .map(InetAddress::getHostAddress));
            if (resolved.isEmpty()) {
                notes.add(byHostsFile(mapping));
            } else if (!resolved.get().equals(mapping.address())) {
                notes.add(
                        "%s: for all others %s is %s"
                                .formatted(CLIENT_ONLY, node.host(), resolved.get()));
            } else if (Addresses.parseRemote(mapping.address())
                    .flatMap(way::byEpmd)
                    .filter(it -> it.getPort() == mapping.port())
                    .isEmpty()) {
                notes.add(
                        "%s: no epmd at %s lists %s at that port"
                                .formatted(CLIENT_ONLY, mapping.address(), node.name()));
            } else {
                return List.of(); // with DNS and an epmd, it finds other nodes as they find it
            }
        }
        if (!overrides) {
            notes.add(connectAll(node));
        }
        return notes;
    }

    /// The note for a node that is not known to be registered.
    static String connectAll(FullName node) {
        return "start %s with '-connect_all false' unless it can find all other nodes,"
                        .formatted(node.name())
                + " or global disconnects them from each other";
    }

    /// For a host whose name only mappings give an address.
    private String byHostsFile(NodeEntry mapping) throws MeshClientException {
        if (!keepsHostsFile()) {
            return CLIENT_ONLY + ": this peer has dns = off";
        }
        String host = mapping.node().host();
        return surroundings.hasEpmd(List.of(mapping))
                        && surroundings.hasEpmd(surroundings.mappedOn(host))
                ? "ordinary nodes need 'epmesh env' to resolve " + host
                : "ordinary nodes need 'epmesh env'. They connect through their peer,"
                        + " and lose the connection if it stops";
    }

    private Optional<PeerEntry> peerOf(String host) {
        return peers.stream()
                .filter(it -> it.state() != PeerEntry.State.LEFT && it.hosts().contains(host))
                .findFirst();
    }

    private static boolean isAt(PeerEntry peer, String address) {
        return peer.advertise().contains(address)
                || peer.hosts().contains(address)
                || (peer.self() && OwnAddresses.containsLiteral(address));
    }

    private boolean isMeshHost(String host) {
        return setting(ConfigurationKey.MESH_HOST)
                .filter(it -> List.of(it.value().split("[,\\s]+")).contains(host))
                .isPresent();
    }

    /// A peer whose default port for DNS is taken reports `off` too, but keeps the file.
    private boolean keepsHostsFile() {
        return setting(ConfigurationKey.DNS)
                .filter(it -> !it.value().equals("off") || it.origin().equals("default"))
                .isPresent();
    }

    private Optional<Setting> setting(ConfigurationKey key) {
        return settings.stream().filter(it -> it.key().equals(key.key())).findFirst();
    }
}
