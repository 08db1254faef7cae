package io.epmesh.cli.mappings;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringTokenizer;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;

/// Splits a row of a list into its cells.
final class Cells {
    /// Straight and curly quotation marks, for a regex character class. Spreadsheets and Erlang
    /// quote names, and word processors make the quotes curly.
    static final String QUOTES = "\"'\u2018\u2019\u201a\u201b\u201c\u201d\u201e\u201f";

    private static final String SEPARATORS = " \t\n\u000b\f\r,;" + QUOTES;
    private static final Pattern COMMENT = Pattern.compile("(^|[\\s,;" + QUOTES + "])[#%].*");
    private static final Pattern SEMICOLON_COMMENT =
            Pattern.compile("\\s;(?!\\s*--(?:override|member)).*");
    private static final Pattern SEMICOLON_SEPARATES = Pattern.compile("[\\s,]*+[^\\s,;]++\\s*+;");
    private static final Pattern EDGES =
            Pattern.compile("^[\\s%1$s]+|(?<![\\s%1$s])[\\s%1$s]++$".formatted(QUOTES));
    private static final Pattern COMMENT_AFTER_QUOTE = Pattern.compile("\" ++[#%]");

    /// Each attempt to end a row at a comment parses the row again.
    private static final int MAX_COMMENT_STARTS = 8;

    private static final Map<Character, CSVFormat> FORMATS = new ConcurrentHashMap<>();

    private Cells() {}

    /// The words before any comment. Spaces, tabs, commas and semicolons separate them. A semicolon
    /// after a space starts a comment, unless one also separates the first two words.
    static List<String> words(String line) {
        // Searching for a character is much faster than for a pattern, and most lines have none.
        boolean mayHaveComment = line.contains("#") || line.contains("%");
        String text = mayHaveComment ? COMMENT.matcher(line).replaceFirst("") : line;
        if (text.contains(";") && !SEMICOLON_SEPARATES.matcher(text).lookingAt()) {
            text = SEMICOLON_COMMENT.matcher(text).replaceFirst("");
        }
        List<String> words = new ArrayList<>();
        for (var tokens = new StringTokenizer(text, SEPARATORS); tokens.hasMoreTokens(); ) {
            words.add(tokens.nextToken());
        }
        return words;
    }

    /// The cells of CSV, without the spaces and quotation marks around them.
    ///
    /// @return empty if a cell starts with a quotation mark and does not end with one
    static Optional<List<String>> split(String row, char separator) {
        Optional<List<String>> whole = parse(row, separator);
        if (whole.isPresent()) {
            return whole;
        }
        // CSV allows no text after a quoted cell, but people add a comment there.
        return COMMENT_AFTER_QUOTE
                .matcher(row)
                .results()
                .limit(MAX_COMMENT_STARTS)
                .flatMap(it -> parse(row.substring(0, it.start() + 1), separator).stream())
                .findFirst();
    }

    private static CSVFormat format(char separator) {
        return CSVFormat.DEFAULT
                .builder()
                .setDelimiter(separator)
                .setIgnoreSurroundingSpaces(true)
                .get();
    }

    private static Optional<List<String>> parse(String row, char separator) {
        CSVFormat format = FORMATS.computeIfAbsent(separator, Cells::format);
        try (CSVParser csv = CSVParser.parse(row, format)) {
            return Optional.of(csv.stream().flatMap(CSVRecord::stream).map(Cells::trim).toList());
        } catch (IOException | UncheckedIOException unclosedQuote) {
            return Optional.empty();
        }
    }

    private static String trim(String cell) {
        return EDGES.matcher(cell).replaceAll("");
    }
}
