package io.epmesh.gossip;

import java.util.HexFormat;

/// A hash of all replicated state. Peers with equal digests have equal state.
///
/// @param owners covers, for every peer, the version of its entries, their last verification, and
///   whether the peer is living or quarantined
/// @param mappings covers, for every writer of mappings, its write counter, its current writes, and
///   the writes that were superseded before they arrived
public record Digest(long owners, long mappings) {
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(owners) + HexFormat.of().toHexDigits(mappings);
    }
}
