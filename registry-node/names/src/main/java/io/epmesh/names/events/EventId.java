package io.epmesh.names.events;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An event's id: the id of the peer's incarnation, and a sequence number. Numbers are consecutive,
/// so a gap shows that a reader missed events. Ids from different incarnations cannot be compared.
///
/// @param run 32 random bits, chosen each time the peer starts
/// @param number the sequence number, from 1; 0 is the position before the first event
public record EventId(int run, long number) {
    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{8})-([0-9]{1,18})");

    /// {@return the id in a [#toString] text; empty for other texts}
    public static Optional<EventId> parse(String text) {
        Matcher matcher = TEXT.matcher(text);
        return matcher.matches()
                ? Optional.of(
                        new EventId(
                                Integer.parseUnsignedInt(matcher.group(1), 16),
                                Long.parseLong(matcher.group(2))))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return "%08x-%d".formatted(run, number);
    }
}
