package io.epmesh.cli;

/// Thrown for wrong arguments. The message says in one sentence what is wrong.
final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UsageException(String message) {
        super(message);
    }
}
