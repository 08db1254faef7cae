package io.epmesh.node.config;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/// Suggests a correction for a misspelled word.
public final class Spelling {
    private Spelling() {}

    /// The most similar known word; empty if each differs in more than half of its characters.
    ///
    /// @param word as it was typed; case, and `_` for `-`, make no difference
    /// @param known in lower case; the first of equally similar ones wins
    public static Optional<String> nearest(String word, Collection<String> known) {
        String typed = word.toLowerCase(Locale.ROOT).replace('_', '-');
        return known.stream()
                .filter(it -> 2 * distance(typed, it) <= Math.max(typed.length(), it.length()))
                .min(Comparator.comparingInt(it -> distance(typed, it)));
    }

    /// Levenshtein's distance, one row of the table at a time.
    private static int distance(String from, String to) {
        int[] row = IntStream.rangeClosed(0, to.length()).toArray();
        for (int i = 0; i < from.length(); i++) {
            int diagonal = row[0]++;
            for (int k = 1; k < row.length; k++) {
                int replaced = diagonal + (from.charAt(i) == to.charAt(k - 1) ? 0 : 1);
                diagonal = row[k];
                row[k] = Math.min(replaced, 1 + Math.min(row[k], row[k - 1]));
            }
        }
        return row[to.length()];
    }
}
