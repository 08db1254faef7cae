package io.epmesh.addon.relay.rules;

import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.base.bytes.MalformedException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Stream;

/// What happens to the data in one direction of a connection. Ordered by severity: if several
/// effects apply, the most severe counts.
///
/// ```
/// | code 8: 0 open, 1 slow, 2 stall, 3 reset | latency 32 | jitter 32, in ms |
/// ```
///
/// That layout is fixed, so a record with effects has their bandwidth limits at its end: see
/// [#writeLimits].
public sealed interface Effect extends FieldWriter.Fields {
    /// {@return the effect that lets data pass}
    static Effect open() {
        return new Open();
    }

    /// {@return the effect that holds back all data, and also the closing of the connection}
    static Effect stall() {
        return new Stall();
    }

    /// {@return the effect that resets existing and new connections}
    static Effect reset() {
        return new Reset();
    }

    /// Reads what [#writeTo] wrote.
    ///
    /// @throws MalformedException if the code is unknown, or a time is out of range
    static Effect read(FieldReader in) {
        int code = in.u8("effect");
        Duration latency = Duration.ofMillis(in.u32("latency"));
        Duration jitter = Duration.ofMillis(in.u32("jitter"));
        return switch (code) {
            case 0 -> open();
            case 1 -> readSlow(latency, jitter);
            case 2 -> stall();
            case 3 -> reset();
            default -> throw new MalformedException("effect: %d (expected: 0..3)".formatted(code));
        };
    }

    private static Effect readSlow(Duration latency, Duration jitter) {
        try {
            return new Slow(latency, jitter);
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    /// Writes the bandwidth limits of two effects, as 32 bits each, with 0 for no limit.
    static void writeLimits(FieldWriter out, Effect one, Effect other) {
        out.u32(Bandwidth.encode(one.bandwidth())).u32(Bandwidth.encode(other.bandwidth()));
    }

    /// {@return this effect with the next limit that [#writeLimits] wrote}
    ///
    /// @throws MalformedException if the limit is out of range
    default Effect readLimit(FieldReader in) {
        try {
            return with(Bandwidth.decode(in.u32("bandwidth")));
        } catch (IllegalArgumentException e) {
            throw new MalformedException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    default void writeTo(FieldWriter out) {
        out.u8(code()).u32(latency().toMillis()).u32(jitter().toMillis());
    }

    /// The data passes.
    record Open() implements Effect {
        @Override
        public String toString() {
            return "open";
        }
    }

    /// The data passes later, in the same order.
    ///
    /// @param latency 0..[#MAX_DELAY]
    /// @param jitter the longest random addition, 0..[#MAX_DELAY]
    /// @param bandwidth empty for no limit
    record Slow(Duration latency, Duration jitter, Optional<Bandwidth> bandwidth)
            implements Effect {
        /// The upper limit for both the latency and the jitter.
        public static final Duration MAX_DELAY = Duration.ofSeconds(60);

        public Slow {
            check("latency", latency);
            check("jitter", jitter);
        }

        /// A delay without a bandwidth limit.
        public Slow(Duration latency, Duration jitter) {
            this(latency, jitter, Optional.empty());
        }

        /// {@return whether there is a latency or a jitter}
        public boolean delays() {
            return !latency.isZero() || !jitter.isZero();
        }

        private static void check(String what, Duration value) {
            if (value.isNegative() || value.compareTo(MAX_DELAY) > 0) {
                throw new IllegalArgumentException(
                        "%s in ms: %d (expected: 0..%d)"
                                .formatted(what, value.toMillis(), MAX_DELAY.toMillis()));
            }
        }

        @Override
        public String toString() {
            StringJoiner text = new StringJoiner(", ");
            if (delays() || bandwidth.isEmpty()) {
                text.add("slow %d ms".formatted(latency.toMillis()));
            }
            if (!jitter.isZero()) {
                text.add("jitter %d ms".formatted(jitter.toMillis()));
            }
            bandwidth.ifPresent(it -> text.add("limit " + it));
            return text.toString();
        }
    }

    /// All data is held back, and the receiver does not see the sender close the connection.
    record Stall() implements Effect {
        @Override
        public String toString() {
            return "stall";
        }
    }

    /// The connection is reset, and so are new ones.
    record Reset() implements Effect {
        @Override
        public String toString() {
            return "reset";
        }
    }

    /// {@return the more severe of this effect and `other`} Of two slow effects, the longer delay
    /// and the lower bandwidth limit count.
    default Effect or(Effect other) {
        Optional<Bandwidth> lowest =
                Stream.concat(bandwidth().stream(), other.bandwidth().stream())
                        .min(Comparator.comparingLong(Bandwidth::bytesPerSecond));
        Comparator<Effect> severity =
                Comparator.comparingInt(Effect::code)
                        .thenComparing(Effect::latency)
                        .thenComparing(Effect::jitter);
        return (severity.compare(this, other) >= 0 ? this : other).with(lowest);
    }

    /// {@return this effect with another bandwidth limit, if it is slow}
    default Effect with(Optional<Bandwidth> limit) {
        return this instanceof Slow ? new Slow(latency(), jitter(), limit) : this;
    }

    /// The effect's code in the binary format. A more severe effect has a higher code.
    private int code() {
        return switch (this) {
            case Open _ -> 0;
            case Slow _ -> 1;
            case Stall _ -> 2;
            case Reset _ -> 3;
        };
    }

    /// {@return the latency of a slow effect, otherwise zero}
    default Duration latency() {
        return this instanceof Slow slow ? slow.latency : Duration.ZERO;
    }

    /// {@return the jitter of a slow effect, otherwise zero}
    default Duration jitter() {
        return this instanceof Slow slow ? slow.jitter : Duration.ZERO;
    }

    /// {@return the bandwidth limit of a slow effect, if it has one}
    default Optional<Bandwidth> bandwidth() {
        return Optional.empty();
    }
}
