package io.epmesh.cli.nodes;

/// The shell cannot be opened. The message says why, and what to do.
final class NoShellException extends Exception {
    private static final long serialVersionUID = 1;

    NoShellException(String sentence) {
        super(sentence);
    }
}
