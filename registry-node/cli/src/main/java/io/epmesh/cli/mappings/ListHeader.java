package io.epmesh.cli.mappings;

import io.epmesh.base.network.Addresses;
import io.epmesh.base.network.HostPort;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The header of a table of mappings, which says how to read the rows below it.
///
/// @param line its number in the file
/// @param separator of the cells; a space stands for [Cells#words]
/// @param names of the columns, as written
/// @param columns what each of them means
record ListHeader(int line, char separator, List<String> names, List<Column> columns) {
    private static final Pattern NODE_NAME = Pattern.compile("^[^(@]*+@");

    /// Matches the start of a comment line. It excludes headers whose first column is called `#`
    /// (`#,node`) or has no name (`;node`).
    private static final Pattern COMMENT = Pattern.compile("\\s*+\"?(%|#(?!\"?[,;])|;\\s)");

    private static final Pattern PORT_CELL = Pattern.compile("[;:][0-9]++\\s*+(;|$)");
    private static final Pattern TRAILING_COMMENT = Pattern.compile("\\s[#%;]");
    private static final Pattern PORT_TITLE =
            Pattern.compile("(?<!\\p{L})(?i:port)|(?<=\\p{Ll})Port");
    private static final Pattern FIRST_WORD_END = Pattern.compile("[\\s,;/]");
    private static final Pattern DECIMAL = Pattern.compile("^([0-9]+)[.,]00?$");
    private static final Pattern MAY_BE_HOST = Pattern.compile("(?![0-9]+$)\\[?[\\w:][\\w.:\\]-]+");

    /// Parses a line as a header, if it names a column for the node and one for its host or port.
    static Optional<ListHeader> of(String text, int line) {
        if (NODE_NAME.matcher(text).find() || COMMENT.matcher(text).lookingAt()) {
            return Optional.empty();
        }
        Stream<ListHeader> separated =
                Stream.of(',', ';', '\t', '|')
                        .flatMap(it ->
                                Cells.split(text, it).map(names -> of(line, it, names)).stream());
        // With spaces as separators, most columns must be recognized, because a title line may also
        // contain the words "node" and "port".
        Stream<ListHeader> aligned =
                Stream.of(List.of(text.strip().split(" {2,}", -1)), Cells.words(text))
                        .map(names -> of(line, ' ', names))
                        .filter(it -> 2 * it.count(Column.UNKNOWN) < it.columns.size());
        return Stream.concat(separated, aligned)
                .filter(it -> it.count(Column.NODE) > 0)
                .filter(it -> it.hasHost() || it.count(Column.PORT) > 0)
                .filter(it -> it.separator == ';' || !text.stripLeading().startsWith(";"))
                .findFirst();
    }

    private static ListHeader of(int line, char separator, List<String> names) {
        List<Column> columns = new ArrayList<>(names.stream().map(Column::named).toList());
        for (int i = 0; i < names.size(); i++) {
            if (names.get(i).equalsIgnoreCase("name") && !columns.contains(Column.NODE)) {
                columns.set(i, Column.NODE);
            }
        }
        return new ListHeader(line, separator, names, columns);
    }

    /// Why the header is unusable; empty if it is valid.
    Optional<String> error() {
        return columns.stream()
                .filter(it -> !it.isIgnored() && count(it) > 1)
                .findFirst()
                .map(it ->
                        "the header has both '%s' and '%s' (expected: one of them)"
                                .formatted(
                                        names.get(columns.indexOf(it)),
                                        names.get(columns.lastIndexOf(it))));
    }

    /// Whether a row ends in the middle of a quoted cell.
    boolean isOpen(String row) {
        return separator != ' ' && row.contains("\"") && Cells.split(row, separator).isEmpty();
    }

    /// Whether a line that starts like a comment is really a row with an empty first cell.
    ///
    /// @throws IllegalArgumentException if it is ambiguous
    boolean isRow(String text) {
        int node = columns.indexOf(Column.NODE);
        List<String> cells = Cells.split(text, separator).orElse(List.of());
        boolean hasNode = node < cells.size() && cells.get(node).contains("@");
        if (separator == ';' && text.stripLeading().startsWith(";")) {
            return hasNode || (!text.contains("@") && PORT_CELL.matcher(text).find());
        }
        if (hasNode && separator != ' ' && columns.getFirst().isIgnored()) {
            throw new IllegalArgumentException(
                    ("'%.40s' may start a comment or be a value (expected: the comment sign before"
                                    + " the node's name, or none)")
                            .formatted(cells.getFirst()));
        }
        return false;
    }

    /// The values of a row, without the empty and the ignored ones.
    ///
    /// @throws IllegalArgumentException if it is not clear which value belongs to which column
    Map<Column, String> fields(String row) {
        List<String> cells = new ArrayList<>(separator == ' ' ? Cells.words(row) : cells(row));
        Map<Column, String> fields = new EnumMap<>(Column.class);
        Column.takeFlags(cells, columns, fields);
        checkCount(cells.size());
        for (int i = 0; i < Math.min(cells.size(), columns.size()); i++) {
            if (columns.get(i) == Column.UNKNOWN) {
                checkNoHost(names.get(i), cells.get(i));
            } else if (columns.get(i) != Column.NOTE && !cells.get(i).isEmpty()) {
                fields.put(columns.get(i), cells.get(i));
            }
        }
        // A spreadsheet may format the port as a decimal number.
        fields.computeIfPresent(Column.PORT, (_, it) -> DECIMAL.matcher(it).replaceFirst("$1"));
        // The dashboard's CSV names each node's peer, whose host name may be an address.
        boolean isExport = names.contains("hostIs");
        for (int i = 0; i < Math.min(cells.size(), columns.size()) && !isExport; i++) {
            if (columns.get(i) == Column.UNKNOWN && !fields.containsValue(cells.get(i))) {
                checkNoEndpoint(names.get(i), cells.get(i));
            }
        }
        return fields;
    }

    /// The cells before any comment, without the empty ones at the end. Notes may hold any text.
    private List<String> cells(String row) {
        List<String> all =
                Cells.split(row, separator)
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "a cell starts with \" and does not end with it"));
        List<String> cells = new ArrayList<>();
        for (String cell : all) {
            boolean isExtra = cells.size() >= columns.size();
            Matcher comment = TRAILING_COMMENT.matcher(isExtra ? " " + cell : cell);
            if ((isExtra || !columns.get(cells.size()).isIgnored()) && comment.find()) {
                cells.add(cell.substring(0, comment.start()).strip());
                break;
            }
            cells.add(cell);
        }
        while (!cells.isEmpty() && cells.getLast().isEmpty()) {
            cells.removeLast();
        }
        return cells;
    }

    /// With spaces as separators an empty cell is invisible, so only trailing cells may be missing.
    private void checkCount(int count) {
        boolean fits;
        if (count >= columns.size()) {
            fits = count == columns.size() || columns.getLast().isIgnored();
        } else if (separator == ' ') {
            List<Column> missing = columns.subList(count, columns.size());
            fits =
                    missing.stream().allMatch(Column::isIgnored)
                            || (missing.equals(columns.stream().filter(Column::isFlag).toList())
                                    && columns.stream().noneMatch(Column::isIgnored));
        } else {
            fits = count > 1;
        }
        if (!fits) {
            throw new IllegalArgumentException(
                    "cells: %d (expected: %d as in the header in line %d, separated by %s)"
                            .formatted(count, columns.size(), line, separatorName()));
        }
    }

    private String separatorName() {
        return switch (separator) {
            case ' ' -> "spaces; use commas if some are empty";
            case '\t' -> "tabs";
            default -> "'" + separator + "'";
        };
    }

    /// Rejects an unknown column that may hold the host. Ignoring it would silently map the node to
    /// the host in its name.
    private void checkNoHost(String name, String cell) {
        if ((name.isEmpty() || !hasHost()) && MAY_BE_HOST.matcher(cell).matches()) {
            throw new IllegalArgumentException(
                    ("'%.80s' in the column '%.40s' may be a host (expected: the header in line %d"
                                    + " calls that column host, or note to ignore it)")
                            .formatted(cell, name, line));
        }
    }

    /// Rejects an unknown column with another address or port, which may be the one that is meant.
    private void checkNoEndpoint(String name, String cell) {
        boolean isPort = PORT_TITLE.matcher(name).find() && cell.matches("[0-9]{1,5}");
        String first = FIRST_WORD_END.split(cell, 2)[0];
        if (isPort
                || Addresses.parse(first).isPresent()
                || HostPort.parseAddress(first).isPresent()) {
            throw new IllegalArgumentException(
                    ("'%.80s' in the column '%.40s' may be the node's %s (expected: the header in"
                                    + " line %4$d calls that column %3$s, or note to ignore it)")
                            .formatted(cell, name, isPort ? "port" : "address", line));
        }
    }

    /// Whether a line has a node's name in the column for it, and a cell that ends in a port.
    boolean looksLikeRow(String text) {
        String[] cells = text.split(Pattern.quote(String.valueOf(separator)), -1);
        int node = columns.indexOf(Column.NODE);
        return cells.length > Math.max(node, 1)
                && cells[node].strip().matches("[^\\s@]++@\\S+")
                && Stream.of(cells)
                        .anyMatch(it -> it.matches("[\\s\"]*+(\\S*:)?[0-9]{1,5}[\\s\"]*+"));
    }

    private boolean hasHost() {
        return count(Column.HOST) + count(Column.ADDRESS) > 0;
    }

    private int count(Column column) {
        return Collections.frequency(columns, column);
    }
}
