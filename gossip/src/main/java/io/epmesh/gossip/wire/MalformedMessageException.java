package io.epmesh.gossip.wire;

/// Bytes cannot be decoded as a message or as a record of the journal.
public final class MalformedMessageException extends Exception {
    private static final long serialVersionUID = 1L;

    /// @param message names the value and what was expected
    public MalformedMessageException(String message) {
        super(message, null, false, false);
    }
}
