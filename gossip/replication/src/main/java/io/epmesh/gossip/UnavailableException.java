package io.epmesh.gossip;

import java.util.Optional;

/// A request cannot be answered now, because this peer is busy or has stopped. This is expected,
/// not a bug.
public final class UnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnavailableException(String reason) {
        super(reason, null, false, false);
    }

    /// Looks for this exception among the causes of a failure.
    ///
    /// @return its message; empty if the failure is a bug
    public static Optional<String> reason(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnavailableException) {
                return Optional.ofNullable(cause.getMessage());
            }
        }
        return Optional.empty();
    }
}
