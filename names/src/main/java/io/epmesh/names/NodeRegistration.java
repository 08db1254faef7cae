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
import java.util.Optional;
import java.util.OptionalLong;

/// A registration, as its peer publishes it under a key of kind [#KIND] and the short name. A
/// *namesake*, a node in a container whose short name another node of the same peer has, is
/// published under its full name. Peers that predate namesakes pass it on without showing it.
///
/// ```
/// | port 16 | nodeType 8 | protocol 8 | highestVersion 16 | lowestVersion 16 | creation 64 |
/// | since, ms since 1970, 64 | flags 8: 1 host verified, 2 adopted, 4 creation verified,
///   8 declined, 16 takes streams |
/// | host: length 16, UTF-8 | address: the same, empty for the peer's own |
/// | Extra: length 16, bytes | local address: as the host; may be absent or empty |
/// ```
///
/// @param name short name, or the full name of a namesake
/// @param host part of the full name
/// @param hostIs how the host part is known
/// @param address where the node is reached, if not at its peer's address
/// @param port 0..65535; 0 takes no connections
/// @param nodeType EPMD's NodeType
/// @param protocol EPMD's versions and protocol
/// @param creation 0..2^32-1: the node's own if known, otherwise the one from its peer
/// @param creationVerified whether the node's own is known
/// @param since when it registered, on the peer's clock
/// @param extra EPMD's Extra field
/// @param adopted whether it registered before its peer started, and holds no connection
/// @param declined whether it has refused to give its name, and would log each further question
/// @param takesStreams whether its Erlang client has a stream port at its peer
/// @param localAddress where the nodes of its own host reach it, if other hosts cannot use that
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

    /// Creates the registration of a connected node.
    public NodeRegistration(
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
            Bytes extra) {
        this(
                name,
                host,
                hostIs,
                address,
                port,
                nodeType,
                protocol,
                creation,
                creationVerified,
                since,
                extra,
                false,
                false,
                false,
                Optional.empty());
    }

    /// {@return the key of a registration}
    ///
    /// @param name short name, or the full name of a namesake
    public static Key key(String name) {
        return new Key(KIND, Bytes.utf8(name));
    }

    public Key key() {
        return key(name);
    }

    /// {@return the part of the node's name before the `@`}
    public String shortName() {
        return name.endsWith("@" + host) ? name.substring(0, name.indexOf('@')) : name;
    }

    /// Whether peers may connect to the node by themselves.
    ///
    /// @param owner the description of its peer
    public boolean mayAsk(PeerDescription owner) {
        return nodeType == 'M' && owner.asksNodes();
    }

    /// The address in the node's own name, unless that means the caller's host. Ordinary nodes dial
    /// it, so it decides which network a connection takes. A node can put any address there.
    public Optional<InetAddress> namedAddress() {
        return Addresses.parseRemote(host)
                .filter(_ -> hostIs == HostIs.VERIFIED)
                .filter(it -> !it.isLoopbackAddress() && !it.isAnyLocalAddress());
    }

    /// {@return where its peer has seen the node, whatever its name says}
    public String registeredAddress(PeerDescription owner) {
        return address.orElse(owner.advertise().getFirst());
    }

    /// The entry for this registration.
    ///
    /// @param owner its peer
    /// @param state of the owner
    /// @param description of the owner
    /// @return empty if no node can have this name, which then stays on its host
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
                            NodeEntry.Standing.SOLE,
                            mayAsk(description),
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
