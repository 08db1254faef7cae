package io.epmesh.node.session.protocol;

/// The value of a request or an answer without fields.
public enum Nothing {
    NOTHING
}
