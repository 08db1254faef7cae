package io.epmesh.epmd.protocol;

/// Range checks for the unsigned integers of the wire.
public final class Unsigned {
    public static final long MAX_32 = 0xFFFF_FFFFL;

    private Unsigned() {}

    public static int u8(String field, int value) {
        return (int) within(field, value, 0xFF);
    }

    public static int u16(String field, int value) {
        return (int) within(field, value, 0xFFFF);
    }

    public static long u32(String field, long value) {
        return within(field, value, MAX_32);
    }

    private static long within(String field, long value, long max) {
        if (value < 0 || value > max) {
            throw new IllegalArgumentException(
                    "%s: %d (expected: 0..%d)".formatted(field, value, max));
        }
        return value;
    }
}
