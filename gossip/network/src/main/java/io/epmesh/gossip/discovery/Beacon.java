package io.epmesh.gossip.discovery;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.MeshKey;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/// A multicast datagram which announces that a peer of this mesh listens at the sender's address.
///
/// ```
/// magic:4 "EPMB"  version:1  kind:1 (0 announcement, 1 also a query)  port:2
/// mesh:8          first bytes of the SHA-256 of the mesh name
/// high:8 low:8    peer id
/// tag:32          with a key: HMAC-SHA256 of the bytes above and the sender's address
/// ```
///
/// The tag keeps out beacons from senders without the mesh's key. A replayed one names an address
/// where a peer once was. A beacon only supplies an address; TLS authenticates the peer there.
///
/// @param isQuery whether others must answer with their address
/// @param port the gossip port, 1..65535
/// @param mesh digest of the mesh name
/// @param peer the sender
public record Beacon(boolean isQuery, int port, long mesh, PeerId peer) {
    private static final int MAGIC = 0x45504d42;
    private static final byte VERSION = 1;
    private static final int BODY_LENGTH = 32;

    /// Bytes of the longest beacon.
    static final int MAX_LENGTH = BODY_LENGTH + MeshKey.TAG_LENGTH;

    public byte[] encode(InetAddress source, Optional<MeshKey> key) {
        FieldWriter out =
                new FieldWriter()
                        .u32(MAGIC)
                        .u8(VERSION)
                        .bool(isQuery)
                        .u16(port)
                        .i64(mesh)
                        .put(peer);
        key.ifPresent(it -> out.raw(Bytes.wrap(it.tag(signed(out.toArray(), source)))));
        return out.toArray();
    }

    /// Reads a datagram; empty if it is not a beacon, or not made with this mesh's key.
    static Optional<Beacon> decode(byte[] datagram, InetAddress source, Optional<MeshKey> key) {
        int length = key.isPresent() ? MAX_LENGTH : BODY_LENGTH;
        ByteBuffer in = ByteBuffer.wrap(datagram);
        if (datagram.length != length || in.getInt() != MAGIC || in.get() != VERSION) {
            return Optional.empty();
        }
        Beacon beacon =
                new Beacon(
                        in.get() == 1,
                        Short.toUnsignedInt(in.getShort()),
                        in.getLong(),
                        new PeerId(in.getLong(), in.getLong()));
        byte[] body = Arrays.copyOf(datagram, BODY_LENGTH);
        byte[] tag = Arrays.copyOfRange(datagram, BODY_LENGTH, length);
        boolean genuine = key.isEmpty() || key.get().made(tag, signed(body, source));
        return genuine && beacon.port() != 0 ? Optional.of(beacon) : Optional.empty();
    }

    private static byte[] signed(byte[] body, InetAddress source) {
        byte[] address = source.getAddress();
        return ByteBuffer.allocate(body.length + address.length).put(body).put(address).array();
    }
}
