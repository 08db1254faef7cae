package io.epmesh.gossip.transport;

import io.epmesh.gossip.PeerId;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// The first bytes of each side of a connection: who speaks, and for which mesh.
///
/// ```
/// magic:4 "EPMG"  lowest:1  highest:1  reserved:2 (0)
/// mesh:8          first bytes of the SHA-256 of the mesh name
/// high:8 low:8    peer id
/// incarnation:8
/// ```
///
/// These bytes never change. `lowest` and `highest` are the protocol versions that the caller
/// speaks; 0 as the highest stands for the lowest. The caller is accepted if this peer speaks one
/// of them. It speaks the lowest until the called peer answers.
///
/// @param versions that the sender speaks
/// @param mesh digest of the mesh name
/// @param peer the sender
/// @param incarnation of the sender
public record Hello(Versions versions, long mesh, PeerId peer, long incarnation) {
    /// Size of the encoded form.
    static final int LENGTH = 40;

    private static final int MAGIC = 0x45504d47;
    private static final int RESERVED_LENGTH = 2;

    /// A range of protocol versions, including both ends.
    public record Versions(int lowest, int highest) {
        /// The protocol versions that this release supports.
        static final Versions OURS = new Versions(2, 2);

        boolean hasOneOf(Versions others) {
            return lowest <= others.highest && others.lowest <= highest;
        }

        @Override
        public String toString() {
            return lowest + ".." + highest;
        }
    }

    /// Creates a hello with the protocol versions of this release.
    public Hello(long mesh, PeerId peer, long incarnation) {
        this(Versions.OURS, mesh, peer, incarnation);
    }

    /// The digest of a mesh name.
    public static long mesh(String name) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256")
                            .digest(name.getBytes(StandardCharsets.UTF_8));
            return ByteBuffer.wrap(digest).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /// Appends the encoded form.
    void encode(ByteBuf out) {
        out.writeInt(MAGIC).writeByte(versions.lowest()).writeByte(versions.highest());
        out.writeZero(RESERVED_LENGTH);
        out.writeLong(mesh).writeLong(peer.high()).writeLong(peer.low()).writeLong(incarnation);
    }

    /// Rejects bytes that cannot start a hello, however few have arrived.
    ///
    /// @throws CorruptedFrameException naming the wrong byte
    static void checkStart(ByteBuf in) {
        for (int i = 0; i < Math.min(Integer.BYTES, in.readableBytes()); i++) {
            int expected = (MAGIC >>> (Byte.SIZE * (Integer.BYTES - 1 - i))) & 0xff;
            int actual = in.getUnsignedByte(in.readerIndex() + i);
            if (actual != expected) {
                throw new CorruptedFrameException(
                        "magic[%d]: %d (expected: %d)".formatted(i, actual, expected));
            }
        }
    }

    /// Reads the [#LENGTH] bytes of a hello.
    ///
    /// @throws CorruptedFrameException naming the field and what is expected
    static Hello decode(ByteBuf in) {
        checkStart(in);
        in.skipBytes(Integer.BYTES);
        int lowest = in.readUnsignedByte();
        int highest = in.readUnsignedByte();
        in.skipBytes(RESERVED_LENGTH);
        return new Hello(
                new Versions(lowest, highest == 0 ? lowest : highest),
                in.readLong(),
                new PeerId(in.readLong(), in.readLong()),
                in.readLong());
    }
}
