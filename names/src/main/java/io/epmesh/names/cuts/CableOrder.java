package io.epmesh.names.cuts;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.network.Effect;
import io.epmesh.names.Ranges;
import java.time.Duration;
import java.util.Optional;

/// An order for the cables of a pair: the value under [NodePair#key]. An order that opens both ways
/// is a fix.
///
/// ```
/// | effect from low to high | from high to low | lasts 64, in ms; 0: no end | writer |
/// ```
///
/// [Effect] has its own layout. Text is a 16-bit length and UTF-8.
///
/// @param lowToHigh effect on what the nodes of the low side send
/// @param highToLow effect on what the nodes of the high side send
/// @param lasts how long it applies, above 0; empty: until the next order
/// @param writer host of the peer that accepted the order
public record CableOrder(
        Effect lowToHigh, Effect highToLow, Optional<Duration> lasts, String writer) {
    private static final long LONGEST_MILLIS = Duration.ofDays(36_500).toMillis();

    public CableOrder {
        lasts.ifPresent(time -> Ranges.check("lasts in ms", time.toMillis(), 1, LONGEST_MILLIS));
        if (lowToHigh.equals(Effect.reset()) != highToLow.equals(Effect.reset())) {
            throw new IllegalArgumentException(
                    "reset one way (expected: reset both ways, or stall)");
        }
    }

    /// {@return an order to open both ways}
    public static CableOrder fix(String writer) {
        return new CableOrder(Effect.open(), Effect.open(), Optional.empty(), writer);
    }

    /// {@return whether it opens both ways}
    public boolean isFix() {
        return lowToHigh.equals(Effect.open()) && highToLow.equals(Effect.open());
    }

    public Bytes encode() {
        return new FieldWriter()
                .put(lowToHigh)
                .put(highToLow)
                .i64(lasts.map(Duration::toMillis).orElse(0L))
                .string(writer)
                .toBytes();
    }

    /// {@return the order, if it is one that this version can read}
    public static Optional<CableOrder> decode(Bytes value) {
        return FieldReader.tryRead(
                value,
                in ->
                        new CableOrder(
                                Effect.read(in),
                                Effect.read(in),
                                Optional.of(in.i64("duration"))
                                        .filter(millis -> millis != 0)
                                        .map(Duration::ofMillis),
                                in.string("writer")));
    }
}
