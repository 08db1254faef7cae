package io.epmesh.api.session;

/// The value of a request or an answer without fields.
public enum Nothing {
    NOTHING
}
