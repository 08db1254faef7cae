package io.epmesh.core.adoption;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import io.epmesh.core.local.SelfDescription;
import io.epmesh.epmd.protocol.Extra;
import io.epmesh.epmd.protocol.NodeName;
import io.epmesh.epmd.protocol.PortInfo;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/// Encodes and decodes the records of the registration log. Numbers are big-endian, text is a
/// 16-bit length and UTF-8. Readers skip what follows the fields that they know.
///
/// ```
/// boot:  | 1 8 | boot id: text |
/// held:  | 2 8 | flags 8: 1 socket known, 2 described, 4 declined | port 16 | nodeType 8 |
///        | protocol 8 | highestVersion 16 | lowestVersion 16 | creation 32 |
///        | since, ms since 1970, 64 | socket inode 64 | reported creation 32 | name: text |
///        | source: length 16, 4 or 16 bytes |
///        | Extra: length 16, bytes | reported name: text | reported host: text |
/// freed: | 3 8 | name: text |
/// floor: | 4 8 | creation 32 |
/// port:  | 5 8 | EPMD port 16 |
/// ```
final class LogCodec {
    private static final int BOOT = 1;
    private static final int HELD = 2;
    private static final int FREED = 3;
    private static final int FLOOR = 4;
    private static final int PORT = 5;
    private static final int SOCKET_KNOWN = 1;
    private static final int DESCRIBED = 2;
    private static final int DECLINED = 4;

    private LogCodec() {}

    static byte[] encode(LogRecord entry) {
        FieldWriter out = new FieldWriter();
        switch (entry) {
            case LogRecord.Boot(String id) -> out.u8(BOOT).string(id);
            case LogRecord.Held(SavedNode node) -> write(out.u8(HELD), node);
            case LogRecord.Freed(NodeName name) -> out.u8(FREED).string(name.value());
            case LogRecord.Floor(long creation) -> out.u8(FLOOR).u32(creation);
            case LogRecord.Port(int port) -> out.u8(PORT).u16(port);
        }
        return out.toArray();
    }

    private static void write(FieldWriter out, SavedNode node) {
        PortInfo info = node.info();
        int flags =
                (node.socket().isPresent() ? SOCKET_KNOWN : 0)
                        | (node.description().isPresent() ? DESCRIBED : 0)
                        | (node.declined() ? DECLINED : 0);
        out.u8(flags)
                .u16(info.port())
                .u8(info.nodeType())
                .u8(info.protocol())
                .u16(info.highestVersion())
                .u16(info.lowestVersion())
                .u32(node.creation())
                .time(node.since())
                .i64(node.socket().orElse(0))
                .u32(node.description().map(SelfDescription::creation).orElse(0L))
                .string(node.name().value())
                .bytes(Bytes.wrap(node.source().getAddress()))
                .bytes(Bytes.wrap(info.extra().toBytes()))
                .string(node.description().map(SelfDescription::name).orElse(""))
                .string(node.description().map(SelfDescription::host).orElse(""));
    }

    /// Decodes a record; empty if it is invalid, or of a kind that only later versions know.
    static Optional<LogRecord> decode(byte[] payload) {
        FieldReader in = new FieldReader(payload);
        try {
            return switch (in.u8("kind")) {
                case BOOT -> Optional.of(new LogRecord.Boot(in.string("boot id")));
                case HELD -> Optional.of(new LogRecord.Held(held(in)));
                case FREED -> Optional.of(new LogRecord.Freed(new NodeName(in.string("name"))));
                case FLOOR -> Optional.of(new LogRecord.Floor(in.u32("creation")));
                case PORT -> Optional.of(new LogRecord.Port(in.u16("port")));
                default -> Optional.empty();
            };
        } catch (MalformedException | IllegalArgumentException | UnknownHostException _) {
            return Optional.empty();
        }
    }

    private static SavedNode held(FieldReader in) throws UnknownHostException {
        int flags = in.u8("flags");
        int port = in.u16("port");
        int nodeType = in.u8("nodeType");
        int protocol = in.u8("protocol");
        int highestVersion = in.u16("highestVersion");
        int lowestVersion = in.u16("lowestVersion");
        long creation = in.u32("creation");
        Instant since = in.time("since");
        long inode = in.i64("socket inode");
        long describedCreation = in.u32("reported creation");
        NodeName name = new NodeName(in.string("name"));
        InetAddress source = InetAddress.getByAddress(in.bytes("source").toArray());
        Extra extra = Extra.of(in.bytes("Extra").toArray());
        String describedName = in.string("reported name");
        String describedHost = in.string("reported host");
        return new SavedNode(
                name,
                new PortInfo(port, nodeType, protocol, highestVersion, lowestVersion, extra),
                creation,
                since,
                source,
                (flags & SOCKET_KNOWN) != 0 ? OptionalLong.of(inode) : OptionalLong.empty(),
                (flags & DESCRIBED) != 0
                        ? Optional.of(
                                new SelfDescription(
                                        describedName, describedHost, describedCreation))
                        : Optional.empty(),
                (flags & DECLINED) != 0);
    }
}
