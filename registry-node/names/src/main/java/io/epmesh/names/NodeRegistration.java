package io.epmesh.names;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.network.Addresses;
import io.epmesh.gossip.Key;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.NodeEntry.HostIs;
import java.net.InetAddress;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// A node's registration, which its peer publishes under a key of kind [#KIND] and the node's short
/// name. A node in a container may have the same short name as another node of the same peer. Such
/// a duplicate is published under its full name, and older peers replicate it without listing it.
///
/// ```
/// | port 16 | nodeType 8 | protocol 8 | highestVersion 16 | lowestVersion 16 | creation 64 |
/// | since, ms since 1970, 64 | flags 8: 1 host verified, 2 adopted, 4 creation verified,
///   8 declined, 16 takes streams |
/// | host: length 16, UTF-8 | address: the same, empty for the peer's own |
/// | Extra: length 16, bytes | local address: as the host; may be absent or empty |
/// ```
///
/// @param name the short name, or the full name if the short name is a duplicate
/// @param host the host part of the full name
/// @param hostIs whether the host part is verified or assumed
/// @param address where the node is reached, if not at its peer's address
/// @param port 0..65535; 0 if the node accepts no connections
/// @param nodeType EPMD's NodeType
/// @param protocol EPMD's versions and protocol
/// @param creation 0..2^32-1: the number that the node reported, otherwise the one its peer
///   assigned
/// @param creationVerified whether `creation` was reported by the node
/// @param since when the node registered, by the peer's clock
/// @param extra EPMD's Extra field
/// @param adopted whether the node registered before its peer started, and has no EPMD connection
/// @param declined whether the node has rejected a probe for its name, and would log each further
///   probe
/// @param takesStreams whether the node's Erlang client has registered a port for incoming streams
/// @param localAddress the address for nodes on the same host, if other hosts cannot use it
public record NodeRegistration(
        String name,
        String host,
        HostIs hostIs,
        Optional<String> address,
        int port,
        int nodeType,
        NodeEntry.Protocol protocol,
        long creation,
        boolean creationVerified,
        Instant since,
        Bytes extra,
        boolean adopted,
        boolean declined,
        boolean takesStreams,
        Optional<String> localAddress) {
    public static final int KIND = 1;

    private static final int HOST_VERIFIED = 1;
    private static final int ADOPTED = 2;
    private static final int CREATION_VERIFIED = 4;
    private static final int DECLINED = 8;
    private static final int TAKES_STREAMS = 16;

    public NodeRegistration {
        Ranges.check("port", port, 0, 0xffff);
        Ranges.check("nodeType", nodeType, 0, 0xff);
        Ranges.check("creation", creation, 0, 0xffff_ffffL);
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

    /// {@return the part of the node's name before the `@`}
    public String shortName() {
        return name.endsWith("@" + host) ? name.substring(0, name.indexOf('@')) : name;
    }

    /// Whether peers may open a connection to the node to probe it.
    ///
    /// @param owner the description of the node's peer
    public boolean mayProbe(PeerDescription owner) {
        return nodeType == 'M' && owner.asksNodes();
    }

    /// The IP address in the node's verified name, as in `a@10.0.0.1`, unless it is a loopback or
    /// wildcard address. Standard Erlang nodes connect to this address, so it determines which
    /// network they use. The value is untrusted: a node can put any address in its name.
    public Optional<InetAddress> namedAddress() {
        return Addresses.parseRemote(host)
                .filter(_ -> hostIs == HostIs.VERIFIED)
                .filter(it -> !it.isLoopbackAddress() && !it.isAnyLocalAddress());
    }

    /// {@return the address that the peer recorded for the node, ignoring any address in its name}
    public String registeredAddress(PeerDescription owner) {
        return address.orElse(owner.advertise().getFirst());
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
                            new FullName(shortName(), host),
                            hostIs,
                            namedAddress()
                                    .map(InetAddress::getHostAddress)
                                    .orElseGet(() -> registeredAddress(description)),
                            port,
                            nodeType == 'M' ? NodeEntry.Type.NORMAL : NodeEntry.Type.HIDDEN,
                            adopted ? NodeEntry.Source.ADOPTED : NodeEntry.Source.LIVE,
                            state,
                            Optional.of(owner.toString()),
                            OptionalLong.of(creation),
                            since,
                            protocol,
                            NodeEntry.EntryRank.SOLE,
                            mayProbe(description),
                            localAddress,
                            false));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public Bytes encode() {
        int flags =
                (hostIs == HostIs.VERIFIED ? HOST_VERIFIED : 0)
                        | (adopted ? ADOPTED : 0)
                        | (creationVerified ? CREATION_VERIFIED : 0)
                        | (declined ? DECLINED : 0)
                        | (takesStreams ? TAKES_STREAMS : 0);
        FieldWriter out = new FieldWriter();
        out.u16(port)
                .u8(nodeType)
                .u8(protocol.protocol())
                .u16(protocol.highestVersion())
                .u16(protocol.lowestVersion())
                .i64(creation)
                .time(since)
                .u8(flags)
                .string(host)
                .string(address.orElse(""))
                .bytes(extra);
        localAddress.ifPresent(out::string);
        return out.toBytes();
    }

    /// {@return the registration under a key, if it is one that this version can read}
    public static Optional<NodeRegistration> decode(Key key, Bytes value) {
        if (key.kind() != KIND) {
            return Optional.empty();
        }
        return FieldReader.tryRead(value, in -> read(key.name().toUtf8(), in));
    }

    private static NodeRegistration read(String name, FieldReader in) {
        int port = in.u16("port");
        int nodeType = in.u8("nodeType");
        int protocol = in.u8("protocol");
        NodeEntry.Protocol versions =
                new NodeEntry.Protocol(in.u16("highestVersion"), in.u16("lowestVersion"), protocol);
        long creation = in.i64("creation");
        Instant since = in.time("since");
        int flags = in.u8("flags");
        return new NodeRegistration(
                name,
                in.string("host"),
                (flags & HOST_VERIFIED) != 0 ? HostIs.VERIFIED : HostIs.ASSUMED,
                Optional.of(in.string("address")).filter(text -> !text.isEmpty()),
                port,
                nodeType,
                versions,
                creation,
                (flags & CREATION_VERIFIED) != 0,
                since,
                in.bytes("Extra"),
                (flags & ADOPTED) != 0,
                (flags & DECLINED) != 0,
                (flags & TAKES_STREAMS) != 0,
                Optional.of(in.hasMore() ? in.string("localAddress") : "")
                        .filter(text -> !text.isEmpty()));
    }
}
