package io.epmesh.gossip;

import java.util.HexFormat;

/// A fingerprint of all replicated state: equal digests mean equal state.
///
/// @param owners covers every owner's stamp, verdict, and whether it is living or quarantined
/// @param mappings covers every writer's counter, live writes and doomed set
public record Digest(long owners, long mappings) {
    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(owners) + HexFormat.of().toHexDigits(mappings);
    }
}
