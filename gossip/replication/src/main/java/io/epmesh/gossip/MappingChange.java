package io.epmesh.gossip;

import io.epmesh.base.bytes.Bytes;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/// A local change of one key. It supersedes all values that this peer knows under the key, except
/// that [#end] and [#replace] supersede only the given writes.
///
/// @param value the new value; empty to remove
/// @param only the writes to supersede; empty for all
/// @param madeMillis see [#asOf]; empty for a change that is made now
public record MappingChange(
        Key key, Optional<Bytes> value, Optional<Set<Dot>> only, OptionalLong madeMillis) {
    public MappingChange {
        only = only.map(Set::copyOf);
    }

    /// Creates a change that is made now.
    public MappingChange(Key key, Optional<Bytes> value, Optional<Set<Dot>> only) {
        this(key, value, only, OptionalLong.empty());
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

    /// Returns a backdated copy of this change, for a client that made it earlier but could not
    /// submit it then. The copy does not supersede writes with a later time, and a put does nothing
    /// if such a write exists. A put is stored with the earlier time, so it also loses to later
    /// writes that have not arrived yet.
    ///
    /// @param wallMillis ms since 1970 on this host's clock; a time in the future counts as now
    public MappingChange asOf(long wallMillis) {
        return new MappingChange(key, value, only, OptionalLong.of(wallMillis));
    }

    /// Size of the key's name and the value.
    public int bytes() {
        return key.name().length() + value.map(Bytes::length).orElse(0);
    }
}
