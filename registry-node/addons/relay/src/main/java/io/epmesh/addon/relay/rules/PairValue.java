package io.epmesh.addon.relay.rules;

import io.epmesh.base.bytes.Bytes;
import io.epmesh.base.bytes.FieldReader;
import io.epmesh.base.bytes.FieldWriter;
import io.epmesh.gossip.PeerId;
import io.epmesh.names.Ranges;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The effect of one fault rule on one pair of node patterns, stored under [NodePair#key]. A value
/// that leaves both directions open is a *fix*: a tombstone that cancels the rules for the pair.
///
/// ```
/// | effect from low to high | from high to low | lasts 64, in ms; 0: no end | writer |
/// | 1 | id 64 | optional holder |     the origin, if there is one
/// | form 8: 0 two sides, 1 group, 2 partition |    absent if 0 and last
/// | limit from low to high 32 | from high to low 32 |    absent without a bandwidth limit
/// ```
///
/// [Effect] has its own layout. Text is a 16-bit length and UTF-8.
///
/// @param lowToHigh the effect on data sent by nodes that match the pair's `low` pattern
/// @param highToLow the effect on data sent by nodes that match the pair's `high` pattern
/// @param lasts the rule's duration, above 0; empty if the rule applies until it is removed
/// @param writer host of the peer that accepted the rule
/// @param origin the rule that this value belongs to; empty for fixes, and for rules that an early
///   release has stored
public record PairValue(
        Effect lowToHigh,
        Effect highToLow,
        Optional<Duration> lasts,
        String writer,
        Optional<Origin> origin) {
    private static final long MAX_DURATION_MILLIS = Duration.ofDays(36_500).toMillis();

    private static final List<Links.Form> FORMS =
            List.of(Links.Form.SIDES, Links.Form.GROUP, Links.Form.PARTITION);

    /// The rule that a value belongs to.
    ///
    /// @param id random, and the same for all pairs of the rule
    /// @param holder for a rule that is bound to a client session, the peer that removes the rule
    ///   when the session closes
    public record Origin(RuleId id, Optional<PeerId> holder, Links.Form form) {
        private void writeTo(FieldWriter out) {
            out.i64(id.value()).optional(holder, FieldWriter::put).choice(form, FORMS);
        }

        private static Origin read(FieldReader in) {
            return new Origin(
                    new RuleId(in.i64("id")),
                    in.optional("holder", PeerId::read),
                    in.hasMore() ? in.choice("form", FORMS) : Links.Form.SIDES);
        }
    }

    /// A value without an origin.
    public PairValue(Effect lowToHigh, Effect highToLow, Optional<Duration> lasts, String writer) {
        this(lowToHigh, highToLow, lasts, writer, Optional.empty());
    }

    public PairValue {
        lasts.ifPresent(
                time -> Ranges.check("lasts in ms", time.toMillis(), 1, MAX_DURATION_MILLIS));
        if (lowToHigh.equals(Effect.reset()) != highToLow.equals(Effect.reset())) {
            throw new IllegalArgumentException(
                    "a reset cannot be one-way (expected: reset both ways, or stall)");
        }
        if (origin.isEmpty() && lowToHigh.or(highToLow).bandwidth().isPresent()) {
            throw new IllegalArgumentException("a bandwidth limit (expected: with an origin)");
        }
    }

    /// {@return a fix, which leaves both directions open}
    public static PairValue fix(String writer) {
        return new PairValue(Effect.open(), Effect.open(), Optional.empty(), writer);
    }

    /// {@return whether this value leaves both directions open}
    public boolean isFix() {
        return lowToHigh.equals(Effect.open()) && highToLow.equals(Effect.open());
    }

    public Bytes encode() {
        FieldWriter out =
                new FieldWriter()
                        .put(lowToHigh)
                        .put(highToLow)
                        .i64(lasts.map(Duration::toMillis).orElse(0L))
                        .string(writer);
        if (origin.isPresent()) {
            origin.get().writeTo(out.bool(true));
            Effect.writeLimits(out, lowToHigh, highToLow);
        }
        return out.toBytes();
    }

    /// {@return the value, if it is one that this version can read}
    public static Optional<PairValue> decode(Bytes value) {
        return FieldReader.tryRead(value, PairValue::read);
    }

    private static PairValue read(FieldReader in) {
        Effect lowToHigh = Effect.read(in);
        Effect highToLow = Effect.read(in);
        Optional<Duration> lasts =
                Optional.of(in.i64("duration"))
                        .filter(millis -> millis != 0)
                        .map(Duration::ofMillis);
        String writer = in.string("writer");
        if (!in.hasMore() || !in.bool("origin")) {
            return new PairValue(lowToHigh, highToLow, lasts, writer);
        }
        Optional<Origin> origin = Optional.of(Origin.read(in));
        if (!in.hasMore()) {
            return new PairValue(lowToHigh, highToLow, lasts, writer, origin);
        }
        return new PairValue(
                lowToHigh.readLimit(in), highToLow.readLimit(in), lasts, writer, origin);
    }
}
