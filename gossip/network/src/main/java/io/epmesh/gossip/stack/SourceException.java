package io.epmesh.gossip.stack;

import java.util.Objects;
import org.jgroups.stack.Protocol;

/// A discovery protocol cannot start without its directory, database or bucket.
final class SourceException extends Exception {
    private static final long serialVersionUID = 1L;

    private final Class<? extends Protocol> type;
    private final short id;

    SourceException(Protocol source, Exception cause) {
        super(Objects.requireNonNullElse(cause.getMessage(), cause.toString()), cause);
        type = source.getClass();
        id = source.getId();
    }

    Class<? extends Protocol> type() {
        return type;
    }

    /// The JGroups protocol id, which identifies the protocol's message headers.
    short id() {
        return id;
    }
}
