package io.epmesh.addon.relay.rules;

import io.epmesh.gossip.PeerId;
import io.epmesh.names.Ranges;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A request for a rule that cuts or slows the connections between nodes.
///
/// @param effect any effect except open
/// @param oneWay whether only data sent by the left side is affected; never true for a reset, which
///   closes the whole connection
/// @param lasts the duration, at least [#MIN_DURATION]; empty if the rule applies until it is
///   removed
public record RuleRequest(Links links, Effect effect, boolean oneWay, Optional<Duration> lasts) {
    /// The default duration of a cut, in the form that [#lasts(String)] reads.
    public static final String DEFAULT_DURATION = "10m";

    /// The keyword that replaces the duration of a rule that never expires.
    public static final String EVER = "ever";

    /// The minimum duration of a rule.
    public static final Duration MIN_DURATION = Duration.ofMillis(100);

    /// The maximum duration of a rule, apart from [#EVER].
    public static final Duration MAX_DURATION = Duration.ofDays(365);

    private static final Pattern TIME =
            Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,3}(?!ms| ms))?) ?(ms|s|m|h|d)");

    public RuleRequest {
        if (effect instanceof Effect.Open
                || (effect instanceof Effect.Slow slow
                        && !slow.delays()
                        && slow.bandwidth().isEmpty())) {
            throw new IllegalArgumentException(
                    "latency and jitter: 0 ms (expected: 1ms..60s for at least one, or a bandwidth)");
        }
        if (oneWay && effect.equals(Effect.reset())) {
            throw new IllegalArgumentException(
                    "a reset cannot be one-way (expected: reset both ways, or stall)");
        }
        if (links.form() == Links.Form.GROUP
                && (!(effect instanceof Effect.Slow) || links.all().isEmpty())) {
            throw Sides.overlap(links.patterns().getFirst(), links.patterns().getFirst());
        }
        if (links.form() == Links.Form.GROUP && oneWay) {
            throw new IllegalArgumentException(
                    "a delay within a group cannot be one-way (expected: two different sides)");
        }
        if (links.form() == Links.Form.PARTITION && effect instanceof Effect.Slow) {
            throw new IllegalArgumentException("partition: slow (expected: stall or reset)");
        }
        lasts.ifPresent(time ->
                Ranges.check(
                        "for, in ms",
                        time.toMillis(),
                        MIN_DURATION.toMillis(),
                        MAX_DURATION.toMillis()));
    }

    /// Reads how long a cut lasts.
    ///
    /// @param text such as `90s`, `10m` or `2h`, or [#EVER]
    /// @return the time; empty: no end
    public static Optional<Duration> lasts(String text) {
        return text.equals(EVER)
                ? Optional.empty()
                : Optional.of(
                        time("for", text, "100ms..365d, with a unit: ms, s, m, h or d; or ever"));
    }

    /// Reads a latency or jitter.
    ///
    /// @param field its name, for an error
    /// @param text such as `50ms`, `50 ms` or `0`
    public static Duration delay(String field, String text) {
        return text.equals("0")
                ? Duration.ZERO
                : time(field, text, "0ms..60s, with a unit: ms, s or m");
    }

    private static Duration time(String field, String text, String expected) {
        Matcher matcher = TIME.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "%s: '%s' (expected: %s)".formatted(field, text, expected));
        }
        ChronoUnit unit =
                switch (matcher.group(2)) {
                    case "ms" -> ChronoUnit.MILLIS;
                    case "s" -> ChronoUnit.SECONDS;
                    case "m" -> ChronoUnit.MINUTES;
                    case "h" -> ChronoUnit.HOURS;
                    default -> ChronoUnit.DAYS;
                };
        long thousandths = new BigDecimal(matcher.group(1)).movePointRight(3).longValueExact();
        return unit.getDuration().multipliedBy(thousandths).dividedBy(1_000);
    }

    /// {@return the value to store for each pair}
    Map<NodePair, PairValue> values(String writer, RuleId id, Optional<PeerId> holder) {
        var origin = Optional.of(new PairValue.Origin(id, holder, links.form()));
        Effect back = oneWay ? Effect.open() : effect;
        Map<NodePair, PairValue> values = new LinkedHashMap<>();
        for (Links.Link link : links.all()) {
            values.put(
                    link.pair(),
                    link.pair().low().equals(link.from())
                            ? new PairValue(effect, back, lasts, writer, origin)
                            : new PairValue(back, effect, lasts, writer, origin));
        }
        return values;
    }
}
