package io.epmesh.cli.mappings;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits a row of a list into its cells.
final class Cells {
    /// Straight and curly quotation marks, for a regex character class. Spreadsheets and Erlang
    /// quote names, and word processors make the quotes curly.
    static final String QUOTES = "\"'\u2018-\u201f";

    private static final Pattern WORD = Pattern.compile("[^\\s,;" + QUOTES + "]+");
    private static final Pattern COMMENT = Pattern.compile("(^|[\\s,;" + QUOTES + "])[#%].*");
    private static final Pattern SEMICOLON_COMMENT = Pattern.compile("\\s;(?!\\s*--override).*");
    private static final Pattern SEMICOLON_SEPARATES = Pattern.compile("[\\s,]*+[^\\s,;]++\\s*+;");
    private static final Pattern EDGES =
            Pattern.compile("^[\\s%1$s]+|(?<![\\s%1$s])[\\s%1$s]++$".formatted(QUOTES));
    private static final Pattern QUOTED =
            Pattern.compile(" *+\"((?:[^\"]++|\"\")*+)\"(?: ++[#%].*| *+)");

    private Cells() {}

    /// The words before any comment. Spaces, tabs, commas and semicolons separate them. A semicolon
    /// after a space starts a comment, unless one also separates the first two words.
    static List<String> words(String line) {
        String text = COMMENT.matcher(line).replaceFirst("");
        if (!SEMICOLON_SEPARATES.matcher(text).lookingAt()) {
            text = SEMICOLON_COMMENT.matcher(text).replaceFirst("");
        }
        return WORD.matcher(text).results().map(MatchResult::group).toList();
    }

    /// The cells of CSV, without the spaces and quotation marks around them.
    ///
    /// @return empty if a cell starts with a quotation mark and does not end with one
    static Optional<List<String>> split(String row, char separator) {
        List<String> cells = new ArrayList<>();
        Matcher quoted = QUOTED.matcher(row);
        for (int start = 0; start <= row.length(); ) {
            int end;
            if (quoted.region(start, row.length()).lookingAt()) {
                end = quoted.end();
                if (end < row.length() && row.charAt(end) != separator) {
                    return Optional.empty();
                }
                cells.add(trim(quoted.group(1)));
            } else {
                int next = row.indexOf(separator, start);
                end = next < 0 ? row.length() : next;
                String cell = row.substring(start, end);
                if (cell.stripLeading().startsWith("\"")) {
                    return Optional.empty();
                }
                cells.add(trim(cell));
            }
            start = end + 1;
        }
        return Optional.of(cells);
    }

    private static String trim(String cell) {
        return EDGES.matcher(cell).replaceAll("");
    }
}
