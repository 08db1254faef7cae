package io.epmesh.cli.mappings;

import java.util.Locale;

/// What a column in a list of mappings means.
enum Column {
    NODE,
    HOST,
    ADDRESS,
    PORT,
    OVERRIDE,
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
            case "source" -> SOURCE;
            case "note", "notes", "comment", "comments", "remark", "remarks", "description" -> NOTE;
            default -> UNKNOWN;
        };
    }

    boolean isIgnored() {
        return this == NOTE || this == UNKNOWN;
    }
}
