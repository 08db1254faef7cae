package io.epmesh.base.bytes;

/// Bytes from another process or from a file do not have the expected format. It has no stack
/// trace, because the fault is not in this program.
public final class MalformedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String reason;

    /// @param reason names the field, its value, and what was expected
    public MalformedException(String reason) {
        super(reason, null, false, false);
        this.reason = reason;
    }

    /// {@return the message, which is never null}
    public String reason() {
        return reason;
    }
}
