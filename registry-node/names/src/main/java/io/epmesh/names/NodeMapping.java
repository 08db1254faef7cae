package io.epmesh.names;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.Key;
import java.util.Optional;

/// A mapping, as stored under a key of kind [#KIND] and the node's full name. Each host has its own
/// `localhost`, so for such a name the key ends in `@` and the writer.
///
/// ```
/// | port 16 | address | host as given, or empty | writer: the peer's canonical host |
/// | flags 8: 1 override, 2 follows, 4 no member; absent if 0 | followed host, with flag 2 |
/// ```
///
/// A text is a 16-bit length and UTF-8. [FollowedHost] has its own layout.
///
/// @param address where the node was reached when the mapping was added, never empty
/// @param writer host of the peer where it was added
/// @param follows the host whose current address replaces `address`
public record NodeMapping(
        FullName node,
        MappingValue value,
        String address,
        String writer,
        Optional<FollowedHost> follows)
        implements MappingValue.Holder {
    public static final int KIND = 3;

    private static final int OVERRIDE = 1;
    private static final int FOLLOWS = 2;

    /// Negative, because all mappings that 0.10.0 or older has stored admit their address.
    private static final int NO_MEMBER = 4;

    public NodeMapping {
        Ranges.check("port", value.port(), 1, 0xffff);
        if (address.isEmpty()) {
            throw new IllegalArgumentException("address: '' (expected: an address or host name)");
        }
    }

    /// {@return the mapping to store for a request that was made on the host `writer`}
    public static NodeMapping of(MappingRequest request, MappingTarget target, String writer) {
        return new NodeMapping(
                request.node(), request.value(), target.address(), writer, target.follows());
    }

    /// Where the node is reached now.
    public String addressAmong(PeerHosts hosts) {
        return target().addressHere(hosts);
    }

    public MappingTarget target() {
        return new MappingTarget(address, followed())
                .pinGivenAddress(node, host().orElse(node.host()));
    }

    /// The host whose address this mapping tracks. Early releases stored no such host, so their
    /// mappings have a fixed address. The exception is a real host name that was stored with a
    /// loopback address: that address is valid only on the named host, so the mapping tracks that
    /// host.
    private Optional<FollowedHost> followed() {
        return follows.or(() ->
                host().filter(name -> !name.equals(address))
                        .filter(name -> !Hosts.isLoopback(name) && !Hosts.isLiteral(name))
                        .filter(_ -> Hosts.isLoopbackAddress(address))
                        .map(name ->
                                new FollowedHost(name, Optional.empty(), Optional.of(address))));
    }

    /// {@return the key under which this mapping is written}
    public Key key() {
        return key(node, writer);
    }

    /// The key under which the host `writer` stores the mapping for `node`.
    public static Key key(FullName node, String writer) {
        return node.hasLoopbackHost() ? new Key(KIND, Bytes.utf8(node + "@" + writer)) : key(node);
    }

    /// {@return the key that all hosts share for a name} Early releases stored the mappings of
    /// `localhost` there too.
    public static Key key(FullName node) {
        return new Key(KIND, Bytes.utf8(node.toString()));
    }

    /// The node that a key of this kind belongs to; empty if its name is not valid.
    public static Optional<FullName> node(Key key) {
        String text = key.name().toUtf8();
        int last = text.lastIndexOf('@');
        return last == text.indexOf('@')
                ? FullName.read(text)
                : FullName.read(text.substring(0, last)).filter(FullName::hasLoopbackHost);
    }

    public Bytes encode() {
        FieldWriter out =
                new FieldWriter()
                        .u16(port())
                        .string(address)
                        .string(host().orElse(""))
                        .string(writer);
        int flags =
                (override() ? OVERRIDE : 0)
                        | (follows.isPresent() ? FOLLOWS : 0)
                        | (member() ? 0 : NO_MEMBER);
        if (flags != 0) {
            out.u8(flags);
        }
        follows.ifPresent(it -> it.write(out));
        return out.toBytes();
    }

    /// Whether `other` currently has the same address and port.
    boolean agreesWith(NodeMapping other, PeerHosts hosts) {
        return port() == other.port() && addressAmong(hosts).equals(other.addressAmong(hosts));
    }

    /// Whether replacing `other` with this mapping would change nothing except the writer.
    public boolean repeats(NodeMapping other, PeerHosts hosts) {
        return agreesWith(other, hosts) && value.equals(other.value);
    }

    /// {@return the mapping under a key, if it is one that this version can read}
    public static Optional<NodeMapping> decode(Key key, Bytes value) {
        if (key.kind() != KIND) {
            return Optional.empty();
        }
        return node(key).flatMap(node -> decode(node, value));
    }

    /// {@return the mapping of a node, if its value is one that this version can read}
    public static Optional<NodeMapping> decode(FullName node, Bytes value) {
        return FieldReader.tryRead(value, in -> read(node, in));
    }

    private static NodeMapping read(FullName node, FieldReader in) {
        int port = in.u16("port");
        String address = in.string("address");
        Optional<String> host = Optional.of(in.string("host")).filter(text -> !text.isEmpty());
        String writer = in.string("writer");
        int flags = in.hasMore() ? in.u8("flags") : 0;
        return new NodeMapping(
                node,
                new MappingValue(host, port, (flags & OVERRIDE) != 0, (flags & NO_MEMBER) == 0),
                address,
                writer,
                (flags & FOLLOWS) == 0 ? Optional.empty() : Optional.of(FollowedHost.read(in)));
    }
}
