package io.epmesh.cli.command;

import java.util.Optional;

/// Thrown for wrong arguments. The message says in one sentence what is wrong.
public final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Optional<String> advice;

    public UsageException(String message) {
        this(message, Optional.empty());
    }

    public UsageException(String message, Optional<String> advice) {
        super(message);
        this.advice = advice;
    }

    /// What to type instead, in whole sentences.
    public Optional<String> advice() {
        return advice;
    }
}
