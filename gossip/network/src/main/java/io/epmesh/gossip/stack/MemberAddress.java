package io.epmesh.gossip.stack;

import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.PeerId;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jgroups.Address;
import org.jgroups.util.ExtendedUUID;
import org.jspecify.annotations.Nullable;

/// One incarnation of a peer, as a member of a JGroups group.
///
/// The address is a random UUID, since JGroups needs a new address for each join. It carries the
/// peer id and the incarnation under the key `r`, big-endian: `high:8 low:8 incarnation:8`.
record MemberAddress(PeerId peer, long incarnation, Address address) {
    private static final String KEY = "r";
    private static final int LENGTH = 3 * Long.BYTES;

    static Address newAddress(PeerId peer, long incarnation) {
        byte[] value = new FieldWriter().put(peer).i64(incarnation).toArray();
        return ExtendedUUID.randomUUID().put(KEY, value);
    }

    /// Reads the peer from a JGroups address; empty if [#newAddress] did not create the address.
    static Optional<MemberAddress> at(@Nullable Address address) {
        byte[] value = address instanceof ExtendedUUID extended ? extended.get(KEY) : null;
        if (address == null || value == null || value.length != LENGTH) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        return Optional.of(
                new MemberAddress(new PeerId(in.getLong(), in.getLong()), in.getLong(), address));
    }
}
