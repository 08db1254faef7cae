package io.epmesh.gossip;

import io.epmesh.base.bytes.Bytes;
import java.util.Optional;
import java.util.Set;

/// A local change of one key. It supersedes what its writer saw under the key, except for [#end]
/// and [#replace], which name what they supersede.
///
/// @param value the new value; empty to remove
/// @param only the writes to remove; empty for all
public record MappingChange(Key key, Optional<Bytes> value, Optional<Set<Dot>> only) {
    public MappingChange {
        only = only.map(Set::copyOf);
    }

    /// The value may have at most [Limits#VALUE_BYTES].
    public static MappingChange put(Key key, Bytes value) {
        return new MappingChange(key, Optional.of(value), Optional.empty());
    }

    /// Puts a value in the place of the given writes. The key's other values stay next to it.
    public static MappingChange replace(Key key, Set<Dot> dots, Bytes value) {
        return new MappingChange(key, Optional.of(value), Optional.of(dots));
    }

    /// Removes all values of a key.
    public static MappingChange remove(Key key) {
        return new MappingChange(key, Optional.empty(), Optional.empty());
    }

    /// Removes only the given writes, so that newer ones stay.
    public static MappingChange end(Key key, Set<Dot> dots) {
        return new MappingChange(key, Optional.empty(), Optional.of(dots));
    }

    /// Size of the key's name and the value.
    public int bytes() {
        return key.name().length() + value.map(Bytes::length).orElse(0);
    }
}
