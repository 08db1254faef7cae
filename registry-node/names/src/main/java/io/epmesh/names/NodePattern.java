package io.epmesh.names;

import java.util.List;

/// A pattern for full node names: either an exact name, or a name with wildcards such as `*@h1`. A
/// bare host name such as `h1` is short for `*@h1`.
///
/// Invariant: the text has one `@`.
///
/// @param glob compared with full names
public record NodePattern(Glob glob) implements Comparable<NodePattern> {
    /// Matches every node. In a rule that cuts the connections between two sides, this pattern
    /// stands for all nodes that are not on the opposite side.
    public static final NodePattern ANY = parse("*");

    /// Parses a pattern.
    ///
    /// @param text a full name, a pattern with an `@`, or a host name: `h1` is `*@h1`
    /// @throws IllegalArgumentException naming the text and what is valid
    public static NodePattern parse(String text) {
        FullName name = text.contains("@") ? FullName.parse(text) : new FullName("*", text);
        return new NodePattern(Glob.parse(name.toString()));
    }

    /// {@return whether this pattern is [#ANY]}
    public boolean isAny() {
        return compareTo(ANY) == 0;
    }

    /// {@return whether this pattern is an exact node name, without wildcards}
    public boolean isName() {
        return isPlain(toString());
    }

    /// {@return whether all matching nodes share a host part, [#host]}
    public boolean hasLiteralHost() {
        return isPlain(host());
    }

    /// {@return the part after the `@`}
    public String host() {
        return toString().substring(toString().indexOf('@') + 1);
    }

    /// {@return whether a node matches}
    public boolean matches(FullName node) {
        return glob.matches(node);
    }

    /// Whether a node matches, or runs on the host that the pattern `*@HOST` names.
    ///
    /// @param hostNames all names and addresses of the node's host
    public boolean matches(FullName node, List<String> hostNames) {
        return matches(node) || (name().equals("*") && hostNames.contains(host()));
    }

    /// Whether every node that matches `other` also matches this pattern. The check is
    /// conservative, and may return false although that holds.
    public boolean covers(NodePattern other) {
        return glob.covers(other.glob);
    }

    /// {@return whether a node could match both patterns}
    public boolean overlaps(NodePattern other) {
        return intersect(name(), other.name()) && intersect(host(), other.host());
    }

    /// {@return the part before the `@`}
    public String name() {
        return toString().substring(0, toString().indexOf('@'));
    }

    private static boolean isPlain(String text) {
        return text.indexOf('*') < 0 && text.indexOf('?') < 0;
    }

    /// Whether some text matches both patterns, by dynamic programming: `row[j]` is the answer for
    /// the suffixes of `first` from `i` and of `second` from `j`.
    private static boolean intersect(String first, String second) {
        if (isPlain(first) && isPlain(second)) {
            return first.equals(second);
        }
        boolean[] below = new boolean[second.length() + 1];
        for (int i = first.length(); i >= 0; i--) {
            boolean[] row = new boolean[second.length() + 1];
            for (int j = second.length(); j >= 0; j--) {
                boolean one = i < first.length();
                boolean two = j < second.length();
                if (!one && !two) {
                    row[j] = true;
                } else if (one && first.charAt(i) == '*') {
                    row[j] = below[j] || (two && row[j + 1]);
                } else if (two && second.charAt(j) == '*') {
                    row[j] = row[j + 1] || (one && below[j]);
                } else {
                    row[j] =
                            one
                                    && two
                                    && below[j + 1]
                                    && (first.charAt(i) == second.charAt(j)
                                            || first.charAt(i) == '?'
                                            || second.charAt(j) == '?');
                }
            }
            below = row;
        }
        return below[0];
    }

    @Override
    public int compareTo(NodePattern other) {
        return toString().compareTo(other.toString());
    }

    /// {@return the pattern, always with an `@`}
    @Override
    public String toString() {
        return glob.toString();
    }
}
