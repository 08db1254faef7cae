package io.epmesh.cli.terminal;

import java.util.Locale;

/// How results are written.
public enum Format {
    /// Human-readable text.
    TABLE,
    /// For programs, in the same JSON as the HTTP interface.
    JSON;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
