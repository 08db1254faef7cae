package io.epmesh.gossip;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import java.util.HexFormat;

/// 128 random bits that identify a writer of mappings. Each incarnation of a peer generates a new
/// id at its first write, so a cloned or rolled-back data directory never gives two writes the same
/// id and counter.
public record WriterId(long high, long low) implements Comparable<WriterId>, FieldWriter.Fields {
    @Override
    public int compareTo(WriterId other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }

    public static WriterId read(FieldReader in) {
        return new WriterId(in.i64("writer"), in.i64("writer"));
    }

    @Override
    public void writeTo(FieldWriter out) {
        out.i64(high).i64(low);
    }
}
