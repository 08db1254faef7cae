package io.epmesh.cli.terminal;

/// How results are written.
public enum Format {
    /// Human-readable text.
    TABLE,
    /// For programs, in the same JSON as the HTTP interface.
    JSON
}
