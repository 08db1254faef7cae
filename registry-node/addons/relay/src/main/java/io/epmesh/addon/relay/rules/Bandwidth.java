package io.epmesh.addon.relay.rules;

import io.epmesh.names.Ranges;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The highest rate at which one direction of a cable passes data.
///
/// @param bytesPerSecond 100..1,000,000,000
public record Bandwidth(long bytesPerSecond) {
    private static final long MIN = 100;
    private static final long MAX = 1_000_000_000;

    private static final Pattern RATE =
            Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,6})?) ?([kK]B|MB|[kK]bit|Mbit)/s");

    public Bandwidth {
        Ranges.check("bandwidth in bytes per second", bytesPerSecond, MIN, MAX);
    }

    /// Reads a rate such as `500kB/s`. The prefixes are decimal, so a kB has 1,000 bytes.
    public static Bandwidth parse(String text) {
        Matcher matcher = RATE.matcher(text);
        long bytes = matcher.matches() ? bytes(matcher.group(1), matcher.group(2)) : 0;
        if (bytes < MIN || bytes > MAX) {
            throw new IllegalArgumentException(
                    "bandwidth: '%s' (expected: 0.1kB/s..1000MB/s, with a unit: kB/s, MB/s, kbit/s or Mbit/s)"
                            .formatted(text));
        }
        return new Bandwidth(bytes);
    }

    private static long bytes(String number, String unit) {
        long factor =
                switch (unit) {
                    case "kB", "KB" -> 1_000;
                    case "MB" -> 1_000_000;
                    case "kbit", "Kbit" -> 125;
                    default -> 125_000;
                };
        return new BigDecimal(number).multiply(BigDecimal.valueOf(factor)).longValue();
    }

    /// Reads the number that stands for a limit in the binary formats, where 0 means no limit.
    public static Optional<Bandwidth> decode(long number) {
        return number == 0 ? Optional.empty() : Optional.of(new Bandwidth(number));
    }

    /// {@return the number that [#decode] reads}
    public static long encode(Optional<Bandwidth> limit) {
        return limit.map(Bandwidth::bytesPerSecond).orElse(0L);
    }

    /// {@return the exact rate, in a form that [#parse] reads}
    @Override
    public String toString() {
        boolean isLarge = bytesPerSecond >= 1_000_000;
        BigDecimal number = BigDecimal.valueOf(bytesPerSecond, isLarge ? 6 : 3);
        return number.stripTrailingZeros().toPlainString() + (isLarge ? "MB/s" : "kB/s");
    }
}
