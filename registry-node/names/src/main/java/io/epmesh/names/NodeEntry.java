package io.epmesh.names;

import io.epmesh.base.network.Addresses;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// An immutable entry of the name table: a node's full name, and how to reach the node. The entry's
/// *owner* is the peer with which the node registered.
///
/// @param hostIs whether the host part of the name is verified or assumed
/// @param address where the node is reached: an address literal, or a host name if no address is
///   known; never empty
/// @param port distribution port, 0..65535; 0 if the node accepts no connections
/// @param state whether the owner is alive
/// @param peer the owner's id, as in [PeerEntry#id()]; empty for mappings
/// @param creation Erlang's creation number, from the node or its peer, 0..2^32-1; empty if unknown
///   (mappings, static ports)
/// @param since when the entry was created, by the clock of the peer that created it
/// @param protocol the protocol fields that a client needs to connect
/// @param rank the entry's rank among entries with the same full name
/// @param mayProbe whether peers and diagnostics may connect to the node to probe for its name.
///   False if the node is known not to be an Erlang VM, or `ask-nodes` is off on its host
/// @param localAddress the address for nodes on the same host, if it differs from `address`
/// @param hasExplicitHost whether this is a mapping whose specified host differs from the host part
///   of the node's name
/// @param otherAddresses address literals at which the node is reached instead of `address`, if its
///   host part resolves to one of them; see [#addressFor]
/// @param hostAddresses usually empty. If the mesh cannot tell that the name means this entry, the
///   address literals of the node and its host. A caller then resolves the host part, and takes the
///   entry only if the result is one of them, or leads to no such node
/// @param cluster what the node has last reported; see [#clusterNow]
public record NodeEntry(
        FullName node,
        HostIs hostIs,
        String address,
        int port,
        Type type,
        Source source,
        State state,
        Optional<String> peer,
        OptionalLong creation,
        Instant since,
        Protocol protocol,
        EntryRank rank,
        boolean mayProbe,
        Optional<String> localAddress,
        boolean hasExplicitHost,
        List<String> otherAddresses,
        List<String> hostAddresses,
        Optional<ClusterState> cluster) {

    public NodeEntry {
        otherAddresses = List.copyOf(otherAddresses);
        hostAddresses = List.copyOf(hostAddresses);
        Ranges.check("port", port, 0, 0xffff);
        creation.ifPresent(value -> Ranges.check("creation", value, 0, 0xffff_ffffL));
        if (address.isEmpty()) {
            throw new IllegalArgumentException("address: '' (expected: an address or host name)");
        }
    }

    /// Creates an entry with only one address, and no explicit host. Probing the node is allowed
    /// unless its type is hidden.
    public NodeEntry(
            FullName node,
            HostIs hostIs,
            String address,
            int port,
            Type type,
            Source source,
            State state,
            Optional<String> peer,
            OptionalLong creation,
            Instant since,
            Protocol protocol,
            EntryRank rank) {
        this(
                node,
                hostIs,
                address,
                port,
                type,
                source,
                state,
                peer,
                creation,
                since,
                protocol,
                rank,
                type == Type.NORMAL,
                Optional.empty(),
                false,
                List.of(),
                List.of(),
                Optional.empty());
    }

    /// {@return a copy of this entry with the given rank}
    public NodeEntry as(EntryRank other) {
        return rank == other ? this : copy(address, otherAddresses, type, since, other, mayProbe);
    }

    /// {@return a copy of this entry with the given address}
    public NodeEntry at(String otherAddress) {
        return copy(otherAddress, otherAddresses, type, since, rank, mayProbe);
    }

    /// {@return a copy of this entry with the given address, and no others}
    public NodeEntry onlyAt(String chosen) {
        return copy(chosen, List.of(), type, since, rank, mayProbe);
    }

    /// {@return whether an address literal is [#address] or one of [#otherAddresses]}
    public boolean isReachableAt(String literal) {
        return address.equals(literal) || otherAddresses.contains(literal);
    }

    /// The address that a caller dials, with IPv4 if that is possible. The node's name chooses the
    /// network, as in plain Erlang, provided that the name resolves to an address of the node's
    /// host. The Erlang client has the same rule in `epmesh_network`.
    ///
    /// @param resolved what the host part of the node's name resolves to for the caller
    public String addressFor(List<InetAddress> resolved) {
        return resolved.stream()
                .map(InetAddress::getHostAddress)
                .filter(it -> isReachableAt(it) && (address.contains(":") || !it.contains(":")))
                .min(
                        Comparator.comparing((String it) -> it.contains(":"))
                                .thenComparing(it -> !it.equals(address)))
                .orElse(address);
    }

    /// Says which address callers dial, if the node's host part resolves to other addresses than
    /// [#address].
    ///
    /// @param resolved as for [#addressFor]
    public Optional<String> networkChoice(List<InetAddress> resolved) {
        String dialled = addressFor(resolved);
        List<String> named = resolved.stream().map(InetAddress::getHostAddress).toList();
        if (resolved.stream().allMatch(InetAddress::isLoopbackAddress)
                || (named.contains(address) && dialled.equals(address))) {
            return Optional.empty();
        }
        return Optional.of(
                ("%s resolves to %s, and the mesh lists its nodes at %s. Nodes with the Erlang"
                                + " client dial %s; advertise on that host chooses the network")
                        .formatted(
                                node.host(),
                                Addresses.compress(
                                        named.contains(dialled) ? dialled : named.getFirst()),
                                Addresses.compress(address),
                                Addresses.compress(dialled)));
    }

    /// {@return a copy of this entry with the given node type and permission to probe}
    public NodeEntry withKind(Type otherType, boolean otherMayProbe) {
        return type == otherType && mayProbe == otherMayProbe
                ? this
                : copy(address, otherAddresses, otherType, since, rank, otherMayProbe);
    }

    /// Returns this entry in a form for detecting changes. A mapping's timestamp is cleared,
    /// because writing the same mapping again updates the timestamp.
    public NodeEntry forComparison() {
        return source != Source.MAPPING
                ? this
                : copy(address, otherAddresses, type, Instant.EPOCH, rank, mayProbe);
    }

    private NodeEntry copy(
            String address,
            List<String> otherAddresses,
            Type type,
            Instant since,
            EntryRank rank,
            boolean mayProbe) {
        return new NodeEntry(
                node,
                hostIs,
                address,
                port,
                type,
                source,
                state,
                peer,
                creation,
                since,
                protocol,
                rank,
                mayProbe,
                localAddress,
                hasExplicitHost,
                otherAddresses,
                hostAddresses,
                cluster);
    }

    /// {@return a copy of this entry with the given [#hostAddresses]}
    public NodeEntry inDoubt(List<String> addresses) {
        return copy(addresses, cluster);
    }

    public NodeEntry with(Optional<ClusterState> other) {
        return other.equals(cluster) ? this : copy(hostAddresses, other);
    }

    /// {@return the state to show, which is unknown while the node's peer is down}
    public Optional<ClusterState> clusterNow() {
        return cluster.map(it -> state == State.UP ? it : ClusterState.UNKNOWN);
    }

    /// {@return whether the node has stepped out of its cluster, also if its peer is down}
    public boolean isDrained() {
        return cluster.filter(ClusterState::isDrained).isPresent();
    }

    private NodeEntry copy(List<String> hostAddresses, Optional<ClusterState> cluster) {
        return new NodeEntry(
                node,
                hostIs,
                address,
                port,
                type,
                source,
                state,
                peer,
                creation,
                since,
                protocol,
                rank,
                mayProbe,
                localAddress,
                hasExplicitHost,
                otherAddresses,
                hostAddresses,
                cluster);
    }

    /// {@return whether another entry of the same full name exists, or the name is another host's}
    public boolean conflicting() {
        return rank != EntryRank.SOLE;
    }

    /// {@return whether lookups of the full name return this entry}
    public boolean winner() {
        return rank != EntryRank.LOSER;
    }

    /// How the host part of a name is known.
    public enum HostIs {
        /// Given by the node itself, or by a mapping.
        VERIFIED,
        /// The node has not reported its host part, so its peer's `host-name` setting is used.
        ASSUMED
    }

    /// EPMD's node type.
    public enum Type {
        /// An Erlang VM, even one started with `-hidden`. EPMD's code is `M`.
        NORMAL,
        /// A node that is not an Erlang VM, such as a C node. EPMD's code is `H`.
        HIDDEN
    }

    /// Where an entry comes from.
    public enum Source {
        /// A registered node whose EPMD connection to its peer is open.
        LIVE,
        /// A node that registered before the current peer process started, and that the peer has
        /// verified to be still the same node.
        ADOPTED,
        /// Added by a person or program.
        MAPPING,
        /// Derived from the `static-port` setting, which gives unregistered nodes a fixed port.
        STATIC
    }

    /// Whether the owner of an entry is alive.
    public enum State {
        /// The owner is alive.
        UP,
        /// The owner is dead. Lookups still return the entry, while other peers check whether the
        /// node is running.
        ORPHANED
    }

    /// An entry's rank among those with its full name.
    public enum EntryRank {
        /// No other entry has this name.
        SOLE,
        /// Several entries have this name, and lookups return this entry. All peers that know the
        /// same entries choose the same winner.
        WINNER,
        /// Lookups return another entry with this name, or none if the name belongs to another
        /// host.
        LOSER
    }

    /// EPMD's fields beyond name, port and type.
    ///
    /// @param highestVersion highest distribution version the node speaks, 0..65535
    /// @param lowestVersion lowest distribution version the node speaks, 0..65535
    /// @param protocol EPMD's protocol field, 0 for TCP/IPv4, 0..255
    public record Protocol(int highestVersion, int lowestVersion, int protocol) {
        /// What nodes of OTP 25 and newer register: version 6 only, TCP.
        public static final Protocol MODERN = new Protocol(6, 6, 0);

        /// Reported for nodes that nobody registered: versions 5 to 6, TCP.
        public static final Protocol UNREGISTERED = new Protocol(6, 5, 0);

        public Protocol {
            Ranges.check("highestVersion", highestVersion, 0, 0xffff);
            Ranges.check("lowestVersion", lowestVersion, 0, 0xffff);
            Ranges.check("protocol", protocol, 0, 0xff);
        }
    }
}
