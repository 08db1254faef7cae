package io.epmesh.gossip;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import org.jspecify.annotations.Nullable;

/// The key of a value. Its kind says what the value's bytes mean; this module replicates all kinds
/// in the same way.
///
/// @param kind 0..65,535, assigned by the users of this module, never reused
/// @param name at most [Limits#KEY_BYTES] bytes
public record Key(int kind, Bytes name) implements Comparable<Key>, FieldWriter.Fields {
    /// The entry in which a peer describes itself. Its last value outlives the owner's entries.
    public static final Key DESCRIPTION = new Key(2, Bytes.EMPTY);

    public Key {
        if (kind < 0 || kind > 0xffff) {
            throw new IllegalArgumentException("kind: %d (expected: 0..65535)".formatted(kind));
        }
        if (name.length() > Limits.KEY_BYTES) {
            throw new IllegalArgumentException(
                    "key name: %d bytes (expected: <= %d)"
                            .formatted(name.length(), Limits.KEY_BYTES));
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Key key && kind == key.kind && name.equals(key.name);
    }

    /// Written by hand, because the method that a record generates is slower. See
    /// [PeerId#hashCode].
    @Override
    public int hashCode() {
        return 31 * kind + name.hashCode();
    }

    @Override
    public int compareTo(Key other) {
        int byKind = Integer.compare(kind, other.kind);
        return byKind != 0 ? byKind : name.compareTo(other.name);
    }

    public static Key read(FieldReader in) {
        return new Key(in.u16("kind"), in.bytes("key", Limits.KEY_BYTES));
    }

    @Override
    public void writeTo(FieldWriter out) {
        out.u16(kind).bytes(name);
    }
}
