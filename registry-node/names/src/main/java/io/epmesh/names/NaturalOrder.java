package io.epmesh.names;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/// Natural sort order for human-readable output: digits are compared as numbers, so h2 comes before
/// h10.
///
/// Protocols and JSON use plain lexicographic order, on which peers of all versions agree.
public final class NaturalOrder {
    /// Consistent with `equals`: texts that differ only in leading zeros are ordered as plain text.
    public static final Comparator<String> TEXTS = NaturalOrder::compare;

    private NaturalOrder() {}

    /// {@return a copy sorted by name} Items of the same name keep their order.
    public static <T> List<T> sorted(Collection<T> items, Function<T, String> name) {
        return items.stream().sorted(Comparator.comparing(name, TEXTS)).toList();
    }

    /// {@return a copy sorted by host part, then by name part} Items of the same node keep their
    /// order.
    public static <T> List<T> byNode(Collection<T> items, Function<T, FullName> node) {
        Comparator<FullName> order =
                Comparator.comparing(FullName::host, TEXTS).thenComparing(FullName::name, TEXTS);
        return items.stream().sorted(Comparator.comparing(node, order)).toList();
    }

    /// {@return a copy sorted by main host name}
    public static List<PeerEntry> peers(Collection<PeerEntry> peers) {
        return sorted(peers, it -> it.hosts().isEmpty() ? "" : it.hosts().getFirst());
    }

    private static int compare(String one, String other) {
        if (one.equals(other)) {
            return 0; // as for most hosts in a long list
        }
        int i = 0;
        int k = 0;
        while (i < one.length() && k < other.length()) {
            int oneEnd = endOfDigits(one, i);
            int otherEnd = endOfDigits(other, k);
            int order;
            if (oneEnd > i && otherEnd > k) {
                order = compareNumbers(number(one, i, oneEnd), number(other, k, otherEnd));
                i = oneEnd;
                k = otherEnd;
            } else {
                order = Character.compare(one.charAt(i++), other.charAt(k++));
            }
            if (order != 0) {
                return order;
            }
        }
        int byRest = Integer.compare(one.length() - i, other.length() - k);
        return byRest != 0 ? byRest : one.compareTo(other);
    }

    /// The numbers stay text, since a name may have more digits than a `long`.
    private static int compareNumbers(String one, String other) {
        int byLength = Integer.compare(one.length(), other.length());
        return byLength != 0 ? byLength : one.compareTo(other);
    }

    /// The digits without leading zeros.
    private static String number(String text, int start, int end) {
        int first = start;
        while (first < end && text.charAt(first) == '0') {
            first++;
        }
        return text.substring(first, end);
    }

    private static int endOfDigits(String text, int start) {
        int end = start;
        while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
            end++;
        }
        return end;
    }
}
