package io.epmesh.core.local;

/// The identity that a node reported in a distribution handshake.
///
/// @param name part of its full name before the `@`
/// @param host part of its full name after the `@`
/// @param creation its creation, 1..2^32-1, which distinguishes it from earlier and later nodes of
///   the same name
public record SelfDescription(String name, String host, long creation) {
    public SelfDescription {
        if (creation < 1 || creation > 0xffff_ffffL) {
            throw new IllegalArgumentException(
                    "creation: %d (expected: 1..2^32-1)".formatted(creation));
        }
    }
}
