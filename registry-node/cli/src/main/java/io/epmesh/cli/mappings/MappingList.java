package io.epmesh.cli.mappings;

import io.epmesh.cli.mappings.MappingFile.Detail;
import io.epmesh.cli.mappings.MappingFile.Diagnostic;
import io.epmesh.cli.mappings.MappingFile.Row;
import io.epmesh.gossip.Limits;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads a hand-written list: lines of `NODE [HOST:]PORT`, or tables with a [ListHeader]. Not
/// reusable or thread-safe.
final class MappingList {
    private static final String FORM = "NODE [HOST:]PORT [--override] [--member]";
    private static final int MAX_LINE_LENGTH = 65_536;
    private static final int MAX_LINES_OF_A_ROW = 100;
    private static final int MAX_LINES_OF_A_HEADER = 10;

    /// Enough for the most mappings, with a comment and an empty line for each.
    private static final int MAX_LINES = 4 * Limits.MAPPINGS;

    /// A header is sought behind at most this many lines that are not comments. A long line counts
    /// once for each [#TITLE_LENGTH] characters.
    private static final int MAX_TITLES = 1_000;

    private static final int TITLE_LENGTH = 1_000;

    /// The sources in the dashboard's CSV that are not mappings.
    private static final Set<String> NOT_MAPPINGS = Set.of("live", "adopted", "static");

    /// Matches lines without data: empty rows, horizontal rules, INI section headings, and Excel's
    /// `sep=` line.
    private static final Pattern LAYOUT =
            Pattern.compile(
                    "[^\\p{L}\\p{N}@]*+|\\s*+\\[\\s*+\\p{L}[^\\]@]*+\\]\\s*+([#;%].*)?|\"?sep=.\"?");

    private static final Pattern COMMENT = Pattern.compile("\\s*+[" + Cells.QUOTES + "]?[#%;]");
    private static final Pattern AFTER_EMPTY_CELL =
            Pattern.compile("\\s*+;[\\s;]*+[^\\s;@]++@[^\\s;]++\\s*+;.*[0-9].*");

    /// Matches a node name used as an INI or YAML key: `NODE = PORT`, `NODE: PORT`.
    private static final Pattern KEY = Pattern.compile("^(\\s*+[^\\s@]++@[^\\s:=]++)\\s*+(=|:\\s)");

    /// Shows that a line is meant as a mapping, even if it is not valid.
    private static final Pattern NODE_AND_PORT =
            Pattern.compile("@[\\w.:-]++[\"']?[\\s,;|=].{0,300}\\b[0-9]++\\b");

    private final List<String> lines;
    private final MappingFile file;
    private @Nullable ListHeader header;
    private int next;

    MappingList(String text, MappingFile file) {
        this.lines = text.lines().limit(MAX_LINES + 1).toList();
        this.file = file;
    }

    /// Adds each line to the file's rows, errors or skipped rows.
    void read() {
        if (lines.size() > MAX_LINES) {
            String text = "too many lines (expected: at most %d)".formatted(MAX_LINES);
            file.errors().add(new Diagnostic(Integer.toString(lines.size()), text));
            return;
        }
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).length() > MAX_LINE_LENGTH) {
                String text =
                        "too long (expected: at most %d characters, one mapping a line)"
                                .formatted(MAX_LINE_LENGTH);
                file.errors().add(new Diagnostic(Integer.toString(i + 1), text));
                return;
            }
        }
        next = afterTitles();
        while (next < lines.size() && !file.isRefused()) {
            int start = next++;
            String line = lines.get(start);
            String position = Integer.toString(next);
            Optional<ListHeader> found = headerAt(start);
            if (found.isPresent()) {
                next = endOfQuotes(start);
                header = found.get();
                header.error().ifPresent(it -> file.errors().add(new Diagnostic(position, it)));
            } else if (!LAYOUT.matcher(line).matches()) {
                file.attempt(position, () -> fields(line).ifPresent(it -> add(position, it)));
            }
        }
        if (header == null
                && file.rows().isEmpty()
                && lines.stream().limit(next).noneMatch(NODE_AND_PORT.asPredicate())) {
            file.hideContent(FORM + ", or a header with node and port, host or address");
        }
    }

    /// The index of the first line to parse. Lines above the first header are skipped as titles,
    /// unless one of them starts with a node name.
    private int afterTitles() {
        int titles = 0;
        for (int i = 0; i < lines.size() && titles < MAX_TITLES; i++) {
            String line = lines.get(i);
            if (headerAt(i).isPresent()) {
                return i;
            }
            if (!isComment(line)
                    && Cells.words(line).stream().limit(1).anyMatch(it -> it.contains("@"))) {
                break;
            }
            titles += isComment(line) ? 0 : 1 + line.length() / TITLE_LENGTH;
        }
        return 0;
    }

    /// A spreadsheet quotes a title that has a line break.
    private Optional<ListHeader> headerAt(int start) {
        return ListHeader.of(String.join(" ", lines.subList(start, endOfQuotes(start))), start + 1);
    }

    /// The index after the line that closes a header's quotation marks. A header has no node name.
    private int endOfQuotes(int start) {
        long quotes = 0;
        for (int i = start; i < Math.min(lines.size(), start + MAX_LINES_OF_A_HEADER); i++) {
            if (lines.get(i).contains("@") || isComment(lines.get(start))) {
                break;
            }
            quotes += lines.get(i).chars().filter(it -> it == '"').count();
            if (quotes % 2 == 0) {
                return i + 1;
            }
        }
        return start + 1;
    }

    private static boolean isComment(String text) {
        return COMMENT.matcher(text).lookingAt();
    }

    /// The values of a row; empty if the line is a comment.
    private Optional<Map<Column, String>> fields(String line) {
        if (header == null) {
            return plainFields(line);
        }
        if (isComment(line) && !header.isRow(line)) {
            return Optional.empty();
        }
        return Optional.of(header.fields(wholeRow(header, line)))
                .filter(it -> !isComment(it.getOrDefault(Column.NODE, "")));
    }

    /// A quoted cell may contain line breaks. Consumes further lines only if they close the quote.
    private String wholeRow(ListHeader table, String line) {
        String row = line;
        int end = next;
        while (table.isOpen(row)) {
            if (end == Math.min(lines.size(), next + MAX_LINES_OF_A_ROW)) {
                return line;
            }
            row += " " + lines.get(end++);
        }
        int first = next;
        next = end;
        for (int i = first; i < end; i++) {
            if (table.looksLikeRow(lines.get(i))) {
                throw new IllegalArgumentException(
                        ("a cell starts with \" and includes line %d, which looks like a row"
                                        + " (expected: no stray quotation marks,"
                                        + " or \"\" for one in a quoted cell)")
                                .formatted(i + 1));
            }
        }
        return row;
    }

    private Optional<Map<Column, String>> plainFields(String line) {
        if (AFTER_EMPTY_CELL.matcher(line).matches()) {
            throw new IllegalArgumentException(
                    "the first ';' may start a comment or follow an empty cell (expected: # for a"
                            + " comment, or a header such as ';node;port')");
        }
        List<String> words = new ArrayList<>(Cells.words(KEY.matcher(line).replaceFirst("$1 ")));
        if (isComment(line) || words.isEmpty()) {
            return Optional.empty();
        }
        String text = String.join(" ", words);
        if (!text.contains("@") && file.rows().isEmpty() && file.errors().isEmpty()) {
            throw new IllegalArgumentException(
                    "'%.80s' (expected: %s, or a header with node and port, host or address)"
                            .formatted(text, FORM));
        }
        Map<Column, String> fields = new EnumMap<>(Column.class);
        Column.takeFlags(words, List.of(), fields);
        if (words.size() < 2 || words.size() > 3) {
            throw new IllegalArgumentException(
                    "'%.80s' (expected: %s, or a header that names the columns)"
                            .formatted(text, FORM));
        }
        fields.put(Column.NODE, words.getFirst());
        fields.put(Column.PORT, words.getLast());
        if (words.size() == 3) {
            fields.put(Column.HOST, words.get(1));
        }
        return Optional.of(fields);
    }

    /// Skips exported registrations: as mappings they would outlive their nodes, and keep the old
    /// port after a restart.
    private void add(String position, Map<Column, String> fields) {
        String source = fields.getOrDefault(Column.SOURCE, "");
        if (NOT_MAPPINGS.contains(source)) {
            String text =
                    "skipped %s, which is %s and not a mapping: clear its source to import it"
                            .formatted(fields.getOrDefault(Column.NODE, "a node"), source);
            file.skipped().add(new Diagnostic(position, text));
        } else {
            boolean isFromDashboard =
                    source.equals("mapping") && fields.keySet().stream().noneMatch(Column::isFlag);
            Detail detail = isFromDashboard ? Detail.ENDPOINT : Detail.FULL;
            file.rows().add(new Row(position, ListEntry.of(fields), Optional.empty(), detail));
        }
    }
}
