package io.epmesh.gossip;

import java.util.Optional;

/// An amount of the two things that [Limits] restricts for mappings. It may be negative, as the
/// growth of a removal is.
///
/// @param mappings a number of keys
/// @param bytes a size of keys and values
public record MappingSpace(long mappings, long bytes) {
    public static final MappingSpace NONE = new MappingSpace(0, 0);

    public MappingSpace plus(MappingSpace other) {
        return new MappingSpace(mappings + other.mappings, bytes + other.bytes);
    }

    public MappingSpace minus(MappingSpace other) {
        return new MappingSpace(mappings - other.mappings, bytes - other.bytes);
    }

    /// Whether one of the two amounts is positive.
    public boolean grows() {
        return mappings > 0 || bytes > 0;
    }

    /// Why the mappings may not grow by this amount; empty if they may. What does not grow always
    /// fits, even if concurrent writes have taken the mesh beyond a limit.
    public Optional<String> refusal(MappingSpace room) {
        if (mappings > Math.max(0, room.mappings)) {
            return Optional.of(
                    "mappings: %d new, %d already in the mesh (expected: at most %d in total)"
                            .formatted(mappings, Limits.MAPPINGS - room.mappings, Limits.MAPPINGS));
        }
        if (bytes > Math.max(0, room.bytes)) {
            long limit = Limits.MAPPINGS_BYTES;
            return Optional.of(
                    "mappings: %d new bytes, %d already in the mesh (expected: at most %d in total)"
                            .formatted(bytes, limit - room.bytes, limit));
        }
        return Optional.empty();
    }
}
