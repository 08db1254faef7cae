package io.epmesh.gossip.jgroups;

import io.epmesh.gossip.PeerId;
import io.epmesh.gossip.transport.Destination;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jgroups.Address;
import org.jgroups.util.ExtendedUUID;

/// A peer as a JGroups address. The UUID is the peer's id. The address also holds the incarnation
/// and where the peer listens, so it is enough to reach the peer.
///
/// These values are stored big-endian under the key `p`: `high:8 low:8 incarnation:8 port:2
/// address:4|16`.
final class PeerAddress {
    private static final byte[] KEY = {'p'};
    private static final int HEAD_LENGTH = 3 * Long.BYTES + Short.BYTES;
    private static final int IPV4_LENGTH = 4;
    private static final int IPV6_LENGTH = 16;

    private PeerAddress() {}

    static Address of(Destination destination) {
        PeerId peer = destination.peer();
        InetSocketAddress listens = destination.listens();
        byte[] address = listens.getAddress().getAddress();
        byte[] value =
                ByteBuffer.allocate(HEAD_LENGTH + address.length)
                        .putLong(peer.high())
                        .putLong(peer.low())
                        .putLong(destination.incarnation())
                        .putShort((short) listens.getPort())
                        .put(address)
                        .array();
        return new ExtendedUUID(peer.high(), peer.low()).put(KEY.clone(), value);
    }

    /// Formats an address for the log: peer, incarnation and socket address, or what JGroups would
    /// print.
    static String print(ExtendedUUID address) {
        return read(address)
                .map(it ->
                        "%s/%d@%s:%d"
                                .formatted(
                                        it.peer(),
                                        it.incarnation(),
                                        it.listens().getAddress().getHostAddress(),
                                        it.listens().getPort()))
                .orElseGet(address::print);
    }

    /// Reads the peer from an address; empty if the address is not one of ours.
    static Optional<Destination> read(Address address) {
        byte[] value = address instanceof ExtendedUUID extended ? extended.get(KEY) : null;
        if (value == null
                || (value.length != HEAD_LENGTH + IPV4_LENGTH
                        && value.length != HEAD_LENGTH + IPV6_LENGTH)) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        PeerId peer = new PeerId(in.getLong(), in.getLong());
        long incarnation = in.getLong();
        int port = Short.toUnsignedInt(in.getShort());
        byte[] inet = new byte[in.remaining()];
        in.get(inet);
        try {
            return Optional.of(
                    new Destination(
                            peer,
                            incarnation,
                            new InetSocketAddress(InetAddress.getByAddress(inet), port)));
        } catch (UnknownHostException e) {
            throw new IllegalStateException("4 or 16 bytes always are an address", e);
        }
    }
}
