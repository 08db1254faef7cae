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
/// | flags 8: 1 override; absent if there are none |
/// ```
///
/// A text is a 16-bit length and UTF-8.
///
/// @param port 1..65535
/// @param address where the node is reached, never empty
/// @param host as it was given, if any
/// @param writer host of the peer where it was added
/// @param override whether other hosts prefer it to the node's registration
public record NodeMapping(
        FullName node,
        int port,
        String address,
        Optional<String> host,
        String writer,
        boolean override) {
    public static final int KIND = 3;

    private static final int OVERRIDE = 1;

    public NodeMapping {
        Ranges.check("port", port, 1, 0xffff);
        if (address.isEmpty()) {
            throw new IllegalArgumentException("address: '' (expected: an address or host name)");
        }
    }

    /// Creates a mapping that yields to the node's registration.
    public NodeMapping(
            FullName node, int port, String address, Optional<String> host, String writer) {
        this(node, port, address, host, writer, false);
    }

    /// {@return the key under which this mapping is written}
    public Key key() {
        return key(node, writer);
    }

    /// The key under which a host writes a name.
    static Key key(FullName node, String writer) {
        return node.hasLoopbackHost() ? new Key(KIND, Bytes.utf8(node + "@" + writer)) : key(node);
    }

    /// {@return the key that all hosts share for a name} Older peers use it for `localhost` too.
    public static Key key(FullName node) {
        return new Key(KIND, Bytes.utf8(node.toString()));
    }

    /// The node that a key of this kind belongs to; empty if its name is not valid.
    static Optional<FullName> node(Key key) {
        String text = key.name().toUtf8();
        int last = text.lastIndexOf('@');
        return last == text.indexOf('@')
                ? FullName.read(text)
                : FullName.read(text.substring(0, last)).filter(FullName::hasLoopbackHost);
    }

    public Bytes encode() {
        FieldWriter out =
                new FieldWriter().u16(port).string(address).string(host.orElse("")).string(writer);
        return (override ? out.u8(OVERRIDE) : out).toBytes();
    }

    /// Whether another mapping leads to the same place.
    boolean agreesWith(NodeMapping other) {
        return port == other.port && address.equals(other.address);
    }

    /// {@return the mapping under a key, if it is one that this version can read}
    public static Optional<NodeMapping> decode(Key key, Bytes value) {
        if (key.kind() != KIND) {
            return Optional.empty();
        }
        return node(key).flatMap(node -> FieldReader.tryRead(value, in -> read(node, in)));
    }

    private static NodeMapping read(FullName node, FieldReader in) {
        return new NodeMapping(
                node,
                in.u16("port"),
                in.string("address"),
                Optional.of(in.string("host")).filter(text -> !text.isEmpty()),
                in.string("writer"),
                in.hasMore() && (in.u8("flags") & OVERRIDE) != 0);
    }
}
