package io.epmesh.names;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The full name of an Erlang node, `name@host`.
///
/// Each part has 1 to [#MAX_CODE_POINTS] code points, and no `@`, white space, control character or
/// unpaired surrogate.
///
/// @param name the part before the `@`, which the node registers with epmd
/// @param host the part after the `@`
public record FullName(String name, String host) implements Comparable<FullName> {
    /// Limit for the name part and the host part, as for Erlang's atoms.
    public static final int MAX_CODE_POINTS = 255;

    public FullName {
        check("name part", name);
        check("host part", host);
    }

    /// Parses a full node name.
    ///
    /// @param text `name@host`
    /// @throws IllegalArgumentException naming the text and what is valid
    public static FullName parse(String text) {
        int at = text.indexOf('@');
        if (at < 0 || text.indexOf('@', at + 1) >= 0) {
            throw new IllegalArgumentException(
                    "node name: %s (expected: exactly one @, as in name@host)"
                            .formatted(quote(text)));
        }
        return new FullName(text.substring(0, at), text.substring(at + 1));
    }

    /// Parses a text that may not be a full node name.
    ///
    /// @return the name; empty if it is not valid, so no node has it
    public static Optional<FullName> read(String text) {
        try {
            return Optional.of(parse(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /// Whether the host part always means the local host, as `localhost` and 127.x do. Such names
    /// are never returned to another host.
    public boolean hasLoopbackHost() {
        return Hosts.isLoopback(host);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FullName it && name.equals(it.name) && host.equals(it.host);
    }

    /// Written by hand, because the method that a record generates is slower.
    @Override
    public int hashCode() {
        return 31 * name.hashCode() + host.hashCode();
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the mappings of one host share its string
    public int compareTo(FullName other) {
        int byHost = host == other.host ? 0 : host.compareTo(other.host);
        return byHost != 0 ? byHost : name.compareTo(other.name);
    }

    /// Returns `name@host`.
    @Override
    public String toString() {
        return name + '@' + host;
    }

    private static void check(String what, String part) {
        int length = part.codePointCount(0, part.length());
        if (length == 0 || length > MAX_CODE_POINTS) {
            throw new IllegalArgumentException(
                    "%s of node name: %s (expected: 1..%d characters, got %d)"
                            .formatted(what, quote(part), MAX_CODE_POINTS, length));
        }
        int i = 0;
        while (i < part.length() && isAllowed(part.codePointAt(i))) {
            i += Character.charCount(part.codePointAt(i));
        }
        if (i < part.length()) {
            throw new IllegalArgumentException(
                    "%s of node name: %s (expected: no @, white space or control characters)"
                            .formatted(what, quote(part)));
        }
    }

    private static boolean isAllowed(int codePoint) {
        // Fast path for printable ASCII, because a large mesh has many names to validate.
        if (codePoint > ' ' && codePoint < 0x7f) {
            return codePoint != '@';
        }
        return !Character.isISOControl(codePoint)
                && !Character.isWhitespace(codePoint)
                && !Character.isSpaceChar(codePoint)
                && !(codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE);
    }

    /// Makes untrusted text safe for a one-line message.
    static String quote(String text) {
        StringBuilder quoted = new StringBuilder("'");
        text.codePoints()
                .limit(80)
                .forEach(c -> {
                    if (Character.isISOControl(c)) {
                        quoted.append("\\u%04x".formatted(c));
                    } else {
                        quoted.appendCodePoint(c);
                    }
                });
        return quoted.append(text.codePointCount(0, text.length()) > 80 ? "…'" : "'").toString();
    }
}
