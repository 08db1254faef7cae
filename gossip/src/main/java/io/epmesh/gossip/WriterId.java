package io.epmesh.gossip;

import java.util.HexFormat;

/// 128 random bits that identify a writer of mappings. Each run of a peer draws them at its first
/// write, so a cloned or rolled-back data directory never gives two writes the same number.
public record WriterId(long high, long low) implements Comparable<WriterId> {
    @Override
    public int compareTo(WriterId other) {
        int byHigh = Long.compareUnsigned(high, other.high);
        return byHigh != 0 ? byHigh : Long.compareUnsigned(low, other.low);
    }

    @Override
    public String toString() {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
