package io.epmesh.api.config;

/// The format of log lines.
public enum LogFormat {
    /// Time, level, source and a sentence.
    TEXT,
    /// One JSON object.
    JSON
}
