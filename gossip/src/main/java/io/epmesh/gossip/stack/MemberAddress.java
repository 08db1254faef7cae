package io.epmesh.gossip.stack;

import io.epmesh.gossip.PeerId;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jgroups.Address;
import org.jgroups.util.ExtendedUUID;
import org.jspecify.annotations.Nullable;

/// One run of a peer, as a member of a JGroups group.
///
/// Its address is a random UUID, since JGroups needs a new one for each join. The address carries
/// the rest under the key `r`, big-endian: `high:8 low:8 incarnation:8`.
record MemberAddress(PeerId peer, long incarnation, Address address) {
    private static final String KEY = "r";
    private static final int LENGTH = 3 * Long.BYTES;

    static Address newAddress(PeerId peer, long incarnation) {
        return ExtendedUUID.randomUUID()
                .put(
                        KEY,
                        ByteBuffer.allocate(LENGTH)
                                .putLong(peer.high())
                                .putLong(peer.low())
                                .putLong(incarnation)
                                .array());
    }

    /// Empty if the member is not a peer.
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
