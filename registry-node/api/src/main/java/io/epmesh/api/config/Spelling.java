package io.epmesh.api.config;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Suggests a correction for a misspelled command, option, key or variable.
public final class Spelling {
    private static final int MAX_SUGGESTIONS = 3;

    /// The minimum length of an abbreviation. A shorter prefix would match too many words.
    private static final int MIN_ABBREVIATION = 3;

    private static final int UNRELATED = Integer.MAX_VALUE;

    private Spelling() {}

    /// The known words that are most similar to a typed one, in their given order; empty if none is
    /// similar. Case, leading dashes, the prefix `EPMESH_`, and `_` for `-` make no difference.
    public static List<String> nearest(String word, Collection<String> known) {
        String typed = plain(word);
        int minCost = known.stream().mapToInt(it -> cost(typed, plain(it))).min().orElse(UNRELATED);
        return minCost == UNRELATED
                ? List.of()
                : known.stream().filter(it -> cost(typed, plain(it)) == minCost).toList();
    }

    /// {@return a "Did you mean" sentence with the first few words; empty if there are none}
    public static Optional<String> didYouMean(List<String> words) {
        List<String> quoted =
                words.stream().limit(MAX_SUGGESTIONS).map(it -> "'" + it + "'").toList();
        if (quoted.isEmpty()) {
            return Optional.empty();
        }
        String others = String.join(", ", quoted.subList(0, quoted.size() - 1));
        return Optional.of(
                "Did you mean %s%s?"
                        .formatted(others.isEmpty() ? "" : others + " or ", quoted.getLast()));
    }

    private static String plain(String word) {
        return word.toLowerCase(Locale.ROOT).replace('_', '-').replaceFirst("^(-+|epmesh-)", "");
    }

    /// Returns the number of edits between two words, or `UNRELATED`. An abbreviation, such as
    /// `cookie` for `cookie-file`, counts as one edit. Otherwise, unless `typed` starts with
    /// `known`, less than 40 % of the letters may differ: with a higher limit, `save` would suggest
    /// `leave`.
    private static int cost(String typed, String known) {
        int edits = distance(typed, known);
        if (typed.length() >= MIN_ABBREVIATION && ("-" + known).contains("-" + typed)) {
            return Math.min(edits, 1);
        }
        boolean isSpelledOut = known.length() >= MIN_ABBREVIATION && typed.startsWith(known);
        return isSpelledOut || 5 * edits < 2 * Math.max(typed.length(), known.length())
                ? edits
                : UNRELATED;
    }

    /// Levenshtein's distance, except that swapping two adjacent letters is one step. It keeps the
    /// last three rows of the table.
    private static int distance(String from, String to) {
        int[][] rows = new int[3][to.length() + 1];
        for (int i = 0; i <= from.length(); i++) {
            int[] row = rows[i % 3];
            int[] above = rows[(i + 2) % 3];
            for (int k = 0; k <= to.length(); k++) {
                if (i == 0 || k == 0) {
                    row[k] = i + k;
                    continue;
                }
                int replaced = above[k - 1] + (from.charAt(i - 1) == to.charAt(k - 1) ? 0 : 1);
                row[k] = Math.min(replaced, 1 + Math.min(above[k], row[k - 1]));
                if (i > 1
                        && k > 1
                        && from.charAt(i - 1) == to.charAt(k - 2)
                        && from.charAt(i - 2) == to.charAt(k - 1)) {
                    row[k] = Math.min(row[k], rows[(i + 1) % 3][k - 2] + 1);
                }
            }
        }
        return rows[from.length() % 3][to.length()];
    }
}
