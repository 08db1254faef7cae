package io.epmesh.addon.relay.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The wire format of a [TrunkRequest], defined only here:
///
/// ```
/// magic:16=0x6572 version:8 kind:8=1|4|5 sourceLength:16 source targetLength:16 target
/// magic:16=0x6572 version:8 kind:8=2
/// magic:16=0x6572 version:8 kind:8=3 end end          of a connection, the client's first
/// end    port:16 length:8=4|16 address
/// ```
///
/// Kind 4 opens a stream, and 5 resumes one.
///
/// The answer to kind 3 is `status:8=0 nameLength:16 name`, or `status:8=1` if the node is not
/// known.
///
/// In every version, a request begins with `magic` and `version`.
final class TrunkCodec {
    /// The maximum length of a name in UTF-8, enough for a node name of 255 characters and a host
    /// name.
    static final int MAX_NAME_BYTES = 1_500;

    private static final int MAGIC = 0x6572;
    private static final int HEADER_BYTES = 2 + 1 + 1;
    private static final int JOIN = 1;
    private static final int LIST_CABLES = 2;
    private static final int FIND_SOURCE = 3;
    private static final int OPEN_STREAM = 4;
    private static final int RESUME_STREAM = 5;

    private TrunkCodec() {}

    /// The request has a version that this relay does not speak.
    static final class VersionException extends CorruptedFrameException {
        private static final long serialVersionUID = 1L;

        private VersionException(int version, TrunkVersions spoken) {
            super("trunk request: version %d (expected: %s)".formatted(version, spoken));
        }
    }

    static boolean isName(String name) {
        int length = name.getBytes(StandardCharsets.UTF_8).length;
        return length >= 1 && length <= MAX_NAME_BYTES;
    }

    static void checkName(String what, String name) {
        int length = name.getBytes(StandardCharsets.UTF_8).length;
        if (!isName(name)) {
            throw new IllegalArgumentException(
                    "%s: %d bytes (expected: 1..%d)".formatted(what, length, MAX_NAME_BYTES));
        }
    }

    static void encode(TrunkRequest request, int version, ByteBuf out) {
        out.writeShort(MAGIC).writeByte(version);
        switch (request) {
            case TrunkRequest.Join(String source, String target, ConnectMode mode) -> {
                out.writeByte(
                        switch (mode) {
                            case PLAIN -> JOIN;
                            case OPEN_STREAM -> OPEN_STREAM;
                            case RESUME_STREAM -> RESUME_STREAM;
                        });
                writeName(out, source);
                writeName(out, target);
            }
            case TrunkRequest.ListCables() -> out.writeByte(LIST_CABLES);
            case TrunkRequest.FindSource(var client, var server) -> {
                out.writeByte(FIND_SOURCE);
                writeEnd(out, client);
                writeEnd(out, server);
            }
        }
    }

    /// Reads a request from the start of `in`; empty while it is incomplete.
    ///
    /// @throws VersionException if its version is not one of `versions`
    /// @throws CorruptedFrameException if the bytes are not a request
    static Optional<TrunkRequest> decode(ByteBuf in, TrunkVersions versions) {
        ByteBuf seen = in.duplicate();
        if (seen.readableBytes() < HEADER_BYTES) {
            return Optional.empty();
        }
        int magic = seen.readUnsignedShort();
        int version = seen.readUnsignedByte();
        if (magic != MAGIC) {
            throw new CorruptedFrameException(
                    "trunk request: magic %04x (expected: %04x)".formatted(magic, MAGIC));
        }
        if (!versions.contain(version)) {
            throw new VersionException(version, versions);
        }
        int kind = seen.readUnsignedByte();
        Optional<TrunkRequest> request =
                switch (kind) {
                    case JOIN -> join(seen, ConnectMode.PLAIN);
                    case OPEN_STREAM -> join(seen, ConnectMode.OPEN_STREAM);
                    case RESUME_STREAM -> join(seen, ConnectMode.RESUME_STREAM);
                    case LIST_CABLES -> Optional.of(new TrunkRequest.ListCables());
                    case FIND_SOURCE -> findSource(seen);
                    default ->
                            throw new CorruptedFrameException(
                                    "trunk request: kind %d (expected: %d..%d)"
                                            .formatted(kind, JOIN, RESUME_STREAM));
                };
        request.ifPresent(_ -> in.readerIndex(seen.readerIndex()));
        return request;
    }

    private static Optional<TrunkRequest> join(ByteBuf in, ConnectMode mode) {
        Optional<String> source = name(in);
        Optional<String> target = source.isEmpty() ? Optional.empty() : name(in);
        return target.map(name -> new TrunkRequest.Join(source.orElseThrow(), name, mode));
    }

    private static Optional<TrunkRequest> findSource(ByteBuf in) {
        Optional<InetSocketAddress> client = end(in);
        Optional<InetSocketAddress> server = client.isEmpty() ? Optional.empty() : end(in);
        return server.map(end -> new TrunkRequest.FindSource(client.orElseThrow(), end));
    }

    private static void writeEnd(ByteBuf out, InetSocketAddress end) {
        byte[] address = end.getAddress().getAddress();
        out.writeShort(end.getPort()).writeByte(address.length).writeBytes(address);
    }

    private static Optional<InetSocketAddress> end(ByteBuf in) {
        if (in.readableBytes() < 2 + 1) {
            return Optional.empty();
        }
        int length = in.getUnsignedByte(in.readerIndex() + 2);
        if (length != 4 && length != 16) {
            throw new CorruptedFrameException(
                    "address: %d bytes (expected: 4 or 16)".formatted(length));
        }
        if (in.readableBytes() < 2 + 1 + length) {
            return Optional.empty();
        }
        int port = in.readUnsignedShort();
        byte[] address = new byte[in.readUnsignedByte()];
        in.readBytes(address);
        try {
            return Optional.of(new InetSocketAddress(InetAddress.getByAddress(address), port));
        } catch (UnknownHostException e) {
            throw new IllegalStateException("4 or 16 bytes always are an address", e);
        }
    }

    static void encodeSource(Optional<String> name, ByteBuf out) {
        if (name.filter(TrunkCodec::isName).isPresent()) {
            out.writeByte(TrunkAnswer.JOINED.code());
            writeName(out, name.get());
        } else {
            out.writeByte(TrunkAnswer.NO_SUCH_NODE.code());
        }
    }

    /// Reads the answer to [TrunkRequest.FindSource]; empty while it is incomplete.
    ///
    /// @throws CorruptedFrameException if it has no name
    static Optional<String> decodeSource(ByteBuf in) {
        int status = in.getByte(in.readerIndex());
        if (status != TrunkAnswer.JOINED.code()) {
            throw new CorruptedFrameException("source: status %d (expected: 0)".formatted(status));
        }
        ByteBuf seen = in.duplicate().skipBytes(1);
        Optional<String> name = name(seen);
        name.ifPresent(_ -> in.readerIndex(seen.readerIndex()));
        return name;
    }

    private static Optional<String> name(ByteBuf in) {
        if (in.readableBytes() < 2) {
            return Optional.empty();
        }
        int length = checkLength(in.getUnsignedShort(in.readerIndex()));
        return in.readableBytes() < 2 + length ? Optional.empty() : Optional.of(readName(in));
    }

    static void writeName(ByteBuf out, String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        out.writeShort(bytes.length).writeBytes(bytes);
    }

    /// Reads a name: a 16-bit length, then UTF-8.
    ///
    /// @throws CorruptedFrameException if the length or the encoding is invalid
    /// @throws IndexOutOfBoundsException if the name is incomplete
    static String readName(ByteBuf in) {
        byte[] bytes = new byte[checkLength(in.readUnsignedShort())];
        in.readBytes(bytes);
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException e) {
            throw new CorruptedFrameException("name: not UTF-8");
        }
    }

    private static int checkLength(int length) {
        if (length < 1 || length > MAX_NAME_BYTES) {
            throw new CorruptedFrameException(
                    "name: %d bytes (expected: 1..%d)".formatted(length, MAX_NAME_BYTES));
        }
        return length;
    }
}
