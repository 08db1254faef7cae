package io.epmesh.cli.mappings;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/// What a column in a list of mappings means.
enum Column {
    NODE,
    HOST,
    ADDRESS,
    PORT,
    OVERRIDE,
    MEMBER,
    /// In the dashboard's CSV, whether the row is a mapping or a registration.
    SOURCE,
    /// Free text, which is ignored.
    NOTE,
    UNKNOWN;

    /// The column for a header cell. Case, spaces, punctuation and text in parentheses are ignored.
    static Column named(String name) {
        return switch (name.toLowerCase(Locale.ROOT).replaceAll("\\([^()]*\\)|\\s#.*|\\P{L}", "")) {
            case "node", "nodes", "nodename", "erlangnode" -> NODE;
            case "host", "hostname", "given" -> HOST;
            case "address", "addr", "ip", "ipaddress", "endpoint" -> ADDRESS;
            case "port", "portno", "portnumber" -> PORT;
            case "override" -> OVERRIDE;
            case "member" -> MEMBER;
            case "source" -> SOURCE;
            case "note", "notes", "comment", "comments", "remark", "remarks", "description" -> NOTE;
            default -> UNKNOWN;
        };
    }

    /// Moves the flags of `add-node` from the end of a row to `fields`.
    ///
    /// @param columns those of the header, whose flags are not expected there
    static void takeFlags(List<String> cells, List<Column> columns, Map<Column, String> fields) {
        while (!cells.isEmpty() && cells.getLast().startsWith("--")) {
            Column column = named(cells.getLast());
            if (!column.isFlag() || columns.contains(column)) {
                return;
            }
            fields.put(column, cells.removeLast());
        }
    }

    boolean isFlag() {
        return this == OVERRIDE || this == MEMBER;
    }

    boolean isIgnored() {
        return this == NOTE || this == UNKNOWN;
    }
}
