package io.epmesh.epmd.protocol;

import io.epmesh.epmd.protocol.EpmdRequest.Alive2;
import io.epmesh.epmd.protocol.EpmdRequest.Dump;
import io.epmesh.epmd.protocol.EpmdRequest.Kill;
import io.epmesh.epmd.protocol.EpmdRequest.Names;
import io.epmesh.epmd.protocol.EpmdRequest.PortPlease2;
import io.epmesh.epmd.protocol.EpmdRequest.RefusedAlive2;
import io.epmesh.epmd.protocol.EpmdRequest.Stop;
import io.epmesh.epmd.protocol.EpmdRequest.StopNoName;
import io.netty.buffer.ByteBuf;

/// The bytes of requests. Big-endian; each follows its length, which [FrameDecoder] reads.
///
/// ```text
/// request   = Length:16 Body[Length]                                        Length 1..3057
/// ALIVE2    = 120 PortNo:16 NodeType:8 Protocol:8 HighestVersion:16 LowestVersion:16
///                 Nlen:16 NodeName[Nlen] Elen:16 Extra[Elen] (more bytes are ignored)
/// PORT2     = 122 NodeName[..] [NUL]         NAMES = 110       DUMP = 100
/// KILL      = 107                                            (bytes after these three: ignored)
/// STOP      = 115 NodeName[..] [NUL ..]
/// ```
public final class RequestCodec {
    public static final int ALIVE2 = 120;
    public static final int PORT_PLEASE2 = 122;
    public static final int NAMES = 110;
    public static final int DUMP = 100;
    public static final int KILL = 107;
    public static final int STOP = 115;

    private static final int NLEN_AT = 9;
    private static final int NAME_AT = 11;

    /// Bytes of ALIVE2 besides the name and Extra.
    private static final int ALIVE2_FIXED = 13;

    private RequestCodec() {}

    public static boolean isOpcode(int opcode) {
        return switch (opcode) {
            case ALIVE2, PORT_PLEASE2, NAMES, DUMP, KILL, STOP -> true;
            default -> false;
        };
    }

    /// Reads the body of a request, starting with its opcode. The buffer's indices do not change.
    ///
    /// @throws ProtocolViolation if the connection must be closed without a reply
    public static EpmdRequest decode(ByteBuf body) {
        int opcode = body.getUnsignedByte(body.readerIndex());
        return switch (opcode) {
            case ALIVE2 -> alive2(body.slice());
            case PORT_PLEASE2 -> portPlease2(body);
            case NAMES -> new Names();
            case DUMP -> new Dump();
            case KILL -> new Kill();
            case STOP -> stop(body);
            default -> throw new ProtocolViolation("opcode: " + opcode + " (expected: a request)");
        };
    }

    private static EpmdRequest alive2(ByteBuf body) {
        int size = body.readableBytes();
        if (size <= ALIVE2_FIXED) {
            throw tooShort(size, ALIVE2_FIXED + 1);
        }
        int nlen = body.getUnsignedShort(NLEN_AT);
        if (nlen + ALIVE2_FIXED > size) {
            throw tooShort(size, nlen + ALIVE2_FIXED);
        }
        int elen = body.getUnsignedShort(NAME_AT + nlen);
        if (nlen + elen + ALIVE2_FIXED > size) {
            throw tooShort(size, nlen + elen + ALIVE2_FIXED);
        }
        if (body.indexOf(NAME_AT, NAME_AT + nlen, (byte) 0) >= 0) {
            throw new ProtocolViolation("ALIVE2_REQ: NUL inside NodeName");
        }
        int highestVersion = body.getUnsignedShort(5);
        if (elen > Extra.MAX_BYTES) {
            return new RefusedAlive2(highestVersion, "Extra: %d bytes".formatted(elen));
        }
        Extra extra = Extra.of(body, NAME_AT + nlen + 2, elen);
        PortInfo info =
                new PortInfo(
                        body.getUnsignedShort(1),
                        body.getUnsignedByte(3),
                        body.getUnsignedByte(4),
                        highestVersion,
                        body.getUnsignedShort(7),
                        extra);
        return NodeName.decode(body, NAME_AT, nlen)
                .<EpmdRequest>map(name -> alive2(name, info))
                .orElseGet(() -> new RefusedAlive2(highestVersion, "NodeName: invalid"));
    }

    /// Refuses a name that contains an `@`. Real nodes register only short names, and full names
    /// are looked up across the mesh, so such a request can only be an attempt to impersonate a
    /// node.
    private static EpmdRequest alive2(NodeName name, PortInfo info) {
        return name.isFull()
                ? new RefusedAlive2(
                        info.highestVersion(), "NodeName: \"%s\" contains an @".formatted(name))
                : new Alive2(name, info);
    }

    private static ProtocolViolation tooShort(int size, int expected) {
        return new ProtocolViolation(
                "ALIVE2_REQ: %d bytes (expected: at least %d)".formatted(size, expected));
    }

    /// Reads the body of a PORT_PLEASE2_REQ: a name, with or without a NUL at its end. The buffer's
    /// indices do not change.
    ///
    /// @throws ProtocolViolation if the name is invalid
    private static PortPlease2 portPlease2(ByteBuf body) {
        int start = body.readerIndex() + 1;
        int end = body.writerIndex();
        if (end > start && body.getByte(end - 1) == 0) {
            end--;
        }
        return NodeName.decode(body, start, end - start)
                .map(PortPlease2::new)
                .orElseThrow(() -> new ProtocolViolation("PORT_PLEASE2_REQ: invalid NodeName"));
    }

    /// The name ends at the first NUL, or with the body.
    private static EpmdRequest stop(ByteBuf body) {
        int start = body.readerIndex() + 1;
        int end = body.writerIndex();
        if (end == start) {
            throw new ProtocolViolation("STOP_REQ: missing NodeName");
        }
        int nul = body.indexOf(start, end, (byte) 0);
        int length = (nul < 0 ? end : nul) - start;
        return NodeName.decode(body, start, length)
                .<EpmdRequest>map(Stop::new)
                .orElseGet(StopNoName::new);
    }

    /// Writes a request with its length.
    ///
    /// @throws IllegalArgumentException if it cannot be sent ([RefusedAlive2], [StopNoName])
    public static void encode(EpmdRequest request, ByteBuf out) {
        int lengthAt = out.writerIndex();
        out.writeShort(0);
        switch (request) {
            case Alive2(NodeName name, PortInfo info) -> info.writeTo(out.writeByte(ALIVE2), name);
            case PortPlease2(NodeName name) ->
                    out.writeByte(PORT_PLEASE2).writeBytes(name.toBytes());
            case Names() -> out.writeByte(NAMES);
            case Dump() -> out.writeByte(DUMP);
            case Kill() -> out.writeByte(KILL);
            case Stop(NodeName name) -> out.writeByte(STOP).writeBytes(name.toBytes());
            case RefusedAlive2 _, StopNoName _ ->
                    throw new IllegalArgumentException("request: " + request + " (cannot be sent)");
        }
        out.setShort(lengthAt, out.writerIndex() - lengthAt - 2);
    }
}
