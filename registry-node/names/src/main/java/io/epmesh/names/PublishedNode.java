package io.epmesh.names;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.network.Addresses;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.NodeEntry.HostIs;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// A node's registration, which its peer publishes under a key of kind [#KIND] and the node's short
/// name. A node in a container may have the same short name as another node of the same peer. Such
/// a duplicate is published under its full name.
///
/// ```
/// | port 16 | nodeType 8 | protocol 8 | highestVersion 16 | lowestVersion 16 | creation 64 |
/// | since, ms since 1970, 64 | flags 8: the bits of Flag |
/// | host: length 16, UTF-8 | address: the same, empty for the peer's own |
/// | Extra: length 16, bytes | local address: as the host; may be empty |
/// | cluster: 1 and a ClusterState, or 0 |
/// ```
///
/// @param name the short name, or the full name if the short name is a duplicate
/// @param host the host part of the full name
/// @param creation 0..2^32-1: the number that the node reported, otherwise the one its peer
///   assigned
/// @param since when the node registered, by the peer's clock
/// @param cluster empty unless the node has reported its state
public record PublishedNode(
        String name,
        String host,
        NodeAddresses addresses,
        EpmdFields epmd,
        long creation,
        Instant since,
        Set<Flag> flags,
        Optional<ClusterState> cluster) {
    public static final int KIND = 1;

    /// The addresses at which the node is reached instead of its peer's.
    ///
    /// @param local the address for nodes on the same host, if other hosts cannot use it
    public record NodeAddresses(Optional<String> address, Optional<String> local) {}

    /// What the node has sent in EPMD's request.
    ///
    /// @param port 0..65535; 0 if the node accepts no connections
    public record EpmdFields(int port, int nodeType, NodeEntry.Protocol protocol, Bytes extra) {}

    public enum Flag {
        /// The node has reported its host part. Otherwise the host part is assumed.
        HOST_VERIFIED(1),
        /// The node registered before its peer started, and has no EPMD connection.
        ADOPTED(2),
        /// The node has reported its creation.
        CREATION_VERIFIED(4),
        /// The node has rejected a probe for its name, and would log each further probe.
        DECLINED(8),
        /// The node's Erlang client has registered a port for incoming streams.
        TAKES_STREAMS(16);

        private final int bit;

        Flag(int bit) {
            this.bit = bit;
        }
    }

    public PublishedNode {
        Ranges.check("port", epmd.port(), 0, 0xffff);
        Ranges.check("nodeType", epmd.nodeType(), 0, 0xff);
        Ranges.check("creation", creation, 0, 0xffff_ffffL);
        flags = Set.copyOf(flags);
    }

    /// Creates the registration of a node that reports no state.
    public PublishedNode(
            String name,
            String host,
            NodeAddresses addresses,
            EpmdFields epmd,
            long creation,
            Instant since,
            Set<Flag> flags) {
        this(name, host, addresses, epmd, creation, since, flags, Optional.empty());
    }

    public PublishedNode with(Optional<ClusterState> other) {
        return new PublishedNode(name, host, addresses, epmd, creation, since, flags, other);
    }

    /// {@return the key of a registration}
    ///
    /// @param name the short name, or the full name if the short name is a duplicate
    public static Key key(String name) {
        return new Key(KIND, Bytes.utf8(name));
    }

    /// {@return how many of a peer's entries are registrations}
    public static int count(Map<Key, Bytes> entries) {
        return (int) entries.keySet().stream().filter(key -> key.kind() == KIND).count();
    }

    public Key key() {
        return key(name);
    }

    public int port() {
        return epmd.port();
    }

    public Optional<String> address() {
        return addresses.address();
    }

    /// {@return a copy for a node that is reached at another address and port}
    public PublishedNode at(InetSocketAddress endpoint) {
        return new PublishedNode(
                name,
                host,
                new NodeAddresses(
                        Optional.of(endpoint.getAddress().getHostAddress()), Optional.empty()),
                new EpmdFields(endpoint.getPort(), epmd.nodeType(), epmd.protocol(), epmd.extra()),
                creation,
                since,
                flags,
                cluster);
    }

    public boolean has(Flag flag) {
        return flags.contains(flag);
    }

    public boolean isHostAssumed() {
        return !has(Flag.HOST_VERIFIED);
    }

    /// Throws an `IllegalArgumentException` if the name is not a valid node name.
    public FullName fullName() {
        return new FullName(shortName(), host);
    }

    /// {@return the part of the node's name before the `@`}
    public String shortName() {
        return name.endsWith("@" + host) ? name.substring(0, name.indexOf('@')) : name;
    }

    /// Whether peers may open a connection to the node to probe it.
    ///
    /// @param owner the description of the node's peer
    public boolean mayProbe(PeerDescription owner) {
        return epmd.nodeType() == 'M' && owner.asksNodes();
    }

    /// The IP address in the node's verified name, as in `a@10.0.0.1`, unless it is a loopback or
    /// wildcard address. Standard Erlang nodes connect to this address, so it determines which
    /// network they use. The value is untrusted: a node can put any address in its name.
    public Optional<InetAddress> namedAddress() {
        return Addresses.parseRemote(host)
                .filter(_ -> !isHostAssumed())
                .filter(it -> !it.isLoopbackAddress() && !it.isAnyLocalAddress());
    }

    /// {@return whether the node is named by an address, or is not at all addresses of its host}
    public boolean hasOwnAddress() {
        return address().isPresent() || namedAddress().isPresent();
    }

    /// {@return the address that the peer recorded for the node, ignoring any address in its name}
    public String registeredAddress(PeerDescription owner) {
        return address().orElse(owner.advertise().getFirst());
    }

    /// Converts this registration to an entry of the name table.
    ///
    /// @param owner the peer with which the node registered
    /// @param state the owner's state
    /// @param description the owner's description
    /// @return empty if the name is not a valid node name. Such a registration is visible only on
    ///   its own host
    public Optional<NodeEntry> entry(
            PeerId owner, NodeEntry.State state, PeerDescription description) {
        try {
            return Optional.of(
                    new NodeEntry(
                            fullName(),
                            isHostAssumed() ? HostIs.ASSUMED : HostIs.VERIFIED,
                            namedAddress()
                                    .map(InetAddress::getHostAddress)
                                    .orElseGet(() -> registeredAddress(description)),
                            port(),
                            epmd.nodeType() == 'M' ? NodeEntry.Type.NORMAL : NodeEntry.Type.HIDDEN,
                            has(Flag.ADOPTED) ? NodeEntry.Source.ADOPTED : NodeEntry.Source.LIVE,
                            state,
                            Optional.of(owner.toString()),
                            OptionalLong.of(creation),
                            since,
                            epmd.protocol(),
                            NodeEntry.EntryRank.SOLE,
                            mayProbe(description),
                            addresses.local(),
                            false,
                            hasOwnAddress() ? List.of() : description.alternativeAddresses(),
                            List.of(),
                            cluster));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public Bytes encode() {
        int bits = 0;
        for (Flag flag : flags) {
            bits |= flag.bit;
        }
        FieldWriter out = new FieldWriter();
        out.u16(epmd.port())
                .u8(epmd.nodeType())
                .u8(epmd.protocol().protocol())
                .u16(epmd.protocol().highestVersion())
                .u16(epmd.protocol().lowestVersion())
                .i64(creation)
                .time(since)
                .u8(bits)
                .string(host)
                .string(address().orElse(""))
                .bytes(epmd.extra())
                .string(addresses.local().orElse(""))
                .optional(cluster, ClusterState::write);
        return out.toBytes();
    }

    /// {@return the registration under a key, if it is one that this version can read}
    public static Optional<PublishedNode> decode(Key key, Bytes value) {
        if (key.kind() != KIND) {
            return Optional.empty();
        }
        return FieldReader.tryRead(value, in -> read(key.name().toUtf8(), in));
    }

    private static PublishedNode read(String name, FieldReader in) {
        int port = in.u16("port");
        int nodeType = in.u8("nodeType");
        int protocol = in.u8("protocol");
        NodeEntry.Protocol versions =
                new NodeEntry.Protocol(in.u16("highestVersion"), in.u16("lowestVersion"), protocol);
        long creation = in.i64("creation");
        Instant since = in.time("since");
        int bits = in.u8("flags");
        Set<Flag> flags = EnumSet.allOf(Flag.class);
        flags.removeIf(flag -> (bits & flag.bit) == 0);
        String host = in.string("host");
        Optional<String> address = unlessEmpty(in.string("address"));
        EpmdFields epmd = new EpmdFields(port, nodeType, versions, in.bytes("Extra"));
        Optional<String> local = unlessEmpty(in.string("localAddress"));
        NodeAddresses addresses = new NodeAddresses(address, local);
        // COMPAT(0.10.0): its value ends here.
        Optional<ClusterState> cluster =
                in.hasMore() ? in.optional("cluster", ClusterState::read) : Optional.empty();
        return new PublishedNode(name, host, addresses, epmd, creation, since, flags, cluster);
    }

    private static Optional<String> unlessEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }
}
