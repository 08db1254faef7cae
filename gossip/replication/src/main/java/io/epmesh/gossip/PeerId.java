package io.epmesh.gossip;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// 128 random bits that identify a peer for as long as its data directory exists.
public record PeerId(long high, long low) implements Comparable<PeerId>, FieldWriter.Fields {
    /// Parses the format of [#toString].
    ///
    /// @throws IllegalArgumentException unless `hex` is 32 hexadecimal digits
    public static PeerId parse(String hex) {
        if (hex.length() != 32) {
            throw new IllegalArgumentException(
                    "peer id: %s (expected: 32 hex digits)".formatted(hex));
        }
        return new PeerId(
                HexFormat.fromHexDigitsToLong(hex, 0, 16),
                HexFormat.fromHexDigitsToLong(hex, 16, 32));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PeerId peer && high == peer.high && low == peer.low;
    }

    /// Written by hand, as in other records that are map keys. The generated method is slower, and
    /// the JVM's linking of it at first use adds milliseconds to each start.
    @Override
    public int hashCode() {
        return 31 * Long.hashCode(high) + Long.hashCode(low);
    }

    @Override
    public int compareTo(PeerId other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }

    public static PeerId read(FieldReader in) {
        return new PeerId(in.i64("peer"), in.i64("peer"));
    }

    @Override
    public void writeTo(FieldWriter out) {
        out.i64(high).i64(low);
    }
}
