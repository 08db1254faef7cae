package io.epmesh.names;

import java.util.List;

/// A pattern for node names. `*` matches any characters, `?` one, everything else itself.
///
/// A pattern with an `@` is compared with the full name, others with the name part.
public final class Glob {
    /// Maximum length in UTF-16 units: two parts of a name and a few stars.
    public static final int MAX_LENGTH = 1_024;

    /// A character that occurs in no name.
    private static final char NO_WILDCARD = 0;

    private final String text;
    private final String namePart;
    private final String hostPart;

    private Glob(String text) {
        this.text = text;
        int at = text.indexOf('@');
        this.namePart = at < 0 ? text : text.substring(0, at);
        this.hostPart = at < 0 ? "*" : text.substring(at + 1);
    }

    /// Parses a pattern.
    ///
    /// @throws IllegalArgumentException if it is empty or longer than [#MAX_LENGTH]
    public static Glob parse(String text) {
        if (text.isEmpty() || text.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "pattern of %d characters (expected: 1..%d)"
                            .formatted(text.length(), MAX_LENGTH));
        }
        return new Glob(text);
    }

    /// {@return whether a name matches}
    public boolean matches(FullName node) {
        return matches(namePart, node.name(), NO_WILDCARD)
                && matches(hostPart, node.host(), NO_WILDCARD);
    }

    /// {@return whether a name matches one of several patterns}
    public static boolean anyMatches(List<Glob> globs, FullName node) {
        for (Glob glob : globs) {
            if (glob.matches(node)) {
                return true;
            }
        }
        return false;
    }

    /// Whether every name that matches `other` also matches this pattern. The check is
    /// conservative, and may return false although that holds. Either both patterns or neither must
    /// contain `@`.
    boolean covers(Glob other) {
        return matches(text, other.text, '*');
    }

    /// Greedy match that only backtracks to the last star. It takes at most pattern × name steps; a
    /// regular expression could take exponential time.
    ///
    /// @param wildcard a character that `?` does not match: the `*` of another pattern
    private static boolean matches(String text, String name, char wildcard) {
        int p = 0;
        int n = 0;
        int star = -1;
        int resume = 0;
        while (n < name.length()) {
            if (p < text.length() && text.charAt(p) == '*') {
                star = p++;
                if (p == text.length()) {
                    return true;
                }
                resume = n;
            } else if (p < text.length()
                    && (text.charAt(p) == name.charAt(n)
                            || (text.charAt(p) == '?' && name.charAt(n) != wildcard))) {
                p++;
                n++;
            } else if (star >= 0) {
                p = star + 1;
                n = ++resume;
            } else {
                return false;
            }
        }
        while (p < text.length() && text.charAt(p) == '*') {
            p++;
        }
        return p == text.length();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Glob glob && glob.text.equals(text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    /// {@return the pattern as it was given}
    @Override
    public String toString() {
        return text;
    }
}
